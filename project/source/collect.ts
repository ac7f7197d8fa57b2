/** Repeats a run to learn which lines acted in some of its events. */
import type {
  AnyInput,
  Durable,
  PeerConfig,
  PeerMessage,
  SourceNote,
  StepResult,
} from '../../contract/index.ts';
import type { Recording } from '../../record/recording.ts';
import { DecoratedPeer } from '../../sim/peer/decorated-peer.ts';
import { simulate } from '../../sim/simulate.ts';

/** Asks a peer for its sources, and keeps those of the watched server. */
class Collector extends DecoratedPeer<unknown, PeerMessage> {
  /** The server whose steps are collected, or null. */
  watched: number | null = null;
  notes: readonly SourceNote[] = [];

  override init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<unknown> {
    return this.keep(config, this.peer.init({ ...config, sources: true }, durable, incarnation));
  }

  override step(config: PeerConfig, state: unknown, input: AnyInput): StepResult<unknown> {
    return this.keep(config, this.peer.step({ ...config, sources: true }, state, input));
  }

  private keep({ id }: PeerConfig, result: StepResult<unknown>): StepResult<unknown> {
    if (id === this.watched) this.notes = [...this.notes, ...(result.sources ?? [])];
    return result;
  }
}

/** Returns the notes of each of `events`. They are empty if the run cannot be repeated exactly. */
export function collectNotes(
  recording: Recording,
  events: readonly number[],
): (readonly SourceNote[])[] {
  if (!recording.canResume) return [];
  const collector = new Collector(recording.peer);
  const simulation = simulate({ peer: collector, ...recording.schedule, strict: false });
  const found = new Map<number, readonly SourceNote[]>();
  for (const number of [...new Set(events)].toSorted((a, b) => a - b)) {
    const event = recording.events[number];
    if (event === undefined) continue;
    simulation.runTo(number);
    collector.watched = event.node;
    collector.notes = [];
    simulation.runTo(number + 1);
    collector.watched = null;
    if (simulation.hash.digest() !== event.hash) break;
    found.set(number, collector.notes);
  }
  return events.map((number) => found.get(number) ?? []);
}
