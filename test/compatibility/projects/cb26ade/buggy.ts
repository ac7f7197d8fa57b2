import type { Input, PeerConfig, RaftMessage, RaftState } from 'raft-sim';
import { Delegate } from './peer.ts';

/** Never stores its vote. */
class Forgetful extends Delegate {
  override step(config: PeerConfig, before: RaftState, input: Input<RaftMessage>) {
    const { state, effects } = super.step(config, before, input);
    return {
      state,
      effects: effects.map((each) =>
        each.type === 'saveHardState' ? { ...each, votedFor: 0 } : each,
      ),
    };
  }
}

export default new Forgetful();
