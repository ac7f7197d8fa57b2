/** With its extensions disabled, the modern Raft behaves like figure 2 of the paper. */
import { expect, test } from '@jest/globals';
import { FIGURE_2 } from '../raft/core/extensions.ts';
import { modernRaft, raft } from '../raft/index.ts';
import { portfolio } from '../search/strategies/portfolio.ts';
import { runSchedule } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { sized } from './tier.ts';

const SEEDS = sized(60);

/** Declares no optional inputs, so it receives only those of figure 2. */
const unasked = { ...modernRaft, inputs: [] };

test('with all extensions off, and without operators, it takes the same steps', () => {
  for (let low = 1; low <= SEEDS; low++) {
    const seed = { high: 0, low };
    const plain: Schedule = { scenario: 'any', seed, ...portfolio.draw(seed, 3 + (low % 3)) };
    const modern = { ...plain, config: { ...plain.config, options: FIGURE_2 } };
    expect([low, runSchedule(unasked, modern).hash]).toEqual([low, runSchedule(raft, plain).hash]);
  }
});
