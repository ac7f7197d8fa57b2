/**
 * The coverage matrix. A cell combines a peer's role, an event and, for messages, how the sender's
 * term and log compare with the receiver's. Each cell has one counter. All cells are declared in
 * advance, so that a campaign can report those that it never reached.
 */
import {
  ROLES,
  TIMER_MEANINGS,
  type MessageMeaning,
  type OptionalInput,
  type Role,
  type TimerMeaning,
} from '../../contract/index.ts';

/** The term of a message, relative to its receiver's. */
export const TERM_RELATIONS = ['older', 'same', 'newer'] as const;
export type TermRelation = (typeof TERM_RELATIONS)[number];

/** The sender's log, relative to the receiver's when the message arrives. */
export const LOG_RELATIONS = ['behind', 'equal', 'ahead', 'conflict'] as const;
export type LogRelation = (typeof LOG_RELATIONS)[number];

/** The events other than messages and timers. */
export const OTHER_EVENTS = [
  'propose',
  'persisted',
  'applied',
  'snapshot',
  'crash',
  'restart',
] as const;
export type OtherEvent = (typeof OTHER_EVENTS)[number] | OptionalInput;

export interface Cell extends Declared {
  /** For example `follower AppendEntries same behind` or `leader crash`. */
  readonly name: string;
  /** The receiver's role before the event. For a restart, the role before the crash. */
  readonly role: Role;
  /** A kind of message, `NAME timer`, or one of {@link OTHER_EVENTS}. */
  readonly event: string;
  /** Null if the event is not a message, or if the peer's messages claim no terms. */
  readonly term: TermRelation | null;
  /** Null if the event is not a message. */
  readonly log: LogRelation | null;
}

const ROLE_COUNT = ROLES.length;
const LOG_COUNT = LOG_RELATIONS.length;

/** The members of a peer that determine its cells; see `CompletePeer`. */
export interface Vocabulary {
  readonly messageKinds: readonly string[];
  readonly meanings: readonly (MessageMeaning | null)[];
  readonly declaresKinds: boolean;
  readonly makesClaims: boolean;
  readonly inputs: readonly OptionalInput[];
}

/** All coverage cells of a peer, and the mapping from events to their counters. */
export class Catalogue {
  /** The peer's message kinds, or the single kind `message` if it declares none. */
  readonly kinds: readonly string[];
  readonly meanings: readonly (MessageMeaning | null)[];
  /** The term relations, or a single null if the peer's messages claim no terms. */
  readonly terms: readonly (TermRelation | null)[];
  /** The timer meanings that are counted separately. If empty, all timers share one event. */
  readonly timers: readonly TimerMeaning[];
  /** The optional inputs that the peer handles. */
  readonly inputs: readonly OptionalInput[];
  /** The peer's remaining events: {@link OTHER_EVENTS} and its optional inputs. */
  readonly others: readonly OtherEvent[];
  /** Indexed by counter. */
  readonly cells: readonly Cell[];
  private readonly declaresKinds: boolean;
  private readonly perRole: number;
  private readonly firstTimer: number;
  private readonly firstOther: number;

  constructor({ messageKinds, meanings, declaresKinds, makesClaims, inputs }: Vocabulary) {
    const kinds = declaresKinds ? messageKinds : ['message'];
    const isRaft = speaksRaft(meanings);
    this.inputs = inputs;
    this.kinds = kinds;
    this.meanings = meanings;
    this.declaresKinds = declaresKinds;
    this.terms = makesClaims ? TERM_RELATIONS : [null];
    this.perRole = this.terms.length * LOG_COUNT;
    // Lease timers are omitted: peers do not declare them, and most would never reach the cells.
    // A tick counts as the election or heartbeat timer that it stands for.
    this.timers = isRaft
      ? TIMER_MEANINGS.filter((each) => each !== 'lease' && each !== 'tick')
      : [];
    this.others = [...OTHER_EVENTS, ...inputs];
    this.firstTimer = kinds.length * ROLE_COUNT * this.perRole;
    this.firstOther = this.firstTimer + Math.max(1, this.timers.length) * ROLE_COUNT;
    const messages = kinds.flatMap((event, kind) =>
      ROLES.flatMap((role) =>
        this.terms.flatMap((term) => {
          const declared = isRaft ? classifyMessage(meanings[kind] ?? null, role, term) : UNKNOWN;
          return LOG_RELATIONS.map((log) => cell({ role, event, term, log }, declared));
        }),
      ),
    );
    const timers = isRaft
      ? this.timers.flatMap((meaning) =>
          ROLES.map((role) => local(role, `${meaning} timer`, classifyTimer(meaning, role))),
        )
      : ROLES.map((role) => local(role, 'timer', UNKNOWN));
    const others = this.others.flatMap((event) => {
      // Whether a send can fail depends on the transport.
      const isReachable = isRaft && event !== 'sendFailed';
      return ROLES.map((role) => local(role, event, isReachable ? REACHABLE : UNKNOWN));
    });
    this.cells = [...messages, ...timers, ...others];
  }

  /** Returns the counter for a message. All arguments are positions in the lists above. */
  ofMessage(kind: number, role: number, term: number, log: number): number {
    const row = this.declaresKinds ? kind : 0;
    return (row * ROLE_COUNT + role) * this.perRole + term * LOG_COUNT + log;
  }

  /** Returns the counter for a timer, or the spare counter if its meaning has no cell. */
  ofTimer(meaning: TimerMeaning | null, role: number): number {
    const { timers } = this;
    const place = timers.length === 0 ? 0 : meaning === null ? -1 : timers.indexOf(meaning);
    return place < 0 ? this.cells.length : this.firstTimer + place * ROLE_COUNT + role;
  }

  /** Returns the counter for the event at position `place` in {@link others}. */
  ofOther(place: number, role: number): number {
    return this.firstOther + place * ROLE_COUNT + role;
  }

  /** Returns the counter for an optional input. */
  ofInput(input: OptionalInput, role: number): number {
    return this.ofOther(OTHER_EVENTS.length + this.inputs.indexOf(input), role);
  }
}

function cell(what: Pick<Cell, 'role' | 'event' | 'term' | 'log'>, declared: Declared): Cell {
  const { role, event, term, log } = what;
  const name = [role, event, term, log].filter((word) => word !== null).join(' ');
  return { ...what, name, ...declared };
}

/** Creates a cell for an event that is not a message. */
function local(role: Role, event: string, declared: Declared): Cell {
  return cell({ role, event, term: null, log: null }, declared);
}

const known = new WeakMap<Vocabulary, Catalogue>();
/** By the text of a vocabulary. Each call of `run` wraps its peer anew. */
const byContent = new Map<string, Catalogue>();
const MAX_VOCABULARIES = 64;

/** Returns the catalogue for a peer, from a cache if possible. */
export function catalogueOf(peer: Vocabulary): Catalogue {
  return known.getOrInsertComputed(peer, () => {
    const { messageKinds, meanings, declaresKinds, makesClaims, inputs } = peer;
    const key = JSON.stringify([messageKinds, meanings, declaresKinds, makesClaims, inputs]);
    if (byContent.size === MAX_VOCABULARIES) byContent.clear();
    return byContent.getOrInsertComputed(key, () => new Catalogue(peer));
  });
}

/**
 * Whether the meanings of a peer's messages identify it as a Raft. Only then are cells declared
 * reachable or impossible.
 */
function speaksRaft(meanings: readonly (MessageMeaning | null)[]): boolean {
  return meanings.includes('vote request') && meanings.includes('append');
}

/** Messages that only the leader of their term sends. */
const LEADER_MESSAGES: readonly (MessageMeaning | null)[] = ['append', 'heartbeat', 'snapshot'];

/** Classifies a message cell. `term` is null if the peer's messages claim no terms. */
function classifyMessage(
  meaning: MessageMeaning | null,
  role: Role,
  term: TermRelation | null,
): Declared {
  // Nothing is declared about pre-votes or about messages without a meaning.
  if (meaning === null || meaning.startsWith('pre-vote')) return UNKNOWN;
  if (role === 'leader' && term === 'same' && LEADER_MESSAGES.includes(meaning)) {
    return impossible(
      'Election Safety: a leader receives no requests from another leader of its term',
    );
  }
  return REACHABLE;
}

function classifyTimer(meaning: TimerMeaning, role: Role): Declared {
  if (meaning === 'election') {
    return role === 'leader' ? impossible('a new leader cancels its election timer') : REACHABLE;
  }
  return role === 'leader'
    ? REACHABLE
    : impossible('a leader that steps down cancels its heartbeat and flush timers');
}

/** `unknown`: nothing is declared about this event of this peer. */
export type CellStatus = 'reachable' | 'impossible' | 'unknown';

export interface Declared {
  readonly status: CellStatus;
  /** Why the cell is impossible; otherwise empty. */
  readonly reason: string;
}

const REACHABLE: Declared = { status: 'reachable', reason: '' };
const UNKNOWN: Declared = { status: 'unknown', reason: '' };

function impossible(reason: string): Declared {
  return { status: 'impossible', reason };
}
