/** Planted bugs in proposals and in the commit rule (Raft §5.3, §5.4.2). */
import { createRaftPeer, raft } from '../../raft/index.ts';
import { FIGURE_8 } from '../recipes/recipes.ts';
import type { PlantedBug, RaftPeer } from './planting.ts';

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

// --- Catalogue ---

export const COMMITMENT_BUGS: readonly PlantedBug[] = [
  {
    name: 'commit-by-counting',
    description: 'old-term entries are committed by replica count',
    source: 'logcabin/logcabin#44, bakwc/PySyncObj#169, canonical/raft commit 524f735',
    rule: "Only entries of the leader's own term are committed by counting replicas; older ones are committed indirectly, with one that follows them (Raft §5.4.2).",
    peer: commitByCounting,
    breaks: 'Commit Own Term',
    seeds: 3,
    recipe: FIGURE_8,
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
    name: 'scan-stops-at-old-entry',
    description: 'the commit scan stops at an old-term entry',
    source: 'zhebrak/raftos#30',
    rule: 'The leader looks for *an* N above its commit index that a majority holds and that is of its own term; entries of older terms below it are committed with it (Raft figure 2, rules for leaders; §5.4.2).',
    peer: scanStopsAtOldEntry,
    breaks: 'Commit Progress',
    seeds: 5,
  },
];
