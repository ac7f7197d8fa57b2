import { raft } from 'raft-sim';

/** Never stores its vote. */
const forgetful: typeof raft = {
  ...raft,
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    return {
      state,
      effects: effects.map((each) =>
        each.type === 'saveHardState' ? { ...each, votedFor: 0 } : each,
      ),
    };
  },
};

export default forgetful;
