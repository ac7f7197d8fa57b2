/** Each of these peers violates one of the checks that 0.10.0 has added. */
import { raft, scenarios } from 'raft-sim';

export const leader = {
  ...raft,
  view(state) {
    const view = raft.view(state);
    return view.role === 'follower' && view.leader !== 0 ? { ...view, leader: (view.leader % 3) + 1 } : view;
  },
};

export const stale = {
  ...raft,
  step(config, state, input) {
    const { term } = raft.view(state);
    const isStale = input.type === 'message' && input.message.entries && input.message.term < term;
    return raft.step(config, state, isStale ? { ...input, message: { ...input.message, term } } : input);
  },
};

export const timer = {
  ...raft,
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    const isCandidate = raft.view(state).role === 'candidate';
    return { state, effects: effects.filter(({ type }) => !isCandidate || type !== 'setTimer') };
  },
};

export const learner = { ...scenarios.find(({ name }) => name === 'bug-learner-campaigns').peer };
