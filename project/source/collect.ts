/** Repeats a run to learn which lines acted in some of its events. */
import type {
  AnyInput,
  Durable,
  PeerConfig,
  PeerId,
  PeerMessage,
  StepResult,
} from '../../contract/index.ts';
import { isDebugged } from '../../lib/debugging.ts';
import type { ProbeChannel } from '../../lib/probes.ts';
import type { Recording } from '../../record/recording.ts';
import { DecoratedPeer } from '../../sim/peer/decorated-peer.ts';
import { silently } from '../../sim/peer/printing.ts';
import { enterStep, leaveStep, withTripwires } from '../../sim/peer/purity-guard.ts';
import { simulate } from '../../sim/simulate.ts';
import type { Field } from '../../record/history/keys.ts';
import { StateCopies } from './field-changes.ts';
import type { SourceText } from './source-text.ts';
import { StepTrace, type TracedNote } from './traced-notes.ts';

/** The pauses of the inspector that one step, and one request of any number of events, may take. */
const MAX_STEP_PAUSES = 800;
const MAX_PAUSES = 1_600;
/** A history has more steps than a list of suspects. */
const MAX_HISTORY_PAUSES = 4_000;

/** Asks a peer for its sources or traces it, in the steps of the watched server. */
class Collector extends DecoratedPeer<unknown, PeerMessage> {
  private readonly text: SourceText;
  private watched: PeerId | null = null;
  private reportsSources = false;
  private readonly probes: ProbeChannel = { isConnected: false, listener: null };
  /** A tick timer may fire many times in one event, and only the last tick does anything. */
  private skippedTicks = 0;
  private notes: TracedNote[] = [];
  /**
   * The steps of a pure peer are traced when the simulator has returned. A pause copies the scopes of
   * every frame, and the simulator's are large.
   */
  private readonly deferred: (readonly [step: () => StepResult<unknown>, state: unknown])[] = [];
  private readonly fields: readonly Field[] | undefined;
  pausesLeft: number;
  /** The pauses that are kept for later events. */
  reserved = 0;
  /** The keys after whose changes the trace of the current event may end. */
  goal: readonly string[] | undefined;

  constructor({ peer }: Recording, text: SourceText, fields: readonly Field[] | undefined) {
    super(peer);
    this.fields = fields;
    this.pausesLeft = fields === undefined ? MAX_PAUSES : MAX_HISTORY_PAUSES;
    this.text = text;
  }

  /** Returns the notes of the steps that `node` takes in `body`. */
  watch(node: PeerId, ticks: number, body: () => void): TracedNote[] {
    [this.watched, this.notes, this.skippedTicks] = [node, [], ticks - 1];
    body();
    this.watched = null;
    for (const [step, state] of this.deferred.splice(0)) {
      const copies =
        this.fields &&
        new StateCopies(this.fields, state, (each) => this.peer.view(each), this.goal);
      try {
        // The guard keeps a step that exits from ending the process, as it did in the run.
        enterStep(node, 'trace');
        if (this.allowance > 0)
          silently(() => withTripwires(() => this.trace(step, this.allowance, copies)));
      } catch {
        // The step threw in the run too.
      } finally {
        leaveStep();
      }
    }
    return this.notes;
  }

  override init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<unknown> {
    const asking = { ...config, sources: true, probes: this.probes };
    return this.collect(config.id, () => this.peer.init(asking, durable, incarnation));
  }

  override step(config: PeerConfig, state: unknown, input: AnyInput): StepResult<unknown> {
    const asking = { ...config, sources: true, probes: this.probes };
    return this.collect(config.id, () => this.peer.step(asking, state, input), state);
  }

  private get allowance(): number {
    // The user's debugger would stop at every pause of a trace.
    if (isDebugged()) return 0;
    return Math.min(MAX_STEP_PAUSES, this.pausesLeft - this.reserved);
  }

  private collect(
    id: PeerId,
    step: () => StepResult<unknown>,
    state?: unknown,
  ): StepResult<unknown> {
    const isWatched = id === this.watched && this.skippedTicks-- <= 0;
    if (isWatched && this.probes.isConnected) return this.trace(step, this.probes);
    const isTraced = isWatched && !this.reportsSources && this.allowance > 0;
    const isPure = this.states === 'immutable' && this.needs.length === 0;
    if (isTraced && !isPure) return this.trace(step, this.allowance);
    if (isTraced) {
      this.deferred.push([step, state]);
      return step();
    }
    try {
      const result = step();
      this.reportsSources ||= result.sources !== undefined;
      if (isWatched) this.notes.push(...(result.sources ?? []));
      return result;
    } catch (error) {
      if (isWatched) this.notes.push(...(sourcesIn(error) ?? []));
      throw error;
    }
  }

  private trace(
    step: () => StepResult<unknown>,
    budget: number | ProbeChannel,
    copies?: StateCopies,
  ): StepResult<unknown> {
    const trace = new StepTrace(this.text, budget, copies);
    let reported: TracedNote[] | null = null;
    try {
      return trace.run(step);
    } catch (error) {
      reported = sourcesIn(error);
      throw error;
    } finally {
      this.notes.push(...(reported ?? trace.notes()));
      this.pausesLeft -= trace.pauses;
    }
  }
}

/** A step that throws has no result, so its error may carry the notes. */
function sourcesIn(error: unknown): TracedNote[] | null {
  const { sources } = (error ?? {}) as Pick<StepResult<unknown>, 'sources'>;
  return Array.isArray(sources) ? (sources as TracedNote[]) : null;
}

/**
 * Returns the notes of each of `events`. They are empty if the run cannot be repeated exactly. The
 * first three events are traced even if the others use up the budget. For a history, the notes of a pure
 * peer also have the changes of `fields`, and end once those with the keys of `goalOf` are found.
 */
export function collectNotes(
  recording: Recording,
  events: readonly number[],
  text: SourceText,
  fields?: readonly Field[],
  goalOf?: (event: number) => readonly string[] | undefined,
): (readonly TracedNote[])[] {
  if (!recording.canResume) return [];
  const collector = new Collector(recording, text, fields);
  const simulation = simulate({ peer: collector, ...recording.schedule, strict: false });
  const found = new Map<number, readonly TracedNote[]>();
  for (const number of [...new Set(events)].toSorted((a, b) => a - b)) {
    const event = recording.events[number];
    if (event === undefined) continue;
    const waiting = events
      .slice(0, Math.min(3, events.indexOf(number)))
      .filter((each) => each > number);
    collector.reserved = (waiting.length * MAX_PAUSES) / 4;
    collector.goal = goalOf?.(number);
    simulation.runTo(number);
    const notes = collector.watch(event.node, event.ticks, () => simulation.runTo(number + 1));
    if (simulation.hash.digest() !== event.hash) break;
    found.set(number, notes);
  }
  return events.map((number) => found.get(number) ?? []);
}
