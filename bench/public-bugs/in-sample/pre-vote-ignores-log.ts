/**
 * ClickHouse/ClickHouse#121252 (NuRaft): a pre-vote is granted without comparing logs. A server that
 * cannot win raises its term whenever there is no leader.
 */
import { modelPeer, received, standardStep } from '../../../test/peers/bug-model.ts';

export default modelPeer('pre-vote-ignores-log', (config, state, input) => {
  const request = received(input, 'PreVote');
  if (request === null) return standardStep(config, state, input);
  const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = state.log;
  const message = { ...request.message, lastLogIndex, lastLogTerm };
  return standardStep(config, state, { type: 'message', from: request.from, message });
});
export const control = modelPeer('pre-vote-ignores-log');
