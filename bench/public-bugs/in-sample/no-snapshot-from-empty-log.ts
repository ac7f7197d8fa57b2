/**
 * databendlabs/openraft commit afd6508b: a leader whose log is wholly compacted sends no snapshot to a
 * follower of which it knows nothing yet. The follower stays behind until the next command.
 */
import { modelPeer, standardStep } from '../../../test/peers/bug-model.ts';

export default modelPeer('no-snapshot-from-empty-log', (config, before, input) => {
  const { state, effects } = standardStep(config, before, input);
  const { log, progress } = state;
  if (progress === null || log.lastIndex > log.snapshotIndex) return { state, effects };
  const kept = effects.filter(
    (effect) =>
      effect.type !== 'send' ||
      effect.message.type !== 'InstallSnapshot' ||
      progress[effect.to]!.matchIndex > 0,
  );
  return { state, effects: kept };
});
export const control = modelPeer('no-snapshot-from-empty-log');
