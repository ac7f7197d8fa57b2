import { raft } from 'raft-sim';

/** Ends each proposal with an error, as a Raft whose caller has a timeout does. */
const impatient: typeof raft = {
  ...raft,
  name: 'impatient',
  step(config, state, input) {
    const result = raft.step(config, state, input);
    if (input.type !== 'propose') return result;
    const failure = { type: 'callReturned', id: input.id, outcome: 'unknown', reason: 'late' } as const;
    return { ...result, effects: [...result.effects, failure] };
  },
};
export default impatient;
