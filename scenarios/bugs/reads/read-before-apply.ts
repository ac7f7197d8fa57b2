/**
 * Planted bug: a read is answered as soon as the leader is confirmed, from whatever the service has applied.
 *
 * The dissertation warns of it (§6.4, step 4). A follower, or a new leader, may not have applied what others have shown their
 * clients.
 */
import { modernRaft } from '../../../raft/index.ts';

export const readBeforeApply: typeof modernRaft = {
  ...modernRaft,
  step(config, before, input) {
    const { state, effects } = modernRaft.step(config, before, input);
    const hasty = effects.map((effect) =>
      effect.type === 'readReady' ? { ...effect, index: state.lastApplied } : effect,
    );
    return { state, effects: hasty };
  },
};
