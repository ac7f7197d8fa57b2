/**
 * Observes a run and assembles one record per event. Subclasses decide what to do with the records:
 * {@link FullRecorder} keeps them all, while trace lines print each one and drop it.
 */
import { timerOriginIn } from '../../lib/timer-origin.ts';
import {
  NONE,
  type Command,
  type Effect,
  type PeerId,
  type PeerMessage,
  type PeerRequest,
  type RequestId,
  type StoredFiles,
  type Us,
} from '../../contract/peer.ts';
import type { FaultName } from '../../sim/coverage/tally.ts';
import type { SendOutcome } from '../../sim/network/network.ts';
import { describeCommand, describeRequest } from '../../sim/node/clients.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import { EventKind, type SimEvent } from '../../sim/node/events.ts';
import type { Step } from '../../sim/node/step.ts';
import type { Survival } from '../../sim/schedule/decision.ts';
import type { RecorderSource } from '../../sim/scheduler/decisions/decision-recorder.ts';
import type { Note, Happening, Observer } from '../../sim/world/observer.ts';
import {
  NOTHING,
  RunEvent,
  RunMessage,
  type Aside,
  type Touch,
  type MessageNamer,
  type EventName,
} from './run-event.ts';

/** The parts of a `Simulation` that a recorder reads. */
export interface RecordedWorld<S = unknown> {
  readonly nowUs: Us;
  readonly position: number;
  readonly hash: { readonly first: number; readonly second: number };
  /** The list is indexed by peer id; slot 0 is a placeholder. */
  readonly nodes: readonly (Omit<Touch<S>, 'node'> & {
    readonly id: PeerId;
    readonly timers: { readonly names: readonly string[] };
    readonly service: { readonly appliedIndex: number; readonly shown?: unknown };
    /** @internal */
    readonly disk?: { readonly files: StoredFiles | null };
  })[];
}

/** Pass it to a simulation as its observer, then {@link attach} the simulation before it runs. */
export abstract class RunRecorder<
  S,
  M extends PeerMessage,
  W extends RecordedWorld<S> = RecordedWorld<S>,
> implements Observer<M> {
  readonly wantsDiagnostics = true;
  /** @internal */
  unread: Observer['unread'];
  protected source!: W;
  /** Messages and asides since the last event. */
  protected readonly sent: RunMessage<M>[] = [];
  protected readonly asides: Aside[] = [];
  /**
   * Set after the run, because time travel executes events again and they must not be recorded
   * twice.
   */
  protected isOver = false;
  protected readonly peer: MessageNamer<M>;
  /** For each server id, this holds the server's state after the last event that changed it. */
  protected readonly newest: Touch<S>[] = [];
  /** The effects that the peer has returned since the last event. */
  protected effects: readonly Effect<M>[] = NOTHING;

  constructor(peer: MessageNamer<M>) {
    this.peer = peer;
  }

  /** Receives the next event. */
  protected abstract take(event: RunEvent<S, M>): void;

  /**
   * Returns the record of the message received in event `number`. This default keeps no list of
   * messages, so it does not know when the message was sent.
   */
  protected arrivalIn(_number: number, envelope: Envelope<M>): RunMessage<M> {
    return new RunMessage(this.peer, envelope, 'sent', -1, 0);
  }

  /** Sets the simulation that the events belong to. */
  attach(source: W): void {
    this.source = source;
    for (const node of source.nodes) this.newest.push(touchOf(node));
    this.sent.length = 0;
    // What the servers print as they start is shown with the first event.
    const printed = this.asides.splice(0).filter((each) => each.kind === 'log' && each.printed);
    for (const line of printed) this.asides.push(line);
  }

  onSend(envelope: Envelope<M>, fate: SendOutcome): void {
    if (this.isOver) return;
    // Servers may already send while the simulation is being built.
    const { nowUs, position } = this.source ?? { nowUs: 0, position: -1 };
    this.sent.push(new RunMessage(this.peer, envelope, fate, position, nowUs));
  }

  onStep({ node, input, effects }: Step<M>): void {
    for (const effect of effects) {
      if (effect?.type !== 'log') continue;
      const { text, incident, isStubGap, isOfService, snapshotError } = effect;
      const isOfHost = [incident, isStubGap, isOfService, snapshotError, timerOriginIn(text)].some(
        (each) => each !== undefined,
      );
      this.note({ kind: 'log', node: node.id, text, isOfService, ...(isOfHost && { isOfHost }) });
    }
    // The effects of `init` do not belong to the event.
    if (input !== null) this.effects = effects;
  }

  onPrint(node: PeerId, text: string): void {
    const printed = this.source === undefined ? 'at-start' : 'in-event';
    this.note({ kind: 'log', node, text, printed });
  }

  onCrash(node: PeerId, survival: Survival, cause: FaultName): void {
    this.note({ kind: 'crash', crash: { node, survival, cause } });
  }

  onRestart(node: PeerId, isEmpty = false): void {
    this.note({ kind: 'restart', node, ...(isEmpty && { empty: true }) });
  }

  onProposal(node: PeerId, command: Command): void {
    this.note({ kind: 'offer', node, command });
  }

  onRequest(node: PeerId, request: PeerRequest): void {
    this.note({ kind: 'ask', node, request });
  }

  onRead(node: PeerId, id: RequestId, index: number, reply: unknown): void {
    this.note({ kind: 'read', node, id, index, reply });
  }

  onAnswer(node: PeerId, command: Command): void {
    this.note({ kind: 'answer', node, command });
  }

  onNote(note: Note): void {
    this.note({ kind: 'note', note });
  }

  protected note(aside: Aside): void {
    if (!this.isOver) this.asides.push(aside);
  }

  onEvent({ number, event, discarded }: Happening<M>): void {
    if (this.isOver) return;
    if (discarded !== null) this.asides.push({ kind: 'discarded', why: discarded });
    const { envelope } = event;
    const asides = drain(this.asides);
    const touches = this.touched();
    const offer = asides === NOTHING ? undefined : asides.findLast(isAsked);
    const recorded = new RunEvent<S, M>({
      number,
      name: classifyEvent(event, asides),
      node: this.placeOf(event, offer?.node ?? NONE, touches),
      happened: event,
      arrived: envelope === null ? null : this.arrivalIn(number, envelope),
      effects: this.effects,
      sent: drain(this.sent),
      touches,
      asides,
      about: offer === undefined ? this.aboutOf(event) : describeRequested(offer),
      rolling: this.source.hash,
    });
    this.effects = NOTHING;
    this.take(recorded);
  }

  /**
   * A client or fault event is attributed to the server that it affects, if there is exactly one.
   */
  protected placeOf(
    { kind, node }: SimEvent,
    offered: PeerId,
    touches: readonly Touch<unknown>[],
  ): PeerId {
    if (node !== NONE) return node;
    if (kind === EventKind.Client) return offered;
    return kind === EventKind.Fault && touches.length === 1 ? touches[0]!.node : NONE;
  }

  /** The servers that have changed since the last call. */
  private touched(): readonly Touch<S>[] {
    const { newest } = this;
    const { nodes } = this.source;
    let touches: Touch<S>[] | null = null;
    for (let id = 1; id < nodes.length; id++) {
      const node = nodes[id]!;
      const { state, up, incarnation, files = null, service } = newest[id]!;
      const isSame = node.state === state && node.up === up && node.incarnation === incarnation;
      if (isSame && (node.disk?.files ?? null) === files && node.service.shown === service)
        continue;
      const touch = (newest[id] = touchOf(node));
      if (touches === null) touches = [touch];
      else touches.push(touch);
    }
    return touches ?? NOTHING;
  }

  /** The subject of an event that has neither a message nor a command. */
  private aboutOf({ kind, node, ordinal, payload }: SimEvent): string | number {
    if (kind === EventKind.Timer) return this.source.nodes[node]!.timers.names[ordinal] ?? ordinal;
    if (kind === EventKind.SendFailed) {
      const { to, message } = payload as Envelope<M>;
      return `${this.peer.describe(message)} to n${to}`;
    }
    return kind === EventKind.Applied ? this.source.nodes[node]!.service.appliedIndex : '';
  }
}

/** Empties a list and returns its contents. All empty results share one array. */
function drain<T>(list: T[]): readonly T[] {
  if (list.length === 0) return NOTHING;
  // A copy has no spare capacity, unlike an array that grew by pushes.
  const all = list.slice();
  list.length = 0;
  return all;
}

type Asked = Extract<Aside, { kind: 'offer' | 'ask' }>;

function isAsked(aside: Aside): aside is Asked {
  return aside.kind === 'offer' || aside.kind === 'ask';
}

function describeRequested(asked: Asked): string {
  return asked.kind === 'offer' ? describeCommand(asked.command) : describeRequest(asked.request);
}

function touchOf<S>(node: RecordedWorld<S>['nodes'][number]): Touch<S> {
  const { id, up, incarnation, view, state, disk } = node;
  const plain = { node: id, up, incarnation, view, state };
  const service = node.service.shown;
  const touch = service === undefined ? plain : { ...plain, service };
  return disk?.files == null ? touch : { ...touch, files: disk.files };
}

/** Keeps all events and messages of a run, for a recording. */
export class FullRecorder<S, M extends PeerMessage> extends RunRecorder<S, M> {
  readonly events: RunEvent<S, M>[] = [];
  readonly messages: RunMessage<M>[] = [];
  /** The servers at position 0. */
  beginning: readonly Touch<S>[] = [];
  /** The timer names of all servers. The simulator forgets later ones when it is restored. */
  nodes: RecorderSource['nodes'] = [];
  /** Releases the states that can be computed again. @internal */
  sparse: { add(touch: Touch<S>): void; finish(): void } | undefined;

  /** The effects of each start, by its server and its event, which is -1 for the first. */
  readonly starts = new Map<`${PeerId} ${number}`, readonly Effect<M>[]>();

  override onStep(step: Step<M>): void {
    super.onStep(step);
    if (step.input !== null || this.isOver) return;
    this.starts.set(
      `${step.node.id} ${this.source === undefined ? -1 : this.events.length}`,
      step.effects,
    );
  }

  override attach(source: RecordedWorld<S>): void {
    this.messages.push(...this.sent);
    super.attach(source);
    this.beginning = this.newest.slice();
  }

  /** Stops recording. */
  finish(): void {
    this.isOver = true;
    this.sparse?.finish();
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
    for (const touch of event.touches) this.sparse?.add(touch);
    for (const message of event.sent) this.messages.push(message);
  }
}

function has(asides: readonly Aside[], kind: Aside['kind']): boolean {
  return asides.some((aside) => aside.kind === kind);
}

function nameOfRequest(asides: readonly Aside[]): EventName | null {
  if (has(asides, 'offer')) return 'propose';
  return has(asides, 'ask') ? 'ask' : null;
}

/** Classifies an event as users see it. */
export function classifyEvent({ kind }: SimEvent, asides: readonly Aside[]): EventName {
  switch (kind) {
    case EventKind.Deliver:
      return 'deliver';
    case EventKind.Timer:
      return 'timer';
    case EventKind.Persisted:
      return 'persisted';
    case EventKind.WriteFailed:
      return 'refused';
    case EventKind.Applied:
      return 'applied';
    case EventKind.Compact:
      return 'snapshot';
    case EventKind.Client:
      return nameOfRequest(asides) ?? 'client';
    case EventKind.Disconnect:
      return 'disconnect';
    case EventKind.SendFailed:
      return 'sendFailed';
    case EventKind.Heal:
      return 'heal';
    case EventKind.Wake:
      return 'note';
    case EventKind.Fault:
    case EventKind.Intervention: {
      if (has(asides, 'crash')) return 'crash';
      if (has(asides, 'restart')) return 'restart';
      return nameOfRequest(asides) ?? (kind === EventKind.Fault ? 'fault' : 'note');
    }
  }
}
