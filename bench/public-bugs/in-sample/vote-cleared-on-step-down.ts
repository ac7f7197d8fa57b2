/** nats-io/nats-server#7698: a leader that steps down within its term forgets its own vote. */
import { NONE } from '../../../contract/index.ts';
import { modelPeer, standardStep } from '../../../test/peers/bug-model.ts';

export default modelPeer('vote-cleared-on-step-down', (config, before, input) => {
  const { state, effects } = standardStep(config, before, input);
  const { role, term, lastToken } = state;
  if (before.role !== 'leader' || role === 'leader' || term !== before.term)
    return { state, effects };
  const token = lastToken + 1;
  return {
    state: { ...state, votedFor: NONE, lastToken: token, hardStateToken: token },
    effects: [...effects, { type: 'saveHardState', token, term, votedFor: NONE }],
  };
});
export const control = modelPeer('vote-cleared-on-step-down');
