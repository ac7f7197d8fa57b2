/**
 * Planted bug: pre-votes are answered, but nobody learns a newer term from them or from their refusals.
 *
 * Seen in the wild: databendlabs/openraft#1796. Those with the newest log are refused for their term, and those with the newest
 * term for their log.
 */
import { modernRaft } from '../../../raft/index.ts';

export const preVoteSpreadsNoTerm: typeof modernRaft = {
  ...modernRaft,
  step(config, state, input) {
    if (input.type !== 'message') return modernRaft.step(config, state, input);
    const { message } = input;
    const isPreVote = message.type === 'PreVote' || message.type === 'PreVoteReply';
    const isOldRequest = message.type === 'PreVote' && message.term < state.term;
    if (!isPreVote || isOldRequest) return modernRaft.step(config, state, input);
    return modernRaft.step(config, state, { ...input, message: { ...message, term: state.term } });
  },
};
