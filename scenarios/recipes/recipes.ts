/**
 * Recipes generate runs for bugs that chaos rarely finds. Each concentrates on the situations that
 * one kind of bug needs. They are independent of the bugs, and a correct peer passes them all.
 */
import { macros } from '../../search/strategies/macros.ts';
import { EVERYTHING, drawLost, drawSwarm } from '../../sim/faults/swarm.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import {
  drawFigure8,
  drawLastMomentOperations,
  drawMinorities,
  drawEarlySuccessors,
} from './adversaries.ts';
import type { Scenario } from './scenario.ts';

/** How the runs of a scenario are generated. */
export interface Recipe extends Pick<Scenario, 'draw' | 'faults'> {
  /** A phrase for the scenario's description, such as `in figure-8`. */
  readonly where: string;
}

const MS = 1_000;
const ALWAYS = 1_000_000;

/** Leaders are repeatedly isolated with entries that no other server has. */
export const FIGURE_8: Recipe = {
  where: 'in figure-8',
  faults: ['partition', 'message-cut', 'isolate-committer'],
  draw: drawFigure8,
};

/** Figure 8 with enough clients that some propose just as a leader hears of its successor. */
export const BUSY_FIGURE_8: Recipe = {
  where: 'in figure-8 with many clients',
  faults: FIGURE_8.faults,
  draw(seed, peers) {
    const { config, faults } = drawFigure8(seed, peers);
    const clients = { ...config.clients, count: 20, thinkMinUs: 0, thinkMaxUs: 50 * MS };
    return { config: { ...config, clients }, faults };
  },
};

/** Figure 8 with duplicated and late messages, so that leaders get replies from earlier terms. */
export const LATE_FIGURE_8: Recipe = {
  where: 'in figure-8 with late messages',
  faults: [...FIGURE_8.faults, 'message-duplicated', 'message-straggling'],
  draw(seed, peers) {
    const { config, faults } = drawFigure8(seed, peers);
    const late = { duplicatePpm: 500_000, stragglerPpm: 300_000, stragglerMaxUs: 3_000 * MS };
    return { config: { ...config, network: { ...config.network, ...late } }, faults };
  },
};

/** Figure 8 followed by permanent failures, so that the other servers' logs must suffice. */
export const FIGURE_8_WITH_FAILURES: Recipe = {
  where: 'in figure-8 with permanent failures',
  faults: [...FIGURE_8.faults, 'lost-for-good'],
  draw(seed, peers) {
    const { config, faults } = drawFigure8(seed, peers);
    return { config: withLost(config, drawLost(seed, peers, ALWAYS)), faults };
  },
};

/**
 * Chaos with a snapshot after each entry, and enough loss, duplication and delay that snapshots and
 * entries overtake each other.
 */
export const COMPACTION: Recipe = {
  where: 'with a snapshot after each entry',
  faults: ['message-lost', 'message-duplicated', 'message-straggling'],
  draw(seed, peers) {
    const { config, faults } = drawSwarm(seed, peers, EVERYTHING);
    const network = {
      ...config.network,
      lossPpm: 200_000,
      duplicatePpm: 200_000,
      stragglerPpm: 100_000,
      stragglerMaxUs: 1_000 * MS,
      fifo: false,
    };
    const service = { ...config.service, snapshotEvery: 1 };
    return { config: { ...config, network, service }, faults };
  },
};

/** Membership changes and transfers that start just before the faults stop. */
export const LAST_MOMENT_OPERATIONS: Recipe = {
  where: 'with last-moment operations',
  faults: ['transfer', 'reconfigure', 'crash', 'lost-for-good'],
  draw: drawLastMomentOperations,
};

/** Isolated minorities, often including the leader. */
export const MINORITIES: Recipe = {
  where: 'with a minority cut off',
  faults: ['partition', 'message-cut'],
  draw: drawMinorities,
};

/** Leaders that are isolated just when a successor may be elected early. */
export const EARLY_SUCCESSORS: Recipe = {
  where: 'with early successors',
  faults: ['partition', 'message-cut', 'crash', 'slow', 'transfer'],
  draw: drawEarlySuccessors,
};

/**
 * Walks, which leave more diverse terms and logs than timed runs. A minority then fails
 * permanently, so that every remaining server is needed.
 */
export const BARE_MAJORITIES: Recipe = {
  where: 'in walks after which a minority is lost',
  faults: macros.faults,
  draw: (seed, peers) => {
    const drawn = macros.draw(seed, peers);
    const config = { ...drawn.config, durationUs: drawn.config.healAtUs + 6_000 * MS };
    return { ...drawn, config: withLost(config, drawLost(seed, peers, ALWAYS)) };
  },
};

/**
 * The same walks in clusters that start with two voters, so both are needed without any failure.
 */
export const FEW_VOTERS: Recipe = {
  where: 'in walks that begin with two voters',
  faults: ['crash', 'write-lost', 'write-torn'],
  draw: (seed, peers) => {
    const drawn = BARE_MAJORITIES.draw(seed, peers);
    const bootstrap = { voters: [1, 2].slice(0, peers), learners: [] };
    return { ...drawn, config: { ...withLost(drawn.config, []), bootstrap } };
  },
};
