/**
 * The interface between predicates and a run, and the keywords and help of the predicate language.
 */
import type { PeerId, PeerMessage, Us } from '../../contract/peer.ts';
import type { ChangeCode } from '../changes.ts';
import type { Path } from '../paths.ts';
import { KIND_OF_EVENT, type EventName } from '../recorder/run-event.ts';

/** What a predicate may ask about an event. */
export interface PredicateFacts {
  readonly number: number;
  readonly timeUs: Us;
  /** One of {@link EVENT_KINDS}. */
  readonly kind: string;
  /** The server at which it happens, or NONE. */
  readonly node: PeerId;
  /** The sender of the message received, or NONE. */
  readonly from: PeerId;
  /** The timer that fires, or the empty string. */
  readonly timer: string;
  /**
   * The message received, with its kind and the term that it claims (0 if none); otherwise null.
   */
  readonly message: {
    readonly kind: string;
    readonly term: number;
    readonly body: PeerMessage;
  } | null;
  /**
   * Returns the value at `path` of server `peer` before the event (see record/paths.ts). It is
   * undefined if there is none, as for most fields of a server that is down.
   */
  valueAt(peer: PeerId, path: Path): unknown;
  /** If this is present, predicates use it in place of `valueAt`. It reads what `print` shows. @internal */
  comparedAt?(peer: PeerId, path: Path): unknown;
  /** Whether `path` cannot exist in a server like this one. */
  lacks(peer: PeerId, path: Path): boolean;
  /** Whether the event causes this change; see {@link OUTCOMES}. Omitted if changes are unknown. */
  leadsTo?(code: ChangeCode): boolean;
}

/** The names that are valid in predicates about a run. */
export interface Vocabulary {
  readonly messageKinds: readonly string[];
  /** Number of servers. */
  readonly peers: number;
}

export interface Predicate {
  /** The source text. */
  readonly text: string;
  matches(facts: PredicateFacts): boolean;
  /**
   * The names that never had a comparable value in the events tested so far, and could not have had
   * one in some of them. These are probably misspelt.
   */
  nowhere(): readonly string[];
}

/** The kinds of event (see `EventName`). */
export const EVENT_KINDS = Object.keys(KIND_OF_EVENT) as readonly EventName[];

/** The outcome keywords, and the changes that each matches. */
export const OUTCOMES: ReadonlyMap<string, readonly ChangeCode[]> = new Map([
  ['campaign', ['stands', 'stands-again']],
  ['elected', ['leads']],
  ['stepDown', ['steps-down']],
  ['commit', ['commits']],
  ['truncate', ['cuts-log']],
  ['reconfigured', ['reconfigures']],
]);

/** For the help of commands. */
export const PREDICATE_HELP = `
A predicate selects the events to stop at. Adjacent terms must all hold;
&& || ! ( ) combine them.
  deliver AppendEntries from n1 at n2       timer election n3
  n2.role == leader && n2.commitIndex > 4   crash || restart || propose
  time >= 1.5s && !Heartbeat                n1.votedFor != none

Kinds of event: deliver, timer, persisted (a write is durable), refused (a write
fails), applied, snapshot, propose (a client proposes a command), ask (a read, a
reconfiguration, a transfer), client (a request that reaches no server), crash,
restart, disconnect (a connection breaks), sendFailed (a server is notified of a
possible loss), fault (any other fault begins or ends), heal (all faults stop),
note.

Outcomes: campaign (a server starts an election), elected, stepDown, commit (its
commit index rises), truncate (it deletes entries), reconfigured (it switches to
another configuration).

'at n2', or 'n2' alone, is the server of the event. 'timer' takes the name of a
timer. '#812' is event number 812.

Values to compare: event, time (us, ms, s), term (of the arriving message, or
else of the event's server), message.FIELD, and any field that print shows, as
it was before the event: n2.role, n2.votedFor (n1 or none), n2.commitIndex,
n2.log.6.term, n2.log.lastIndex, n2.progress.n3.matchIndex, n2.disk.term,
n2.timers.election, n2.up, and n2.state.FIELD for the peer's private state.
While a server is down, every comparison with its peer's state is false. Where
an adapter hides a field, its placeholder or the inferred value is compared.`;
