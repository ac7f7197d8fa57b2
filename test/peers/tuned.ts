/**
 * The built-in Raft with two options: a factor for the election timeout, and one without effect.
 */
import type { Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

export const tuned: Peer<RaftState, RaftMessage> = {
  ...raft,
  name: 'tuned',
  options: {
    patience: { default: 1, tries: [1, 2, 3] },
    verbose: { default: false, tries: [false, true] },
  },
  step(config, before, input) {
    const { state, effects } = raft.step(config, before, input);
    const patience = Number(config.options!['patience']);
    return {
      state,
      effects: effects.map((effect) =>
        effect.type === 'setTimer' && effect.timer === 'election'
          ? { ...effect, minUs: effect.minUs * patience, maxUs: effect.maxUs * patience }
          : effect,
      ),
    };
  },
};
