/**
 * nats-io/nats-server#7095: a follower has installed a snapshot that its service has not loaded yet,
 * and has stored later entries. A delayed request that starts at the snapshot makes it drop them.
 */
import {
  faultyPeer,
  modelPeer,
  received,
  standardStep,
  type OfStep,
} from '../../../test/peers/bug-model.ts';

const isLate: OfStep<boolean> = (_, { term, log, lastApplied, commitIndex }, input) => {
  const request = received(input, 'AppendEntries')?.message;
  if (request?.term !== term || request.prevLogIndex !== log.snapshotIndex) return false;
  const { length } = request.entries;
  const isLoading = lastApplied < log.snapshotIndex && commitIndex <= log.snapshotIndex;
  return isLoading && length > 0 && request.prevLogIndex + length < log.lastIndex;
};

export default faultyPeer('late-append-at-snapshot', isLate, (config, state, input) =>
  standardStep(config, { ...state, log: state.log.truncateAfter(state.log.snapshotIndex) }, input),
);
export const control = modelPeer('late-append-at-snapshot');
