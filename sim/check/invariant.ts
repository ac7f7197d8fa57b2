/**
 * An invariant is a named property with hooks. Each hook looks at one thing that just happened and returns null (the
 * property holds) or a finding (how it broke). Hooks only read the ledger and the nodes. The checker calls them *before* it
 * records the same fact in the ledger, so a hook compares the new fact with everything known before it.
 */
import type { LogEntry, PeerId, PeerView, Snapshot } from '../../contract/peer.ts';
import type { Envelope } from '../node/envelope.ts';
import type { Breaches, Finding, FindingOf } from './finding.ts';
import type { History } from './history.ts';
import type { Ledger } from './ledger.ts';
import type { NodeFacts } from '../node/node-facts.ts';
import type { Read } from '../node/requests.ts';
import type { Handed } from '../node/service.ts';
import type { Property } from './violation.ts';
import { argumentsOf } from '../../lib/arguments.ts';

export interface InvariantContext {
  readonly ledger: Ledger;
  /** By peer id; slot 0 is a placeholder that is never read. */
  readonly nodes: readonly NodeFacts[];
  /** Number of servers. */
  readonly size: number;
}

/** An invariant's hooks, all optional. A hook returns null if the property holds. */
export interface Hooks<F extends Finding> {
  /** After a step that changed anything observers may read, except the vote. `before` belongs to the same incarnation. */
  readonly onStep?: (
    world: InvariantContext,
    node: NodeFacts,
    before: PeerView,
    after: PeerView,
  ) => F | null;
  /** A peer became leader of `node.view.term`. */
  readonly onElected?: (world: InvariantContext, node: NodeFacts) => F | null;
  /**
   * A peer writes entries after `after`, an index within its log. `node.memory` is the log before this write, `before` the
   * view before the step, `node.view` the view at its end.
   */
  readonly onAppend?: (
    world: InvariantContext,
    node: NodeFacts,
    after: number,
    entries: readonly LogEntry[],
    before: PeerView,
  ) => F | null;
  /** A peer that led the same term before and after this step wrote behind `after` when its log reached `lastIndex`. */
  readonly onLeaderWrite?: (
    world: InvariantContext,
    node: NodeFacts,
    after: number,
    lastIndex: number,
  ) => F | null;
  /** A peer's commit index passed `index`, where it holds `entry`. */
  readonly onCommit?: (
    world: InvariantContext,
    node: NodeFacts,
    index: number,
    entry: LogEntry,
  ) => F | null;
  /** `node` is the first to commit `index` (only the last index of an advance is reported), and holds an entry there. */
  readonly onFirstCommit?: (world: InvariantContext, node: NodeFacts, index: number) => F | null;
  /**
   * A peer hands `work` to its service, which has received everything up to `handedIndex` (as entries or a snapshot).
   * `node.view` is the view at the end of the step.
   */
  readonly onHandOver?: (
    world: InvariantContext,
    node: NodeFacts,
    work: Handed,
    handedIndex: number,
  ) => F | null;
  /** A replica applied `index`; `stateDigest` digests its service state afterwards. */
  readonly onApply?: (
    world: InvariantContext,
    node: NodeFacts,
    index: number,
    entry: LogEntry,
    stateDigest: number,
  ) => F | null;
  /** A message leaves that reveals its sender's vote in `term`. */
  readonly onVote?: (
    world: InvariantContext,
    node: NodeFacts,
    term: number,
    vote: PeerId,
    envelope?: Envelope,
  ) => F | null;
  /**
   * A message leaves, during a step or on its own, with a new claim about its sender: a vote, another term, a higher match.
   * All writes that it waited for are durable. `match` is the claimed match, or 0 if the claim no longer binds because the
   * server has moved on to a newer term.
   */
  readonly onSend?: (
    world: InvariantContext,
    node: NodeFacts,
    envelope: Envelope,
    match: number,
  ) => F | null;
  /**
   * A leader changed its belief about how much `follower` (or itself) holds durably. `matchBefore` is 0 for the first such
   * belief of a leadership.
   */
  readonly onMatch?: (
    world: InvariantContext,
    node: NodeFacts,
    follower: PeerId,
    matchBefore: number,
    matchAfter: number,
  ) => F | null;
  /**
   * A peer stores a snapshot, its own or a leader's, or hands one to its service. `before` is the view before the step.
   * `stateDigest` is the digest of the service state in the snapshot, undefined if opaque. `isStored` is false for one that is only handed over.
   */
  readonly onSnapshot?: (
    world: InvariantContext,
    node: NodeFacts,
    snapshot: Snapshot,
    stateDigest: number | undefined,
    before: PeerView,
    isStored?: boolean,
  ) => F | null;
  /** A client reads the state that `node` has reached by applying `index`. */
  readonly onRead?: (
    world: InvariantContext,
    node: NodeFacts,
    read: Read,
    index: number,
  ) => F | null;
  /** `node` has told a client what its command came to, or what it reads; `history` includes the answer. */
  readonly onAnswer?: (world: InvariantContext, node: NodeFacts, history: History) => F | null;
  /** A new incarnation has loaded its disk; `view` is its first view. */
  readonly onRestart?: (world: InvariantContext, node: NodeFacts, view: PeerView) => F | null;
}

export interface Invariant extends Property, Hooks<Finding> {
  readonly kind: 'end-to-end' | 'local';
}

/**
 * Declares an invariant, whose hooks may return any finding that its breaches describe. Pass it in `invariants`, and its
 * violations are counted, shrunk and reported like any other.
 *
 * @example
 * const noLearnerLeads = invariant({
 *   name: 'No Learner Leads',
 *   kind: 'end-to-end',
 *   statement: 'Only the first three servers become leader.',
 *   source: 'our deployment',
 *   breaches: {
 *     'learner-leads': breach<{ server: PeerId; term: number }>({
 *       words: ({ server, term }) => `n${server} is a learner and leads term ${term}.`,
 *       refersTo: ({ server, term }) => [{ kind: 'first-of-term', server, term }],
 *     }),
 *   },
 *   compares: 'own',
 *   onElected: (_world, { id, view }) =>
 *     id <= 3 ? null : { code: 'learner-leads', facts: { server: id, term: view.term } },
 * });
 */
export function invariant<B extends Breaches>(
  given: Omit<Invariant, 'breaches' | keyof Hooks<Finding>> & {
    readonly breaches: B;
  } & Hooks<FindingOf<B>>,
): Invariant {
  checkInvariant(given, 'invariant');
  return given;
}

const HOOK_NAMES: Readonly<Record<keyof Hooks<Finding>, true>> = {
  onStep: true,
  onElected: true,
  onAppend: true,
  onLeaderWrite: true,
  onCommit: true,
  onFirstCommit: true,
  onHandOver: true,
  onApply: true,
  onVote: true,
  onSend: true,
  onMatch: true,
  onSnapshot: true,
  onRead: true,
  onAnswer: true,
  onRestart: true,
};

/** Throws RaftSimError E_USAGE unless `given` is an invariant. A misspelt hook would never run. */
export function checkInvariant(given: object, source: string): void {
  const check = argumentsOf(source).object('invariant', given);
  const { name, kind } = given as Invariant;
  check.text('name', name);
  check.that('kind', kind, kind === 'end-to-end' || kind === 'local', "'end-to-end' or 'local'");
  const hooks = Object.keys(HOOK_NAMES);
  for (const [key, value] of Object.entries(given)) {
    if (value === undefined) continue;
    if (hooks.includes(key)) check.function(key, value);
    else if (/^on[A-Z]/.test(key) && !hooks.some((hook) => hook in given)) {
      check.that(key, value, false, `a hook with one of these names: ${hooks.join(', ')}`);
    }
  }
}
