/** What predicates are asked, and what they ask in turn: of an event, of a run, of a server. */
import type { PeerId, PeerMessage, Us } from '../../contract/peer.ts';
import type { Path } from '../paths.ts';
import type { ChangeCode } from '../changes.ts';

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
