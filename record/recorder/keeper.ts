/** Keeps all events and messages of a run, for a recording. */
import type { PeerMessage } from '../../contract/peer.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import type { RecorderSource } from '../../sim/scheduler/decisions/decision-recorder.ts';
import type { RunEvent, Touch } from './run-event.ts';
import type { RunMessage } from './run-message.ts';
import { RunRecorder, type RecordedWorld } from './run-recorder.ts';

export class Keeper<S, M extends PeerMessage> extends RunRecorder<S, M> {
  readonly events: RunEvent<S, M>[] = [];
  readonly messages: RunMessage<M>[] = [];
  /** The servers at position 0. */
  beginning: readonly Touch<S>[] = [];
  /** The timers of all servers; the world itself forgets the later ones when it is taken back. */
  nodes: RecorderSource['nodes'] = [];

  override attach(source: RecordedWorld<S>): void {
    this.messages.push(...this.sent);
    super.attach(source);
    this.beginning = this.newest.slice();
  }

  /** The run is over. */
  finish(): void {
    this.isOver = true;
    this.messages.push(...this.sent);
    this.nodes = this.source.nodes.map(({ timers }) => ({
      timers: { names: timers.names.slice() },
    }));
  }

  protected override arrivalIn(number: number, envelope: Envelope<M>): RunMessage<M> {
    const message = this.messages[envelope.number]!;
    message.arrivals = message.arrivals.length === 0 ? [number] : [...message.arrivals, number];
    return message;
  }

  protected override take(event: RunEvent<S, M>): void {
    this.events.push(event);
    for (const message of event.sent) this.messages.push(message);
  }
}
