import { expect, test } from '@jest/globals';
import type { Peer } from '../../../contract/index.ts';
import { overLines } from '../../../host/lines/testing/over-lines.ts';
import { modernRaft } from '../../../raft/index.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { outcomeOf, runToEnd } from '../../../sim/run.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { withoutBigints } from '../../journal/file.ts';
import { counterRows, mapCounters, reportedCounts } from './counters.ts';
import { totalsJson, totalsSchema } from './stored-totals.ts';
import { addTotals, NO_RUNS, RunningTotals, type Totals } from './totals.ts';

const stored = (totals: Totals) => withoutBigints(totalsJson(totals)) as Record<string, unknown>;

test('a count of zero is in no file or summary, and is read back as zero', () => {
  expect(stored(NO_RUNS)).not.toHaveProperty('timedOutReads');
  expect(reportedCounts(NO_RUNS)).not.toHaveProperty('timedOutReads');
  expect(counterRows(NO_RUNS)).toEqual([]);
  expect(totalsSchema.parse(stored(NO_RUNS))).toEqual(NO_RUNS);
});

test('a kind of fault that is newer than a journal was never attempted', () => {
  const { crash: _, ...faults } = NO_RUNS.tally.faults;
  const older = { ...stored(NO_RUNS), tally: { ...NO_RUNS.tally, faults, cells: [] } };
  expect(totalsSchema.parse(older)).toEqual(NO_RUNS);
});

test('the counts of stored shards add up, in reports and summaries', () => {
  const shard = (timedOutReads: number) =>
    totalsSchema.parse(stored({ ...NO_RUNS, timedOutReads, refusals: { busy: 1 } }));
  const sum = [shard(3), shard(0), shard(4)].reduce(addTotals);
  expect(reportedCounts(sum)).toMatchObject({ runs: 0, timedOutReads: 7 });
  expect(counterRows(sum)).toEqual([
    ['Refusals', expect.stringMatching(/^3 /)],
    ['Timed out', expect.stringMatching(/^7 /)],
  ]);
});

test.each([{ violations: undefined }, { timedOutReads: -1 }, { other: 1 }])(
  'totals with %j are rejected',
  (change) => {
    expect(totalsSchema.safeParse({ ...stored(NO_RUNS), ...change }).success).toBe(false);
  },
);

ciTest('only the reads that the host has timed out are counted', () => {
  const base = modernRaft as unknown as Peer;
  const rejected = { byProgram: 0, all: 0 };
  const forgetful: Peer = {
    ...base,
    step(config, state, input) {
      const result = base.step(config, state, input);
      const effects = result.effects.filter(({ type }) => type !== 'readReady');
      rejected.byProgram += effects.filter(({ type }) => type === 'requestDropped').length;
      return { ...result, effects };
    },
  };
  const peer = overLines({ ...forgetful, tracksRequests: true } as Peer);
  const seed = { high: 0, low: 11 };
  const schedule = { scenario: 'own', seed, ...scenarioNamed('modern')!.draw(seed, 3) };
  const simulation = runToEnd(peer, schedule, {
    observer: {
      onEvent() {},
      onStep({ effects }) {
        rejected.all += effects.filter(({ type }) => type === 'requestDropped').length;
      },
    },
  });
  const running = new RunningTotals();
  running.add(simulation, outcomeOf(simulation));
  const { timedOutReads } = running.totals();
  expect([timedOutReads > 0, rejected.byProgram > 0]).toEqual([true, true]);
  expect(timedOutReads).toBe(rejected.all - rejected.byProgram);
});

const COUNTERS = mapCounters((counter) => counter);

test.each([
  [{}, []],
  [{ history: { callers: { lacksTimes: false } } }, []],
  [{ history: { callers: { lacksTimes: true } } }, ['untimed']],
  [{ hasExcusedLateCommit: true }, ['excusedLateCommits']],
  [{ excuses: ['disruptor'] }, ['excusedStalls']],
  [{ excuses: ['restart'] }, ['excusedRestarts']],
  [{ excuses: ['open read'] }, ['excusedReads']],
  [{ excuses: ['late change'] }, ['excusedRequests']],
])('a run with %j counts in %j', (members, expected) => {
  const names = [
    'untimed',
    'excusedLateCommits',
    'excusedStalls',
    'excusedRestarts',
    'excusedReads',
    'excusedRequests',
  ];
  const ledger = { excuses: [], hasExcusedLateCommit: false, ...members };
  expect(names.filter((name) => COUNTERS[name].measure({}, { ledger }) !== 0)).toEqual(expected);
});

test.each([
  [[0, 0], 0],
  [[0, 30, 20, 0, 40], 20],
])('the lowest snapshot of servers or runs with %j is %i', (indices, lowest) => {
  const nodes = [null, ...indices.map((snapshotIndex) => ({ view: { log: { snapshotIndex } } }))];
  const runs = indices.map((lowestSnapshot) => ({ ...NO_RUNS, lowestSnapshot }));
  expect([
    COUNTERS.lowestSnapshot.measure({}, { nodes }),
    runs.reduce(addTotals).lowestSnapshot,
  ]).toEqual([lowest, lowest]);
});

test('failed snapshots have a row, and are stored', () => {
  const totals = totalsSchema.parse(stored({ ...NO_RUNS, snapshotErrors: { full: 2 } }));
  expect(counterRows(totals)).toEqual([['Snapshots', '2 snapshots failed with "full"']]);
});
