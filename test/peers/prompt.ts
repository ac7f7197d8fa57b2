/** A Raft that keeps the promise `fault-free-progress`. */
import type { Peer } from '../../contract/index.ts';
import { modernRaft } from '../../raft/index.ts';
import { EXTENSIONS } from '../../raft/core/extensions.ts';
import { HEARTBEAT_TIMER } from '../../raft/core/timers.ts';

/**
 * The built-in Raft leaves a new commit index, and at times a new member, to its next heartbeat, so this wrapper of `base` sends
 * that heartbeat at once. It also leaves out the features with which the built-in Raft loses time.
 */
export function promptRaft(base: Peer = modernRaft): Peer {
  return {
    ...base,
    name: 'prompt-raft',
    design: ['fault-free-progress', 'unique-ids'],
    rules: [],
    inputs: ['transfer', 'reconfigure'],
    options: {
      ...EXTENSIONS,
      checkQuorum: { ...EXTENSIONS.checkQuorum, withoutFaults: [false] },
      maxInflightBytes: { ...EXTENSIONS.maxInflightBytes, withoutFaults: [0] },
    },
    step(config, state, input) {
      const result = base.step(config, state, input);
      const [before, after] = [base.view(state), base.view(result.state)];
      if (after.role !== 'leader') return result;
      const isDue = (id: number): boolean => {
        if (after.progress?.[id] && !before.progress?.[id]) return before.role === 'leader';
        const matched = before.progress?.[id]?.matchIndex ?? 0;
        const { matchIndex = 0 } = after.progress?.[id] ?? {};
        return Math.min(matchIndex, after.commitIndex) > Math.min(matched, before.commitIndex);
      };
      if (!config.peers.some(isDue)) return result;
      // The state after this step is dropped, so its heartbeats must not begin the round of a new lease.
      const unleased = { ...config, options: { ...config.options, leaseReads: false } };
      const beat = base.step(unleased, result.state, { type: 'timer', timer: HEARTBEAT_TIMER });
      const sends = beat.effects.filter((each) => each.type === 'send' && isDue(each.to));
      return { state: result.state, effects: [...result.effects, ...sends] };
    },
  };
}
