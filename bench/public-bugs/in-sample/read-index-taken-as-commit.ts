/**
 * scylladb/scylladb#29216: a follower raises its commit index to the read index that the leader gave
 * it, although nothing shows that its log agrees with the leader's up to there.
 */
import { modelPeer, received, standardStep } from '../../../test/peers/bug-model.ts';

export default modelPeer('read-index-taken-as-commit', (config, before, input) => {
  const { state, effects } = standardStep(config, before, input);
  const index = received(input, 'ReadIndexReply')?.message.index ?? 0;
  const { commitIndex, log } = state;
  const isAnswered = effects.some(({ type }) => type === 'readReady');
  if (!isAnswered || index <= commitIndex || index > log.lastIndex) return { state, effects };
  const first = commitIndex + 1;
  return {
    state: { ...state, commitIndex: index },
    effects: [{ type: 'apply', first, entries: log.slice(first, index + 1) }, ...effects],
  };
});
export const control = modelPeer('read-index-taken-as-commit');
