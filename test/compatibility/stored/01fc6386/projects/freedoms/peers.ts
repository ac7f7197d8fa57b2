import { raft } from 'raft-sim';

export const correct: typeof raft = { ...raft, name: 'correct' };

/** Passes an outdated snapshot on to its service. */
export const rewinding: typeof raft = {
  ...raft,
  name: 'rewinding',
  step(config, state, input) {
    const result = raft.step(config, state, input);
    if (input.type !== 'message' || input.message.type !== 'InstallSnapshot') return result;
    const { term, snapshot } = input.message;
    if (term !== state.term || snapshot.index >= raft.view(state).lastApplied) return result;
    return { ...result, effects: [...result.effects, { type: 'applySnapshot', snapshot }] };
  },
};
