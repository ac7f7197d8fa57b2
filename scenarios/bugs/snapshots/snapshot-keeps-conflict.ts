/**
 * Planted bug: an installed snapshot leaves the log as it was, although another entry stood at the snapshot's end.
 *
 * Raft figure 13, rule 7, discards that log. Here the follower refuses whatever comes behind the snapshot, and is sent the
 * snapshot again, for ever. Breaks Log Matching as well: what it keeps follows another entry than before.
 */
import { raft } from '../../../raft/index.ts';
import { alsoWriting, type RaftPeer } from '../planting/planting.ts';
import { writeEntries } from '../../../raft/core/persistence.ts';

export const snapshotKeepsConflict: RaftPeer = {
  ...raft,
  step(config, before, input) {
    const result = raft.step(config, before, input);
    const installed = result.effects.find((effect) => effect.type === 'applySnapshot');
    if (installed === undefined) return result;
    const { index, term } = installed.snapshot;
    const { log } = before;
    if (log.lastIndex < index || log.termAt(index) === term) return result;
    return alsoWriting(config, result, (turn) => {
      const kept = log.slice(index + 1, log.lastIndex + 1);
      if (kept.length > 0) writeEntries(turn, index, kept);
      turn.state.log = log.compactTo(index);
    });
  },
};
