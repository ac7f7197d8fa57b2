/**
 * The built-in Raft with randomness. Each step draws random numbers, stores them in its state and
 * lengthens the election timeout by one of them.
 */
import type { Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

export interface DicingState {
  readonly raft: RaftState;
  /** The numbers drawn in the latest step. */
  readonly drawn: readonly number[];
}

export const dicing: Peer<DicingState, RaftMessage> = {
  name: 'dicing',
  needs: ['chance'],
  init(config, durable) {
    const { state, effects } = raft.init(config, durable);
    return { state: { raft: state, drawn: [config.chance!.word()] }, effects };
  },
  step(config, before, input) {
    const chance = config.chance!;
    const drawn = [chance.word(), chance.below(1_000)];
    const { state, effects } = raft.step(config, before.raft, input);
    return {
      state: { raft: state, drawn },
      effects: effects.map((effect) =>
        effect.type === 'setTimer' && effect.timer === 'election'
          ? { ...effect, maxUs: effect.maxUs + drawn[1]! }
          : effect,
      ),
    };
  },
  view: (state) => state.raft,
  kinds: raft.kinds,
  kind: (message) => raft.kind(message),
  claims: (message, from, to) => raft.claims(message, from, to),
};
