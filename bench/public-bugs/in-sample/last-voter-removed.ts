/**
 * nats-io/nats-server#7610: a leader accepts a change that leaves no voter, and the cluster is lost
 * for good.
 */
import { faultyPeer, modelPeer, standardStep, type OfStep } from '../../../test/peers/bug-model.ts';

const isRequested: OfStep<boolean> = (_, { role }, input) =>
  role === 'leader' && input.type === 'reconfigure' && input.voters.length === 0;

export default faultyPeer('last-voter-removed', isRequested, (config, state, input) => {
  if (input.type !== 'reconfigure') return standardStep(config, state, input);
  const configuration = { voters: [], outgoing: [], learners: input.learners };
  const entries = [{ term: state.term, kind: 'config', configuration } as const];
  const { lastIndex: after } = state.log;
  const token = state.lastToken + 1;
  return {
    state: { ...state, log: state.log.append(entries), configuration, lastToken: token },
    effects: [
      { type: 'appendEntries', token, after, entries },
      { type: 'proposalAccepted', id: input.id, index: after + 1, term: state.term },
    ],
  };
});
export const control = modelPeer('last-voter-removed');
