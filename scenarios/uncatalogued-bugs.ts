/** Planted bugs that are not in the catalogue, but that stored files may name. */
import { raft, type RaftPeer } from '../raft/index.ts';
import { ELECTION_TIMER } from '../raft/core/timers.ts';
import type { PlantedBug } from './bugs/index.ts';
import { FIGURE_8_WITH_FAILURES } from './recipes/recipes.ts';
import { Sequence } from '../sim/random/choose.ts';

const timerResetByAnyRequest: RaftPeer = {
  ...raft,
  step: (config, before, input) => {
    const { state, effects } = raft.step(config, before, input);
    const isAsked = input.type === 'message' && input.message.type === 'RequestVote';
    if (!isAsked || state.role === 'leader') return { state, effects };
    const { electionTimeoutMinUs: minUs, electionTimeoutMaxUs: maxUs } = config;
    return {
      state,
      effects: [...effects, { type: 'setTimer', timer: ELECTION_TIMER, minUs, maxUs }],
    };
  },
};

/** The timer bug blocks elections only while a clock is slow, and the heal phase resets clocks. */
export const RETIRED_BUGS: readonly PlantedBug[] = [
  {
    name: 'timer-reset-by-any-request',
    description: 'a refused vote resets the election timer (runs recover from it)',
    source: "lni/dragonboat commit 0045aa2, Students' Guide to Raft",
    rule: 'A follower resets its election timer only when it hears from the leader or grants a vote (Raft figure 2).',
    peer: timerResetByAnyRequest,
    breaks: 'Liveness After Heal',
    seeds: 30,
    recipe: {
      where: 'in figure-8 with slow clocks and servers lost for good',
      faults: FIGURE_8_WITH_FAILURES.faults,
      draw: (seed, peers) => {
        const { config, faults } = FIGURE_8_WITH_FAILURES.draw(seed, peers);
        const draw = new Sequence(seed, 'slow-clocks');
        const ratePpm = Array.from({ length: peers }, () => draw.pick([0, 0, -500_000]));
        return { config: { ...config, clocks: { ratePpm } }, faults };
      },
    },
  },
];
