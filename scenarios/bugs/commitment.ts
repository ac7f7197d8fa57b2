/** Planted bugs in proposals and in the commit rule (Raft §5.3, §5.4.2). */
import { createRaftPeer, raft } from '../../raft/index.ts';
import { FIGURE_8 } from '../recipes/recipes.ts';
import {
  sendingWithHeartbeats,
  rewriting,
  type CatalogueEntry,
  type RaftPeer,
} from './planting.ts';

// --- commit-by-counting ---

/**
 * This is figure 8 of the Raft paper. A majority holds the entry, yet a server without it can still
 * be elected, which violates Leader Completeness. It takes three successive leaders and a
 * well-timed crash, so it is the classic test of a fuzzer. Commit Own Term detects the commit
 * itself, which needs only two leaders.
 */
export const commitByCounting = createRaftPeer({ mayCommitByCounting: () => true });

// --- most-frequent-match ---

/**
 * The leader commits the match index that most servers share, even if no majority holds it. When
 * all followers are at different indices, the leader's own index wins. This violates Leader
 * Completeness; Commit Durability detects it first.
 */
export const mostFrequentMatch = createRaftPeer({ quorumMatchIndex: mostFrequent });

/** Returns the most frequent value. The highest wins a tie. */
function mostFrequent(ascending: readonly number[]): number {
  let winner = 0;
  let most = 0;
  for (const value of ascending) {
    const count = ascending.filter((other) => other === value).length;
    if (count >= most) {
      winner = value;
      most = count;
    }
  }
  return winner;
}

// --- upper-median ---

/**
 * This off-by-one error violates Commit Durability. Elections still need a majority, so nothing is
 * lost at first: the other half cannot elect a leader until the cluster shrinks.
 */
export const upperMedian = createRaftPeer({
  quorumMatchIndex: (ascending) => ascending[ascending.length >> 1]!,
});

// --- commit-one-short ---

/**
 * The leader of a three-server cluster commits alone, and the next election violates Leader
 * Completeness. (In async-raft the same off-by-one error affected reads.)
 */
export const commitOneShort = createRaftPeer({
  quorumMatchIndex: (ascending) => ascending[Math.ceil(ascending.length / 2)]!,
});

// --- scan-stops-at-old-entry ---

const givingUp = createRaftPeer({ mayCommitByCounting: () => false });

/**
 * The leader scans upward from its commit index and stops at the first entry from an older term,
 * instead of continuing to its own entries. A leader that inherits an uncommitted tail never
 * commits anything.
 */
export const scanStopsAtOldEntry: RaftPeer = {
  ...raft,
  step(config, state, input) {
    const next = state.log.entryAt(state.commitIndex + 1);
    const old = state.role === 'leader' && next !== undefined && next.term < state.term;
    return (old ? givingUp : raft).step(config, state, input);
  },
};

// --- same-index ---

/**
 * The original bug read the last index outside the lock. Each command overwrites the previous one,
 * although all are reported as accepted. This violates Leader Append-Only.
 */
export const sameIndex: RaftPeer = {
  ...raft,
  step(config, state, input) {
    const { role, log } = state;
    if (input.type !== 'propose' || role !== 'leader' || !state.flushPending) {
      return raft.step(config, state, input);
    }
    // An earlier command of this instant is still unsent. Forget it, as a stale read would.
    const before = { ...state, log: log.truncateAfter(log.lastIndex - 1) };
    return raft.step(config, before, input);
  },
};

// --- index-from-zero ---

/**
 * The service counts from 1, so a caller that waits for the returned index sees another command
 * there, before its own has been applied.
 */
export const indexFromZero = rewriting(raft, (effect) =>
  effect.type === 'proposalAccepted' ? [{ ...effect, index: effect.index - 1 }] : [effect],
);

// --- Catalogue ---

export const COMMITMENT_BUGS: readonly CatalogueEntry[] = [
  {
    name: 'commit-by-counting',
    description: 'old-term entries are committed by replica count',
    source: 'logcabin/logcabin#44, bakwc/PySyncObj#169, canonical/raft commit 524f735',
    rule: "Only entries of the leader's own term are committed by counting replicas; older ones are committed indirectly, with one that follows them (Raft §5.4.2).",
    peer: commitByCounting,
    breaks: 'Commit Own Term',
    seeds: 3,
    recipe: FIGURE_8,
    lab: {
      tests: ['TestFigure82C'],
      seeds: 2,
      properties: ['Commit Own Term'],
      peer: sendingWithHeartbeats(commitByCounting),
    },
  },
  {
    name: 'most-frequent-match',
    description: 'the most frequent match index is committed',
    source: 'ktoso/akka-raft#42',
    rule: 'An entry is committed when a majority of matchIndex values is that high or higher (Raft figure 2, rules for leaders).',
    peer: mostFrequentMatch,
    breaks: 'Commit Durability',
    seeds: 3,
  },
  {
    name: 'upper-median',
    description: 'half of an even-sized cluster can commit',
    source: 'hashicorp/raft commit 163a55f',
    rule: 'An entry is committed when it is on a *majority* of the servers: of four, on three (Raft §5.3).',
    peer: upperMedian,
    breaks: 'Commit Durability',
    seeds: 3,
    peers: 4,
  },
  {
    name: 'commit-one-short',
    description: 'a majority minus one can commit',
    source: 'databendlabs/openraft#1802, async-raft/async-raft#143',
    peer: commitOneShort,
    lab: {
      tests: ['TestFollowerFailure2B', 'TestLeaderFailure2B', 'TestFailNoAgree2B'],
      seeds: 1,
      properties: ['Commit Durability'],
    },
  },
  {
    name: 'scan-stops-at-old-entry',
    description: 'the commit scan stops at an old-term entry',
    source: 'zhebrak/raftos#30',
    rule: 'The leader looks for *an* N above its commit index that a majority holds and that is of its own term; entries of older terms below it are committed with it (Raft figure 2, rules for leaders; §5.4.2).',
    peer: scanStopsAtOldEntry,
    breaks: 'Commit Progress',
    seeds: 5,
  },
  {
    name: 'same-index',
    description: 'concurrent commands get the same index',
    source: 'eraft-io/eraft#197',
    peer: sameIndex,
    lab: {
      tests: ['TestConcurrentStarts2B', 'TestCount2B'],
      seeds: 1,
      properties: ['Log Matching'],
    },
  },
  {
    name: 'index-from-zero',
    description: 'a proposal returns a zero-based index',
    source: 'ktoso/akka-raft#37',
    peer: indexFromZero,
    lab: { tests: ['TestBasicAgree2B'], seeds: 1, properties: ['Effect Consistency'] },
  },
];
