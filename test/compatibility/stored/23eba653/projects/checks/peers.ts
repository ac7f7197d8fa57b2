import { raft } from 'raft-sim';

/** Accepts each proposal with a wrong term, which 0.12.0 is the first release to notice. */
export const accepted = {
  ...raft,
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    return {
      state,
      effects: effects.map((each) => (each.type === 'proposalAccepted' ? { ...each, term: each.term + 1 } : each)),
    };
  },
};
