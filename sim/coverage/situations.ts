/**
 * Detects coverage points as a run reaches them. Each hook costs O(1), or O(servers) at an election
 * or a crash.
 */
import { NONE, type PeerId, type Snapshot } from '../../contract/peer.ts';
import type { Ledger } from '../check/ledger.ts';
import { hasVote, isQuorum } from '../check/quorum.ts';
import { sameEntry } from '../node/commands.ts';
import type { NodeFacts } from '../node/node.ts';
import type { Step } from '../node/step.ts';
import type { Arrivals } from './arrivals.ts';
import { countOther, CRASH } from './count.ts';
import { situation } from './situation-names.ts';
import type { Tally } from './tally.ts';

const LEADER_ELECTED = situation('leader-elected');
const FORMER_LEADER_ELECTED = situation('former-leader-elected');
const TWO_LEADERS = situation('two-leaders');
const LONGER_LOG_PASSED_OVER = situation('longer-log-passed-over');
const RESTARTED_VOTER = situation('restarted-voter');
const SPLIT_VOTE = situation('split-vote');
const THREE_WAY_SPLIT = situation('three-way-split');
const STALE_LEADER_DEPOSED = situation('stale-leader-deposed');
const TAIL_HOLDER_DEPOSED = situation('tail-holder-deposed');
const CANDIDATE_YIELDS = situation('candidate-yields');
const TAIL_INHERITED = situation('tail-inherited');
const FIGURE_8_WINDOW = situation('figure-8-window');
const UNSENT_REPLY_LOST = situation('unsent-reply-lost');
const UNWRITTEN_VOTE = situation('unwritten-vote');
const UNWRITTEN_ENTRIES = situation('unwritten-entries');
const MAJORITY_DOWN = situation('majority-down');
const LEADER_CRASHED = situation('leader-crashed');
const TAIL_LOST = situation('tail-lost');
const RESTART_FROM_SNAPSHOT = situation('restart-from-snapshot');
const RESTART_WITH_TAIL = situation('restart-with-tail');
const CHANGE_INHERITED = situation('change-inherited');
const JOINT_INHERITED = situation('joint-inherited');
const RESTART_INTO_CHANGE = situation('restart-into-change');
const LEADER_REMOVED = situation('leader-removed');

/** The part of the simulation that the detectors read. */
export interface CoverageContext {
  readonly tally: Tally;
  readonly arrivals: Arrivals;
  readonly ledger: Ledger;
  /** By peer id; slot 0 is a placeholder. */
  readonly nodes: readonly NodeFacts[];
}

/** Called after a step that changed a peer's role or term. */
export function roleChanged(world: CoverageContext, { node, before, after }: Step): void {
  const { tally, ledger } = world;
  if (after.role === 'leader' && before.role !== 'leader') {
    elected(world, node);
  } else if (before.role === 'leader' && after.term > before.term) {
    tally.reached(STALE_LEADER_DEPOSED);
    if (node.memory.lastIndex > ledger.committedIndex) tally.reached(TAIL_HOLDER_DEPOSED);
  } else if (
    before.role === 'candidate' &&
    after.role === 'follower' &&
    after.term === before.term
  ) {
    tally.reached(CANDIDATE_YIELDS);
  }
  if (before.role === 'leader' && after.term === before.term && !hasVote(node)) {
    tally.reached(LEADER_REMOVED);
  }
}

function elected({ tally, arrivals, ledger, nodes }: CoverageContext, node: NodeFacts): void {
  tally.reached(LEADER_ELECTED);
  const { term } = node.view;
  if (isChanging(node)) tally.reached(CHANGE_INHERITED);
  if (node.configuration.outgoing.length > 0) tally.reached(JOINT_INHERITED);
  let rivals = 0;
  let longer = 0;
  let restartedVoters = 0;
  for (let id = 1; id < nodes.length; id++) {
    if (id === node.id) continue;
    const { up, view, memory } = nodes[id]!;
    if (memory.lastIndex > node.memory.lastIndex) longer++;
    if (!up) continue;
    if (view.role === 'leader') rivals++;
    const votedForIt = view.term === term && view.votedFor === node.id;
    if (votedForIt && arrivals.hasRestarted(id)) restartedVoters++;
  }
  if (rivals > 0) tally.reached(TWO_LEADERS);
  if (longer > 0) tally.reached(LONGER_LOG_PASSED_OVER);
  if (restartedVoters > 0) tally.reached(RESTARTED_VOTER);
  if (arrivals.noteLeader(node.id)) tally.reached(FORMER_LEADER_ELECTED);
  tailAtElection(tally, node, ledger, nodes);
}

function tailAtElection(
  tally: Tally,
  node: NodeFacts,
  ledger: Ledger,
  nodes: readonly NodeFacts[],
): void {
  // A no-op that the leader appended in this very step is not inherited.
  const { memory, view } = node;
  let index = memory.lastIndex;
  while (index > memory.snapshotIndex && memory.entryAt(index)!.term === view.term) index--;
  const entry = memory.entryAt(index);
  if (entry === undefined || index <= ledger.committedIndex) return;
  tally.reached(TAIL_INHERITED);
  const holds = (id: PeerId): boolean => {
    const held = nodes[id]!.durable.log.entryAt(index);
    return held !== undefined && sameEntry(held, entry);
  };
  if (isQuorum(node.configuration, holds)) tally.reached(FIGURE_8_WINDOW);
}

/** Called when a candidate's election times out. */
export function electionSplit(
  tally: Tally,
  { view }: NodeFacts,
  nodes: readonly NodeFacts[],
): void {
  tally.reached(SPLIT_VOTE);
  let candidates = 0;
  for (let id = 1; id < nodes.length; id++) {
    const other = nodes[id]!;
    if (other.up && other.view.role === 'candidate' && other.view.term === view.term) candidates++;
  }
  if (candidates >= 3) tally.reached(THREE_WAY_SPLIT);
}

/** Called just before a node crashes. */
export function crashed(
  { tally, ledger, nodes }: Omit<CoverageContext, 'arrivals'>,
  node: NodeFacts & { readonly held: readonly unknown[] },
): void {
  countOther(tally, node, CRASH);
  const { view, memory, durable, configuration } = node;
  if (node.held.length > 0) tally.reached(UNSENT_REPLY_LOST);
  if (!durable.isOpaque && (view.term !== durable.term || view.votedFor !== durable.votedFor))
    tally.reached(UNWRITTEN_VOTE);
  const { lastIndex, lastTerm } = durable.log;
  if (!durable.isOpaque && (memory.lastIndex !== lastIndex || memory.lastTerm !== lastTerm))
    tally.reached(UNWRITTEN_ENTRIES);
  const runs = (id: PeerId): boolean => nodes[id]!.up;
  const isLeft = isQuorum(configuration, (id) => id !== node.id && runs(id));
  if (!isLeft && isQuorum(configuration, runs)) tally.reached(MAJORITY_DOWN);
  if (view.role !== 'leader') return;
  tally.reached(LEADER_CRASHED);
  if (memory.lastIndex > ledger.committedIndex) tally.reached(TAIL_LOST);
}

/** Called after a node has restarted from its disk. */
export function restarted(
  { tally, arrivals }: Pick<CoverageContext, 'tally' | 'arrivals'>,
  node: NodeFacts,
): void {
  const { term, votedFor, log } = node.durable;
  arrivals.noteRestart(node.id, votedFor === NONE ? 0 : term);
  if (log.snapshotIndex > 0) tally.reached(RESTART_FROM_SNAPSHOT);
  if (log.entries.length > 0) tally.reached(RESTART_WITH_TAIL);
  if (isChanging(node)) tally.reached(RESTART_INTO_CHANGE);
}

/** Whether the newest configuration in its log is not known to be committed. */
function isChanging({ memory, view }: NodeFacts): boolean {
  return memory.changedAt(memory.lastIndex) > view.commitIndex;
}

const VOTE_REFUSED_LOG = situation('vote-refused-log');
const VOTE_REFUSED_GIVEN = situation('vote-refused-given');
const VOTE_ASKED_AFTER_RESTART = situation('vote-asked-after-restart');
const VOTE_ARRIVED_TWICE = situation('vote-arrived-twice');
const LATE_APPEND = situation('late-append');
const APPEND_BACKED_OFF = situation('append-backed-off');
const OLD_ACKNOWLEDGEMENT = situation('old-acknowledgement');
const SNAPSHOT_UNNEEDED = situation('snapshot-unneeded');
const SNAPSHOT_KEEPS_SUFFIX = situation('snapshot-keeps-suffix');
const SNAPSHOT_DROPS_CONFLICT = situation('snapshot-drops-conflict');
const CHANGE_TAKEN_BACK = situation('change-taken-back');
const SUFFIX_TRUNCATED = situation('suffix-truncated');
const OWN_TAIL_TRUNCATED = situation('own-tail-truncated');
const OLDER_TERM_COMMITTED = situation('older-term-committed');
const COMMIT_BEFORE_OWN_DISK = situation('commit-before-own-disk');

/** Called after a peer has handled a message. */
export function messageHandled(
  world: CoverageContext,
  { node, envelope, before, after }: Step,
): void {
  const { tally, arrivals } = world;
  if (tally.catalogue === null || envelope === null) return;
  const { from, kind, match } = envelope;
  const { latest, latestTerm } = arrivals;
  switch (tally.catalogue.meanings[kind]) {
    case 'vote request':
      if (latestTerm === after.term) voteAsked(world, node, from);
      return;
    case 'vote reply':
      if (latest !== 'second copy' || before.role !== 'candidate') return;
      if (latestTerm === before.term) tally.reached(VOTE_ARRIVED_TWICE);
      return;
    case 'append':
      if (latest === 'overtaken' && latestTerm === before.term) tally.reached(LATE_APPEND);
      return;
    case 'append reply': {
      const known = before.progress?.[from];
      if (known == null || after.progress === null) return;
      const now = after.progress[from];
      if (now != null && now.nextIndex < known.nextIndex) tally.reached(APPEND_BACKED_OFF);
      if (latest === 'in order' || latestTerm !== before.term) return;
      if (match > 0 && match < known.matchIndex) tally.reached(OLD_ACKNOWLEDGEMENT);
      return;
    }
    case 'snapshot':
      // Installing a snapshot would have raised the commit index.
      if (latestTerm === after.term && before.commitIndex === after.commitIndex)
        tally.reached(SNAPSHOT_UNNEEDED);
      return;
    default:
  }
}

/** Classifies a server's answer to a vote request from `candidate` in its current term. */
function voteAsked({ tally, arrivals }: CoverageContext, node: NodeFacts, candidate: PeerId): void {
  const { term, votedFor } = node.view;
  if (arrivals.hasFoundVote(node.id, term)) tally.reached(VOTE_ASKED_AFTER_RESTART);
  if (votedFor === NONE) tally.reached(VOTE_REFUSED_LOG);
  else if (votedFor !== candidate) tally.reached(VOTE_REFUSED_GIVEN);
}

/** Called after a step that raised a peer's commit index, once the node has been updated. */
export function committed(tally: Tally, { node, before, after }: Step): void {
  if (after.role !== 'leader' || node.durable.isOpaque) return;
  const { commitIndex, term } = after;
  if (node.memory.termAt(before.commitIndex + 1) < term) tally.reached(OLDER_TERM_COMMITTED);
  if (node.durable.log.termAt(commitIndex) !== node.memory.termAt(commitIndex))
    tally.reached(COMMIT_BEFORE_OWN_DISK);
}

/** Called before a peer truncates its log after index `after`. */
export function cut({ tally, ledger }: CoverageContext, node: NodeFacts, after: number): void {
  if (node.memory.changedAt(node.memory.lastIndex) > after) tally.reached(CHANGE_TAKEN_BACK);
  tally.reached(SUFFIX_TRUNCATED);
  if (ledger.leaders.get(node.memory.lastTerm) === node.id) tally.reached(OWN_TAIL_TRUNCATED);
}

/** Called before a peer stores a snapshot. Only one received from a leader is counted. */
export function snapshotStored(
  tally: Tally,
  { memory, handedIndex }: NodeFacts & { readonly handedIndex: number },
  { index, term }: Snapshot,
): void {
  if (index <= handedIndex) return;
  const own = memory.termAt(index);
  if (own === term && memory.lastIndex > index) tally.reached(SNAPSHOT_KEEPS_SUFFIX);
  else if (own >= 0 && own !== term) tally.reached(SNAPSHOT_DROPS_CONFLICT);
}
