/** Planted bugs in voting: who gets a vote, which votes count, and for how long (Raft §5.2). */
import { createRaftPeer } from '../../raft/index.ts';
import { LATE_FIGURE_8 } from '../recipes/recipes.ts';
import type { PlantedBug } from './planting.ts';

// --- double-vote ---

/**
 * A server votes for every candidate that asks, even if it has already voted in the term. This is
 * common in first attempts at the MIT 6.824 labs. Two candidates in one term are enough to violate
 * Election Safety; Vote Once detects it first.
 */
export const doubleVote = createRaftPeer({ mayVoteFor: () => true });

// --- votes-counted-not-collected ---

/**
 * A candidate counts votes without recording who cast them: it sets one bit per vote instead of one
 * per voter. When messages are duplicated or resent, a minority can elect a leader. This violates
 * Election Safety, and more often Leader Completeness, because a minority may lack committed
 * entries. The DEMi fuzzer found the original bug.
 */
export const votesCountedNotCollected = createRaftPeer({ addVote: (votes) => (votes << 1) | 1 });

// --- vote-of-any-term ---

/**
 * The voter is still free to vote for another candidate in the term in which its old vote is
 * counted. This violates Election Safety or Leader Completeness.
 */
export const voteOfAnyTerm = createRaftPeer({ isVoteCurrent: () => true });

// --- vote-cleared-by-append ---

/**
 * A server that hears from a leader forgets its vote (Redpanda erased `voted_for` with every
 * batch). A late request from another candidate in the same term then gets a second vote. This
 * violates Election Safety; Vote Once, or Restart Truth after a crash, detects it first.
 */
export const voteClearedByAppend = createRaftPeer({ forgetsVote: () => true });

// --- vote-kept-in-new-term ---

/**
 * A server must adopt the new term, reset `votedFor`, and only then process the request. Otherwise
 * voters stay bound to an earlier candidate, eventually each to itself, and no leader is elected.
 */
export const voteKeptInNewTerm = createRaftPeer({ forgetsVote: () => false });

// --- Catalogue ---

export const VOTE_BUGS: readonly PlantedBug[] = [
  {
    name: 'double-vote',
    description: 'a server grants every vote request',
    source: 'camunda/camunda#5356, djjonno/kerala#18',
    rule: 'A server votes for at most one candidate in a term, first come, first served (Raft §5.2).',
    peer: doubleVote,
    breaks: 'Vote Once',
    seeds: 4,
  },
  {
    name: 'votes-counted-not-collected',
    description: 'a duplicated vote counts twice',
    source: 'ktoso/akka-raft#45',
    rule: 'A candidate wins with votes from a majority of the *servers*: several copies of one vote are one vote (Raft §5.2; networks may duplicate messages, §5.1).',
    peer: votesCountedNotCollected,
    breaks: 'Elected By Majority',
    seeds: 5,
    recipe: LATE_FIGURE_8,
  },
  {
    name: 'vote-of-any-term',
    description: 'a vote from an earlier term is counted',
    source: 'xnnyygn/xraft#33, ktoso/akka-raft#46',
    rule: 'A candidate needs a majority of votes in *the same term*; replies to older requests do not count (Raft §5.2).',
    peer: voteOfAnyTerm,
    breaks: 'Elected By Majority',
    seeds: 10,
    recipe: LATE_FIGURE_8,
  },
  {
    name: 'vote-cleared-by-append',
    description: 'AppendEntries clears the vote within a term',
    source: 'redpanda-data/redpanda#19, ktoso/akka-raft#56',
    rule: 'The vote is kept for the whole of its term: it is forgotten only when the term advances (Raft figure 2, votedFor; §5.2).',
    peer: voteClearedByAppend,
    breaks: 'Restart Truth',
    seeds: 10,
  },
  {
    name: 'vote-kept-in-new-term',
    description: 'the vote is not cleared in a new term',
    source: "Students' Guide to Raft",
    rule: 'votedFor belongs to currentTerm: a server that enters a new term has not voted in it yet (Raft figure 2; §5.1).',
    peer: voteKeptInNewTerm,
    breaks: 'Liveness After Heal',
    seeds: 5,
  },
];
