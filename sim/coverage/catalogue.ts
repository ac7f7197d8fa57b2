/**
 * The catalogue of what can happen to a peer: its role, the event, and for messages how the term and the sender's log
 * compare with its own. Declared in full, so that a campaign can say what it has *not* seen. Each combination is a cell
 * with one counter.
 */
import {
  ROLES,
  TIMER_MEANINGS,
  type MessageMeaning,
  type OptionalInput,
  type Role,
  type TimerMeaning,
} from '../../contract/index.ts';
import {
  declaredOfMessage,
  declaredOfTimer,
  REACHABLE,
  speaksRaft,
  UNKNOWN,
  type Declared,
} from './declared-cells.ts';

/** The term of a message, beside that of its receiver. */
export const TERM_RELATIONS = ['older', 'same', 'newer'] as const;
export type TermRelation = (typeof TERM_RELATIONS)[number];

/** The log of the sender, beside that of the receiver, when the message arrives. */
export const LOG_RELATIONS = ['behind', 'equal', 'ahead', 'conflict'] as const;
export type LogRelation = (typeof LOG_RELATIONS)[number];

/** What is not a message, timers apart. */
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
  /** `follower AppendEntries same behind`, `leader crash`. */
  readonly name: string;
  /** The role of the receiver before the event; of the incarnation that ended, for a restart. */
  readonly role: Role;
  /** A kind of message, `NAME timer`, or one of {@link OTHER_EVENTS}. */
  readonly event: string;
  /** null where no message is involved, and of a peer whose messages claim no terms. */
  readonly term: TermRelation | null;
  /** null where no message is involved. */
  readonly log: LogRelation | null;
}

const ROLE_COUNT = ROLES.length;
const LOG_COUNT = LOG_RELATIONS.length;

/** What a catalogue needs to know of a peer; see `CompletePeer`. */
export interface Vocabulary {
  readonly messageKinds: readonly string[];
  readonly meanings: readonly (MessageMeaning | null)[];
  readonly declaresKinds: boolean;
  readonly makesClaims: boolean;
  readonly inputs: readonly OptionalInput[];
}

export class Catalogue {
  /** The peer's kinds of message; a message is known by its number among them. One for all if it declares none. */
  readonly kinds: readonly string[];
  readonly meanings: readonly (MessageMeaning | null)[];
  /** How terms are compared; a single null if the peer's messages claim none. */
  readonly terms: readonly (TermRelation | null)[];
  /** What the timers that are told apart are for; empty: all timers are one event. */
  readonly timers: readonly TimerMeaning[];
  /** The optional inputs that the peer handles. */
  readonly inputs: readonly OptionalInput[];
  /** What else can happen to the peer: {@link OTHER_EVENTS}, and those inputs. */
  readonly others: readonly OtherEvent[];
  /** By counter. */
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
    // Whether a peer has leases shows only when it sets one: most would miss them for ever.
    this.timers = isRaft ? TIMER_MEANINGS.filter((meaning) => meaning !== 'lease') : [];
    this.others = [...OTHER_EVENTS, ...inputs];
    this.firstTimer = kinds.length * ROLE_COUNT * this.perRole;
    this.firstOther = this.firstTimer + Math.max(1, this.timers.length) * ROLE_COUNT;
    const messages = kinds.flatMap((event, kind) =>
      ROLES.flatMap((role) =>
        this.terms.flatMap((term) => {
          const declared = isRaft ? declaredOfMessage(meanings[kind] ?? null, role, term) : UNKNOWN;
          return LOG_RELATIONS.map((log) => cell({ role, event, term, log }, declared));
        }),
      ),
    );
    const timers = isRaft
      ? this.timers.flatMap((meaning) =>
          ROLES.map((role) => local(role, `${meaning} timer`, declaredOfTimer(meaning, role))),
        )
      : ROLES.map((role) => local(role, 'timer', UNKNOWN));
    const others = this.others.flatMap((event) => {
      // That depends on the network.
      const isReachable = isRaft && event !== 'sendFailed';
      return ROLES.map((role) => local(role, event, isReachable ? REACHABLE : UNKNOWN));
    });
    this.cells = [...messages, ...timers, ...others];
  }

  /** The counter of a message's arrival; all arguments are places in the lists above. */
  ofMessage(kind: number, role: number, term: number, log: number): number {
    const row = this.declaresKinds ? kind : 0;
    return (row * ROLE_COUNT + role) * this.perRole + term * LOG_COUNT + log;
  }

  /** The counter of a timer that is for this; of none if that is not known. */
  ofTimer(meaning: TimerMeaning | null, role: number): number {
    const { timers } = this;
    const place = timers.length === 0 ? 0 : meaning === null ? -1 : timers.indexOf(meaning);
    return place < 0 ? this.cells.length : this.firstTimer + place * ROLE_COUNT + role;
  }

  /** The counter of one of the {@link others}, by its place. */
  ofOther(place: number, role: number): number {
    return this.firstOther + place * ROLE_COUNT + role;
  }

  /** The counter of an optional input. */
  ofInput(input: OptionalInput, role: number): number {
    return this.ofOther(OTHER_EVENTS.length + this.inputs.indexOf(input), role);
  }
}

function cell(what: Pick<Cell, 'role' | 'event' | 'term' | 'log'>, declared: Declared): Cell {
  const { role, event, term, log } = what;
  const name = [role, event, term, log].filter((word) => word !== null).join(' ');
  return { ...what, name, ...declared };
}

/** A cell in which no message is involved. */
function local(role: Role, event: string, declared: Declared): Cell {
  return cell({ role, event, term: null, log: null }, declared);
}

const known = new WeakMap<readonly string[], Catalogue>();

/** The catalogue for a peer. */
export function catalogueOf(peer: Vocabulary): Catalogue {
  // Decorators of a peer share its list.
  let catalogue = known.get(peer.messageKinds);
  if (catalogue === undefined || catalogue.inputs !== peer.inputs) {
    catalogue = new Catalogue(peer);
    known.set(peer.messageKinds, catalogue);
  }
  return catalogue;
}
