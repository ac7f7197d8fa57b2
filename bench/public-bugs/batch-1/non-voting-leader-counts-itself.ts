/**
 * RedisLabs/raft#13: a leader starts the count of an entry's copies at one, for its own. It does so
 * even after it has appended a configuration in which it has no vote, and then commits entries that
 * one voter too few holds.
 *
 * Faulty step: a leader without a vote commits an entry that needs its own copy for a majority.
 */
import { isVoter } from '../../../raft/log/configuration.ts';
import { majorityOf, modernRaft, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { faultyPeer, modelPeer, stepWith, type Input } from '../../../test/peers/bug-model.ts';

const NAME = 'non-voting-leader-counts-itself';

/** Counts the leader's copy towards a majority of the voters, to which it does not belong. */
const countingItself = stepWith({
  groupsToCommit: ({ voters }, leader) => [[...voters, leader]],
  quorumMatchIndex: (ascending) => ascending.at(-majorityOf(ascending.length - 1))!,
});

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (state.role !== 'leader' || isVoter(state.configuration, config.id)) return false;
  return (
    countingItself(config, state, input).state.commitIndex >
    modernRaft.step(config, state, input).state.commitIndex
  );
}

export default faultyPeer(NAME, isFaultyStep, countingItself);
export const control = modelPeer(NAME);
