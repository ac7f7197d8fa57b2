/**
 * Planned walks make as much progress with a Raft that uses pre-votes as with one that does not.
 */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../../contract/index.ts';
import { modernRaft } from '../../../raft/index.ts';
import { runSchedule } from '../../../sim/run.ts';
import { sized } from '../../../test/tier.ts';
import { macros } from '../macros.ts';

const SEEDS = sized(100);

function elections(preVote: boolean): number {
  let sum = 0;
  for (let low = 1; low <= SEEDS; low++) {
    const seed = { high: 0, low };
    const { config, ...drawn } = macros.draw(seed, 5);
    const options = { preVote, checkQuorum: false, alwaysJoint: false };
    const schedule = { scenario: 'test', seed, ...drawn, config: { ...config, options } };
    sum += runSchedule(modernRaft as Peer, schedule).tally.situations['leader-elected'];
  }
  return sum;
}

test('pre-votes cost a walk less than two thirds of its elections', () => {
  expect(elections(true)).toBeGreaterThan(elections(false) / 3);
});
