/** Repeats a run, and lets a tracer take some of its steps. */
import { createHash } from 'node:crypto';
import type {
  AnyInput,
  Durable,
  PeerConfig,
  PeerMessage,
  StepResult,
  PeerId,
} from '../../contract/index.ts';
import { keyOfChange, keyOfEffect, PLAIN_FIELDS, type Field } from '../../record/history/keys.ts';
import type { RunEvent } from '../../record/recorder/run-event.ts';
import type { CompletePeer } from '../../sim/peer/complete-peer.ts';
import { DecoratedPeer } from '../../sim/peer/decorated-peer.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { unlessInconsistent } from './field-changes.ts';
import type { TracedNote } from './traced-notes.ts';

export interface Step {
  readonly node: PeerId;
  /** This is undefined for a start. */
  readonly input: AnyInput | undefined;
  /** The state before the step. For a restart, it is the state that the server has lost. */
  readonly state: unknown;
  /** Takes the step, with further settings. */
  readonly take: (settings?: Partial<PeerConfig>) => StepResult<unknown>;
}

/** Takes a step. If it gets `notes`, the step is wanted, and it adds to them. */
export type StepTracer = (step: Step, notes: TracedNote[] | null) => StepResult<unknown>;

export type WantedEvent = Pick<RunEvent, 'number' | 'node' | 'ticks' | 'hash'>;

export class RepeatedRun extends DecoratedPeer<unknown, PeerMessage> {
  private readonly tracer: StepTracer;
  private readonly fields: readonly Field[] | null;
  private readonly shown = createHash('sha256');
  private readonly lastStates = new Map<number, unknown>();
  /** This collects the notes of the first starts, which are event -1, while they are wanted. */
  private starts: TracedNote[] | undefined;
  private wanted:
    | { readonly node: number; ticks: number; readonly notes: TracedNote[] }
    | undefined;

  /** Unless `fields` is null, they and the plain fields of each view enter the {@link fingerprint}. */
  constructor(peer: CompletePeer, tracer: StepTracer, fields: readonly Field[] | null) {
    super(peer);
    this.tracer = tracer;
    this.fields = fields && [...PLAIN_FIELDS, ...fields];
  }

  /** Returns the notes of `events`, which must be in order. They end where the hash of the run differs. */
  notesOf(schedule: Schedule, events: readonly WantedEvent[]): TracedNote[][] {
    const found: TracedNote[][] = events[0]?.number === -1 ? [[]] : [];
    this.starts = found[0];
    const simulation = simulate({ peer: this, ...schedule, strict: false });
    this.starts = undefined;
    for (const { number, node, ticks, hash } of events.slice(found.length)) {
      simulation.runTo(number);
      this.wanted = { node, ticks, notes: [] };
      simulation.runTo(number + 1);
      if (simulation.hash.digest() !== hash) break;
      found.push(this.wanted.notes);
      this.wanted = undefined;
    }
    return found;
  }

  /** A digest of the views and effects of all steps. Two peers may differ in it and still have one hash. */
  fingerprint(): string {
    return this.shown.digest('hex');
  }

  override init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<unknown> {
    const take: Step['take'] = (more) =>
      this.peer.init({ ...config, ...more }, durable, incarnation);
    return this.trace({
      node: config.id,
      input: undefined,
      state: this.lastStates.get(config.id),
      take,
    });
  }

  override step(config: PeerConfig, state: unknown, input: AnyInput): StepResult<unknown> {
    const take: Step['take'] = (more) => this.peer.step({ ...config, ...more }, state, input);
    return this.trace({ node: config.id, input, state, take });
  }

  private trace(step: Step): StepResult<unknown> {
    const { node } = step;
    const { wanted, fields, peer } = this;
    // A tick timer may fire many times in one event, and only the last tick does anything.
    const isWanted = node === wanted?.node && --wanted.ticks <= 0;
    const notes = isWanted ? wanted.notes : this.starts ? [] : null;
    const result = this.tracer(step, notes);
    this.starts?.push(...notes!.map((note) => ({ ...note, node })));
    this.lastStates.set(node, result.state);
    if (fields === null) return result;
    const keys = unlessInconsistent(() => {
      const view = peer.view(result.state);
      const effects = result.effects.map((each) => keyOfEffect(each, peer));
      return [...fields.map((field) => keyOfChange(field, view)), ...effects.filter(Boolean)];
    });
    this.shown.update(`${keys?.join()}\n`);
    return result;
  }
}
