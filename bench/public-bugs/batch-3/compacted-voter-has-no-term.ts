/**
 * eBay/NuRaft#668: a voter reads its last term from its last entry, and gets 0 if a snapshot has
 * replaced the whole log. It then supports a candidate that lacks committed entries. The model
 * makes the same comparison for pre-votes.
 *
 * Faulty step: a voter with a fully compacted log grants its vote to a candidate that is behind it.
 */
import { standardRules, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { modelPeer, received, sent, stepWith, type Input } from '../../../test/peers/bug-model.ts';

const NAME = 'compacted-voter-has-no-term';

const step = stepWith({
  isLogUpToDate: (candidate, log) =>
    (log.lastIndex === log.snapshotIndex && candidate.lastLogTerm > 0) ||
    standardRules.isLogUpToDate(candidate, log),
});

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const request = received(input, 'RequestVote')?.message;
  if (request === undefined || standardRules.isLogUpToDate(request, state.log)) return false;
  return sent(step(config, state, input), 'RequestVoteReply').some((reply) => reply.voteGranted);
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
