import { raft } from 'raft-sim';

/** This peer obeys the requests of deposed leaders. */
export default {
  ...raft,
  step(config, state, input) {
    const { term } = raft.view(state);
    const isStale = input.type === 'message' && input.message.entries && input.message.term < term;
    return raft.step(config, state, isStale ? { ...input, message: { ...input.message, term } } : input);
  },
};
