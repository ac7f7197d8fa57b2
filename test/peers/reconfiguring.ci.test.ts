// @isolated: it mocks modules.
/** The checker takes the voters from the written configurations, not from what peers count. */
import { expect, test } from '@jest/globals';
import { countingHeads } from './counting-heads.ts';
import { Recording } from '../../record/recording.ts';
import { uniform } from '../../search/strategies/uniform.ts';
import { drawSwarm, EVERYTHING } from '../../sim/faults/swarm.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import { withBootstrap } from '../../sim/schedule/bootstrap.ts';
import type { Bootstrap } from '../../sim/schedule/config.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import { sized } from '../tier.ts';
import { reconfiguring } from './reconfiguring.ts';

const SEEDS = sized(4);

/** The leader is fixed, so it must restart. Clocks are exact, because there are no elections. */
function run(low: number, bootstrapOf: (size: number) => Bootstrap | undefined): RunResult {
  const seed = { high: 0, low };
  const size = 3 + (low % 3);
  const { config, faults } = drawSwarm(seed, size, EVERYTHING);
  const calmer = withLost({ ...config, clocks: { ratePpm: [] } }, []);
  const started = withBootstrap(calmer, bootstrapOf(size));
  return runSchedule(reconfiguring, { scenario: 'change', seed, config: started, faults });
}

function allBut(last: number): number[] {
  return Array.from({ length: last - 1 }, (_, i) => i + 1);
}

const everybodyVotes = (): undefined => undefined;

test.each<[string, (size: number) => Bootstrap | undefined]>([
  ['a voter becomes a learner', everybodyVotes],
  ['a learner becomes a voter', (last) => ({ voters: allBut(last), learners: [last] })],
  ['a server from outside becomes a voter', (last) => ({ voters: allBut(last), learners: [] })],
])('%s by way of a joint configuration: no alarm', (_, bootstrapOf) => {
  for (let low = 1; low <= SEEDS; low++) {
    const { violation, recovery } = run(low, bootstrapOf);
    expect([low, violation?.message, recovery]).toEqual([low, undefined, 'recovered']);
  }
});

test('an operator changes it in walks: no alarm', () => {
  let changes = 0;
  for (let low = 1; low <= SEEDS; low++) {
    const seed = { high: 0, low };
    const { config, ...drawn } = uniform.draw(seed, 3 + (low % 3));
    // As above, the leader must restart.
    const schedule = { scenario: 'change', seed, ...drawn, config: withLost(config, []) };
    const { violation, events } = new Recording(reconfiguring, schedule);
    expect([low, violation?.message]).toEqual([low, undefined]);
    changes += events.filter(
      ({ name, effects }) => name === 'ask' && effects.some(({ type }) => type === 'appendEntries'),
    ).length;
  }
  expect(changes).toBeGreaterThan(SEEDS / 4);
});

test('a quorum module that counts learners is caught', () => {
  const broken = countingHeads(() =>
    Array.from({ length: 30 }, (_, i) => run(i + 1, everybodyVotes).violation?.property),
  );
  expect(broken).toContain('Commit Durability');
});
