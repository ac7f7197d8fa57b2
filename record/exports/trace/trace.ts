/**
 * A trace: a recorded run as data that needs no code to be read, one JSON text a line (see docs/file-formats.md). All other
 * exports could be made from it.
 */
import type { Unwatched } from '../../../sim/check/unwatched.ts';
import type { Violation } from '../../../sim/check/violation.ts';
import type { RunOutcome } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import type { EventName, RunMessage } from '../../recorder/run-event.ts';
import type { Plain } from '../format/plain.ts';
import type { ServerState, StateChange } from './server-state.ts';

export const TRACE_FORMAT = 'raft-sim/trace';
export const TRACE_VERSION = 2;
/** From one keyframe to the next. */
export const KEYFRAME_EVERY = 500;

export interface TraceHeader {
  readonly engine: { readonly name: string; readonly version: string; readonly semantics: number };
  readonly peer: { readonly name: string };
  /**
   * What decided the run. Of a walk it lacks the plan: what a walker chooses depends on its code, which draws the same plan
   * from scenario and seed.
   */
  readonly schedule: Schedule;
  readonly isWalk: boolean;
  /** The rules that did not watch the run, and why. */
  readonly unwatched: readonly Unwatched[];
  /** The number of the first event told. */
  readonly from: number;
  /** What servers sent as the run began, before event 0. */
  readonly sent: readonly TraceSend[];
}

/** All servers at a position, so that a reader need not begin at the beginning. */
export interface TraceKeyframe {
  readonly position: number;
  /** The rolling hash there. */
  readonly hash: string;
  readonly servers: readonly ServerState[];
}

/** What a peer answered: a name and what goes with it, see {@link EFFECTS}. */
export type TraceEffect = readonly [name: EffectName, ...values: (number | string)[]];

/** The effects of the contract, and what stands behind the name of each. */
export const EFFECTS = {
  saveHardState: ['token', 'term', 'votedFor'],
  appendEntries: ['token', 'after', 'count'],
  saveSnapshot: ['token', 'index', 'term'],
  /** `appended`: 1 if that much was appended, 0 if the blob was written anew. */
  saveBlob: ['token', 'key', 'size', 'appended'],
  /** Only those that wait for a write; when they leave they are among `sends`. */
  send: ['to', 'requires', 'says'],
  setTimer: ['timer', 'minUs', 'maxUs'],
  cancelTimer: ['timer'],
  apply: ['first', 'count'],
  applySnapshot: ['index', 'term'],
  proposalAccepted: ['index', 'term'],
  readReady: ['index'],
  requestDropped: ['leader'],
} as const satisfies Readonly<Record<string, readonly string[]>>;

export type EffectName = keyof typeof EFFECTS;

/** A message that left in an event. */
export interface TraceSend {
  readonly message: number;
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly nth: number;
  readonly says: string;
  readonly fate: RunMessage['fate'];
  readonly body: Plain;
}

export interface TraceCrash {
  readonly node: number;
  readonly writes: number;
  readonly torn: { readonly parts: number; readonly entries: number } | null;
  readonly cause: string;
}

export interface TraceEvent {
  readonly number: number;
  readonly timeUs: number;
  readonly name: EventName;
  readonly node: number;
  readonly from: number;
  /** What arrived, by its number; -1: nothing did. */
  readonly message: number;
  readonly what: string;
  /** What arrived, whole; null: nothing did. */
  readonly body: Plain;
  readonly note: string | null;
  readonly asides: readonly string[];
  readonly crashes: readonly TraceCrash[];
  /** Servers that have applied what a client waited for, and the command. */
  readonly answers: readonly (readonly [node: number, command: Plain])[];
  readonly effects: readonly TraceEffect[];
  readonly sends: readonly TraceSend[];
  readonly changes: readonly StateChange[];
  /** The rolling hash behind it. */
  readonly hash: string;
}

export interface TraceViolation extends Pick<
  Violation,
  'property' | 'kind' | 'statement' | 'source' | 'message'
> {
  /** The event that broke it; the number behind the last one if that was the run as a whole. */
  readonly at: number;
  /** Who broke it; 0: nobody alone. */
  readonly node: number;
}

export interface TraceEnd {
  /** Number of events of the run. */
  readonly events: number;
  readonly timeUs: number;
  readonly verdict: RunOutcome['verdict'];
  readonly hash: string;
}

export interface Trace {
  readonly header: TraceHeader;
  /** By position; the first is that of the first event told. */
  readonly keyframes: readonly TraceKeyframe[];
  readonly events: readonly TraceEvent[];
  readonly violation: TraceViolation | null;
  /** null: the trace stops before the end of the run, because a window was asked for or the file was cut off. */
  readonly end: TraceEnd | null;
}

/**
 * A digest for each line of a file that covers all lines before it as well, so that a change anywhere shows at the line
 * where it was made. It tells mistakes and careless edits, not forgery: it is no cryptography. Integer arithmetic only.
 */

/** Digests are so many hexadecimal digits. */
export const DIGEST_LENGTH = 16;

export class LineDigest {
  private a = 0x811c9dc5 | 0;
  private b = 0x6c62272e;

  /** Takes the next line in and returns the digest of all lines so far. */
  next(line: string): string {
    let { a, b } = this;
    for (let i = 0; i < line.length; i++) {
      const unit = line.charCodeAt(i);
      // Each step is a bijection of the lane: two lines that differ in one character never agree (FNV-1a, and its like).
      a = Math.imul(a ^ unit, 0x01000193);
      b = Math.imul((b << 5) ^ (b >>> 27) ^ unit, 0x85ebca6b);
    }
    // A line end, so that text cannot wander from one line to the next.
    this.a = Math.imul(a ^ 0x0a, 0x01000193) ^ (b >>> 16);
    this.b = Math.imul(b ^ 0x0a, 0xc2b2ae35) ^ (a >>> 15);
    return hex(this.a) + hex(this.b);
  }
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(DIGEST_LENGTH / 2, '0');
}
