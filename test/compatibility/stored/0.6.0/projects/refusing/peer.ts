/** Ends every proposal with an error. Fixtures record a digest of this file: do not edit it. */
import { raft } from 'raft-sim';

const refusing: typeof raft = {
  ...raft,
  name: 'refusing',
  step(config, state, input) {
    const result = raft.step(config, state, input);
    if (input.type !== 'propose') return result;
    const reason = config.id === 1 ? 'timed out' : `n${config.id} is busy`;
    const failure = { type: 'callReturned', id: input.id, outcome: 'unknown', reason } as const;
    return { ...result, effects: [...result.effects, failure] };
  },
};
export default refusing;
