import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { firstFailure } from '../../bench/public-bugs/search.ts';
import { guardedRaft, modernRaft, raft } from '../../raft/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { simulate } from '../../sim/simulate.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { carefulClockLeases, ELUSIVE } from '../../test/peers/elusive.ts';
import { sized } from '../../test/tier.ts';
import { ciTest, nightlyTest } from '../../test/tiered-test.ts';
import { adaptive } from '../adaptive.ts';
import { drawAdaptive } from './adaptive-1.ts';
import { defaultSize, peersOf } from '../recipes/sizes.ts';
import { withClients } from '../subject.ts';

const seeds = (count) => Array.from({ length: count }, (_, i) => ({ high: 0, low: i + 1 }));

/** The first seed that exposes each bug. */
const SEEDS = {
  'any-reply-confirms': 61,
  'retry-keeps-round': 216,
  'candidate-skips-pre-vote': 45,
  'learner-read-ignored': 135,
  'refusal-reported-as-accepted': 8,
  'change-reported-as-rejected': 3,
  'transfer-reported-early': 6,
  'snapshot-takes-newest': 3,
  'clock-taken-as-exact': 75,
};
const BUGS = ELUSIVE.map(([peer, codes]) => [peer.name, peer, codes] as const);

ciTest.each(BUGS)('finds %s, in a run that the correct peer passes', (name, peer, codes) => {
  const seed = SEEDS[name];
  expect(codes).toContain(run(peer, { seed }).violation?.code);
  expect(run(peer.needs ? carefulClockLeases : modernRaft, { seed }).verdict).toBe('pass');
});

for (const [name, peer] of BUGS) {
  nightlyTest(`finds ${name} within a million events in 8 of 10 seed ranges`, () => {
    const ranges = seeds(10).map(({ low }) => firstFailure(peer, adaptive.name, low * 1e6, 1e6));
    expect(ranges.filter(({ failure }) => failure !== null).length).toBeGreaterThanOrEqual(8);
  });
}

nightlyTest.each([
  [raft.name, raft, sized({ check: 10, ci: 100, nightly: 20_000 })],
  [modernRaft.name, modernRaft, sized({ check: 10, ci: 100, nightly: 20_000 })],
  [guardedRaft.name, guardedRaft, sized({ check: 2, ci: 20, nightly: 2_000 })],
])('raises no alarm on %s', (_name, peer, count) => {
  expect(seeds(count).filter((seed) => run(peer, { seed }).verdict !== 'pass')).toEqual([]);
});

test('most clusters have three servers, and a given range limits the choice', () => {
  const sizes = seeds(400).map((seed) => defaultSize(adaptive, seed));
  expect(new Set(sizes)).toEqual(new Set([1, 2, 3, 4, 5, 6, 7]));
  expect(sizes.filter((size) => size === 3).length).toBeGreaterThan(180);
  const large = seeds(100).map((seed) => peersOf({ peersMin: 7, peersMax: 9 }, seed, adaptive));
  expect(new Set(large)).toEqual(new Set([7, 8, 9]));
  expect(defaultSize({}, { high: 0, low: 1 })).toBe(5);
});

test('a peer that needs a clock gets only timed runs', () => {
  expect(seeds(50).filter((seed) => drawAdaptive(guardedRaft, seed, 3).walk)).toEqual([]);
});

test('only a peer that promises a stable leader gets a partial heal, under its options', () => {
  const partial = (peer) =>
    seeds(100)
      .map((seed) => drawAdaptive(peer, seed, 3).config)
      .filter(({ recovery }) => recovery === 'partial');
  expect(partial({ ...modernRaft, stableLeader: false })).toEqual([]);
  expect(partial(modernRaft)).not.toEqual([]);
  for (const { options } of partial(modernRaft)) {
    expect(options).toMatchObject({ preVote: true, checkQuorum: true });
  }
});

test('a failure of availability survives being recorded as decisions', () => {
  const [peer] = ELUSIVE.find(([{ name }]) => name === 'candidate-skips-pre-vote')!;
  const { schedule } = toDecisions(withClients(peer), run(peer, { seed: 45 }).schedule);
  expect(runSchedule(withClients(peer), schedule).violation?.code).toBe('term-raised');
});

ciTest('a run continues identically from a checkpoint in the walk or in the recovery', () => {
  const { schedule, hash, events } = run(modernRaft, { seed: 45 });
  const traffic = seeds(20)
    .map((seed) => run(modernRaft, { seed }))
    .find((each) => each.schedule.walk?.walker.kind === 'traffic')!;
  for (const each of [{ schedule, hash, events }, traffic]) {
    const simulation = simulate({ peer: withClients(modernRaft), ...each.schedule });
    for (const share of [0.1, 0.5, 0.9]) {
      simulation.runTo(Math.floor(each.events * share));
      const checkpoint = simulation.save();
      simulation.run();
      simulation.restore(checkpoint);
    }
    simulation.run();
    expect(simulation.hash.digest()).toBe(each.hash);
  }
});
