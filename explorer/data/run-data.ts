/**
 * The page's model of a run. It holds everything that the page displays, so the page works offline
 * and needs the peer's code only for branches. At position k, events 0 to k - 1 have been executed.
 */
import type { ExecutedCode } from '../../lib/executed-code.ts';
import type { Conflict } from '../../record/cause/conflict-type.ts';
import type { DisabledCheck } from '../../record/format/checks.ts';
import type { SourceExcerpt } from '../../record/source.ts';
import type { TestOutline } from './test-run.ts';
import type { ReportNote } from '../../lib/notes.ts';
import type { Configuration, ProgressView } from '../../contract/index.ts';
import type { MessageOutcome } from '../../record/message-fate.ts';

/** One event. Times are in virtual microseconds. */
export interface EventData {
  readonly number: number;
  readonly timeUs: number;
  /** Whether the event was scheduled by time. If not, `timeUs` only counts earlier decisions. */
  readonly isTimed: boolean;
  /** The kind of event, such as `deliver`, `timer` or `crash`. See `EventName`. */
  readonly name: string;
  /** The server at which it happened, or 0 for none. */
  readonly node: number;
  /** The sender of the delivered message, or 0. */
  readonly from: number;
  /** The delivered message, as an index into `RunData.messages`, or -1. */
  readonly message: number;
  /** `n2`. */
  readonly who: string;
  /** `receives AppendEntries t3 prev 5/2 [6/3] c4 from n1`. */
  readonly what: string;
  /** The timer, command or write concerned, or the full description if there is none. */
  readonly subject: string;
  /** Short labels of state changes, for the diagram. */
  readonly labels: readonly LabelData[];
  /** The effects, such as `writes 6/3 c1.4 (w9)`. */
  readonly outcome: readonly string[];
  /** The lines that peers logged during it, such as `n2 logs: became follower`. */
  readonly logs: readonly string[];
  /** Why the event did not reach its server, or null. */
  readonly note: string | null;
  /** The IDs of the servers that it changed. */
  readonly touches: readonly number[];
  /** It sent the messages `firstSent` to `endSent - 1`. */
  readonly firstSent: number;
  readonly endSent: number;
}

export interface LabelData {
  readonly node: number;
  /** `LEADER t3`. */
  readonly text: string;
}

export interface MessageData {
  readonly number: number;
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly says: string;
  /** 0 if unknown. */
  readonly term: number;
  /** The event in which it was sent, or -1 for start-up. */
  readonly sentIn: number;
  /** The events in which it arrived. Empty if it never did. */
  readonly arrivals: readonly number[];
  readonly outcome: MessageOutcome;
  /** Whether a later message of its link arrived before it. */
  readonly overtaken: boolean;
  /** Whether it answers another message, according to the peer's `kinds`. */
  readonly isReply: boolean;
  /** Its fields as indented text. */
  readonly body: string;
}

/**
 * A server at a position. For a server that is down, this is its last state before the crash, of
 * which only the durable part survives.
 */
export interface ServerData {
  readonly id: number;
  readonly up: boolean;
  /** The number of times it has started, from 1. */
  readonly incarnation: number;
  readonly role: 'follower' | 'candidate' | 'leader' | 'down';
  readonly term: number;
  /** 0 if it has not voted. */
  readonly votedFor: number;
  readonly leader: number;
  readonly commitIndex: number;
  readonly lastApplied: number;
  /** The index of the snapshot that a lab solution has stored. Its `log` goes on showing the applied entries. */
  readonly storedSnapshot?: number;
  /** The membership as this server knows it, or null if the peer does not expose it. */
  readonly configuration: Configuration | null;
  readonly log: LogData;
  /** A leader's replication progress, indexed by server ID (slot 0 is unused), otherwise null. */
  readonly progress: readonly (ProgressView | null)[] | null;
  /** This is present while the server collects pre-votes, if the peer shows that. */
  readonly preCandidate?: true;
  /** The fields above that hold only a placeholder, or the simulator's inference. */
  readonly hidden?: readonly string[];
  /** The free-form `state` of the peer's view as indented text, if it has one. */
  readonly state?: string;
  /** The sizes of its files by path, as indented text, if it is a class that has any. */
  readonly files?: string;
  /** The state of the user's service, as indented text, if it is known. */
  readonly service?: string;
}

export interface LogData {
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  /** `entries[i]` has index `snapshotIndex + 1 + i`. */
  readonly entries: readonly { readonly term: number; readonly command: string }[];
}

/** One leaf of a server's state that an event changed. */
export interface ChangeData {
  readonly node: number;
  /** A path such as `term`, `log.6` or `state.votes`. */
  readonly path: string;
  /** The value as text, or null if it is absent. */
  readonly before: string | null;
  readonly after: string | null;
}

/**
 * The range of events in which a fault was active or a server was down. `to` may be the length of
 * the run.
 */
export interface StretchData {
  readonly from: number;
  readonly to: number;
  readonly node: number;
  readonly text: string;
  readonly kind: 'fault' | 'down';
}

export interface ViolationData {
  readonly property: string;
  readonly kind: string;
  readonly statement: string;
  readonly source: string;
  readonly message: string;
  /** The notes with which the message ends. */
  readonly notes?: readonly ReportNote[];
  /** The lines of an optional ASCII illustration. */
  readonly drawing: readonly string[];
  readonly node: number;
  /** The event in which it was detected, or `RunData.length` if it concerns the whole run. */
  readonly at: number;
}

/** An invariant and its result. */
export interface InvariantData {
  readonly name: string;
  readonly kind: string;
  readonly statement: string;
  readonly source: string;
  readonly evaluations: number;
  readonly violated: boolean;
}

/** A step of a counterexample, or a remark between steps. */
export interface CounterexampleLine {
  /** -1 if the line is not about a single event. */
  readonly event: number;
  /** The number of the step with its marks, such as `3*`. Empty for a remark. */
  readonly step: string;
  readonly node: number;
  readonly text: string;
  /** A summary of the server's state after the step. */
  readonly state: string;
}

/** The line of the peer's code that acted in an event. */
export interface EventSource extends SourceExcerpt {
  readonly event: number;
}

/** The JSON header of a payload, apart from its version. */
export interface RunHeader {
  readonly scenario: string;
  /** Decimal. */
  readonly seed: string;
  /** The seed with its scenario, as in `adaptive-5:18`. The run of a lab test has none. */
  readonly seedToken?: string | undefined;
  /** Whether the run is a list of decisions, such as a shrunk run, which its seed does not repeat. */
  readonly isDerived?: boolean | undefined;
  readonly peer: string;
  readonly servers: number;
  readonly length: number;
  readonly hash: string;
  readonly verdict: 'pass' | 'violation' | 'limit';
  /** The verdict in words, if there is no violation. */
  readonly verdictText: string;
  readonly violation: ViolationData | null;
  /** The conflicting facts, or null if there is no violation. */
  readonly conflict: Conflict | null;
  /** Where the page of a failing run opens. */
  readonly opensAt: 'cause' | 'detection';
  /** The first timed event, or `length` if there is none. */
  readonly timedFrom: number;
  readonly invariants: readonly InvariantData[];
  /** The invariants that were disabled, and why. */
  readonly unwatched: readonly DisabledCheck[];
  /** The counterexample. Empty if there is no violation or it is too long to list. */
  readonly story: readonly CounterexampleLine[];
  /** The lines of some events, by event, with an event's main line first. Null if the page has no code, and for a branch. */
  readonly sources: readonly EventSource[] | null;
  /** What the code of a pure peer or a class did, in all events or a part of them. */
  readonly executed?: ExecutedCode | undefined;
  /** Command lines that open the run elsewhere. `{at}` stands for the current position. */
  readonly commands: readonly { readonly label: string; readonly text: string }[];
  readonly stretches: readonly StretchData[];
  /** The events of `RunData.joined` that the code never sees, which moves pass over. */
  readonly unseen: readonly number[];
}

export interface RunData extends RunHeader {
  readonly messages: readonly MessageData[];
  event(number: number): EventData;
  /** The time and server of every event. For a full scan these are much faster than `event`. */
  readonly times: Float64Array;
  readonly nodes: Uint8Array;
  /** The events that share the row and description of their predecessor, in ascending order. */
  readonly joined: ArrayLike<number>;
  /** Present if the run is that of a Go test, which has no peer. */
  readonly test?: TestOutline;
  /**
   * For each server, the events that happened at it or changed it, in ascending order. Slot 0 holds
   * the events at no server.
   */
  readonly histories: readonly (readonly number[])[];
  serverAt(node: number, position: number): ServerData;
  /**
   * Returns an ascending superset of the events that changed the role, term or running state of
   * server `node`.
   */
  turningPoints(node: number): readonly number[];
  /** Returns the changes of event `number`, by server and path. */
  changesIn(number: number): readonly ChangeData[];
  /** Whether `early` happens before `late` in the causal order, or is the same event. */
  isBefore(early: number, late: number): boolean;
}

/** The version of the payload format. A page only reads payloads of its own version. */
export const PAYLOAD_VERSION = 11;
