/** What predicates are asked, and what they ask in turn: of an event, of a run, of a server. */
import type { PeerId, PeerMessage, Us } from '../../contract/peer.ts';
import type { ChangeCode } from '../changes.ts';
import type { Path } from '../paths.ts';

/** What a predicate may ask about an event. */
export interface PredicateFacts {
  readonly number: number;
  readonly timeUs: Us;
  /** One of `EVENT_KINDS`, see words.ts. */
  readonly kind: string;
  /** The server at which it happens; NONE: the world's own. */
  readonly node: PeerId;
  /** The sender of what arrives, or NONE. */
  readonly from: PeerId;
  /** The timer that runs out, or the empty string. */
  readonly timer: string;
  /** What arrives, its kind in the words of the peer, and the term that it claims (0: none); null: nothing does. */
  readonly message: {
    readonly kind: string;
    readonly term: number;
    readonly body: PeerMessage;
  } | null;
  /**
   * What stands at `path` of server `peer` before the event (see record/paths.ts); undefined if nothing does, as in most
   * places of a server that is down.
   */
  valueAt(peer: PeerId, path: Path): unknown;
  /** Whether nothing can ever stand there in a server like this one. */
  lacks(peer: PeerId, path: Path): boolean;
  /** Whether this comes of the event: one of `OUTCOMES`, see words.ts. Left out: nothing is known of that. */
  leadsTo?(code: ChangeCode): boolean;
}

/** What words mean something in a run. */
export interface Vocabulary {
  readonly messageKinds: readonly string[];
  /** Number of servers. */
  readonly peers: number;
}

export interface Predicate {
  /** As it was written. */
  readonly text: string;
  matches(facts: PredicateFacts): boolean;
  /** Names that had no value to compare in any of the events that it was asked about, and in some could have none. */
  nowhere(): readonly string[];
}

/** What users are told of predicates: the words that they may use. */

/** The kinds of event (see `EventName`). */
export const EVENT_KINDS = [
  'deliver',
  'timer',
  'persisted',
  'refused',
  'applied',
  'snapshot',
  'propose',
  'ask',
  'client',
  'crash',
  'restart',
  'disconnect',
  'sendFailed',
  'fault',
  'heal',
  'note',
] as const;

/** What may come of an event, and the changes that mean it. */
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
A predicate selects the events to stop at. Words next to each other must all hold; && || ! ( ) combine them.
  deliver AppendEntries from n1 at n2       timer election n3
  n2.role == leader && n2.commitIndex > 4   crash || restart || propose
  time >= 1.5s && !Heartbeat                n1.votedFor != none

Kinds of event: deliver, timer, persisted (a write is durable), refused (a disk refuses it), applied, snapshot,
propose (a client proposes a command), ask (a read, a reconfiguration, a transfer), client (one that finds no server),
crash, restart, disconnect (a connection breaks), sendFailed (a server is told of a message that this may have lost),
fault (any other begins or ends), heal (all faults stop), note.

Outcomes: campaign (a server stands for election), elected, stepDown, commit (its commit index rises), truncate (it
deletes entries), reconfigured (it uses another configuration).

'at n2', or 'n2' alone: where it happens. 'timer' takes the name of a timer. '#812' is event number 812.

To compare: event, time (us, ms, s), term (of the arriving message, otherwise of the server where the event happens),
message.FIELD, and any value of a server that print shows, as it was before the event: n2.role, n2.votedFor (n1 or none),
n2.commitIndex, n2.log.6.term, n2.log.lastIndex, n2.progress.n3.matchIndex, n2.disk.term, n2.timers.election, n2.up, and
n2.state.FIELD for what only this peer has. No comparison with the peer of a server that is down holds.`;
