/** Correct Rafts pass under each wrapper, and under random pairs of them. */
import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { Sequence } from '../../sim/random/choose.ts';
import { runSchedule } from '../../sim/run.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { leading, sized } from '../tier.ts';
import { alarmsByDefault, alarmsUnder } from './alarms.ts';
import { wrapped, WRAPPERS } from './wrappers.ts';
import { ciTest } from '../tiered-test.ts';

const NAMES = WRAPPERS.map(({ name }) => name);

test.each(leading(NAMES, 5))('the correct Rafts raise no alarm with %s', (name) => {
  const seeds = sized(2, 8);
  expect(alarmsUnder([name], 1 + 2_000 * NAMES.indexOf(name), seeds)).toEqual([]);
});

ciTest.each(NAMES)('the correct Rafts raise no alarm with %s in the default scenario', (name) => {
  const seeds = sized(2);
  expect(alarmsByDefault([name], 1 + 2_000 * NAMES.indexOf(name), seeds)).toEqual([]);
});

const PAIRS = Array.from({ length: sized(8) }, (_, low) => {
  const [one, other] = new Sequence({ high: 0, low }, 'wrappers').shuffle(NAMES);
  return [one!, other!, 100_001 + 250 * low] as const;
});

ciTest.each(PAIRS)('the correct Rafts raise no alarm with %s and %s', (one, other, first) => {
  expect(alarmsUnder([one, other], first, sized(10))).toEqual([]);
});

test('a removed server that campaigns may delay the change that adds it again', () => {
  expect(alarmsUnder(['stored commit index', 'no claims'], 113_463, 1)).toEqual([]);
});

test("a leader's only timer counts as its heartbeat timer, and reaches no impossible cell", () => {
  const config = { ...CALM_CONFIG, durationUs: 1_000_000 };
  const schedule = { scenario: 'calm', seed: { high: 0, low: 1 }, config, faults: [] };
  const { cells } = runSchedule(wrapped(raft, 'one timer'), schedule).tally;
  expect(cells['leader heartbeat timer']).toBeGreaterThan(0);
  expect(cells['leader election timer'] ?? 0).toBe(0);
});
