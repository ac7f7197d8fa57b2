/** The short summary of one calm run, with edits that stand for rarer outcomes. */
import { beforeAll, expect, test } from '@jest/globals';
import { NO_REGRESSIONS } from '../../../campaign/corpus/round.ts';
import { runFuzz } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { NO_RUNS } from '../../../campaign/kinds/fuzz/totals.ts';
import { subjectNamed } from '../../../project/config/under-test.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { allChecks } from '../../../sim/check/invariants/catalogue.ts';
import { summariseFuzz } from './summary.ts';

const scenario = subjectNamed('calm@uniform');
const spec = { scenario: scenario.name, peersMin: 3, peersMax: 3, firstSeed: 1n, lastSeed: 1n };
let calm;

beforeAll(async () => {
  const request = {
    spec,
    scenario,
    jobs: 1,
    timeMs: null,
    maxFailures: 1,
    failuresDirectory: temporaryFolder(),
  };
  calm = await runFuzz(request, {
    interrupt: new AbortController().signal,
    nowMs: () => 0,
    onProgress() {},
  });
});

const summaryOf = ({ totals = {}, ...outcome }, regressions = {}, skipped = []) =>
  summariseFuzz(
    { ...calm, ...outcome, totals: { ...calm.totals, ...totals } },
    {
      scenario,
      strict: false,
      skipped,
      regressions: { totals: NO_REGRESSIONS, failures: [], error: null, ...regressions },
    },
  );
const textsOf = (rows, wanted: string) =>
  rows.flatMap(([label, text]) => (label === wanted && text) || []);

test('a pass counts the evaluated checks and the regressions', () => {
  const checks = Object.values(calm.totals.evaluations).filter((times) => times > 0).length;
  const all = allChecks().filter(({ group }) => group !== 'audit').length;
  const peerAfter = (replayed: number) =>
    textsOf(summaryOf({}, { totals: { ...NO_REGRESSIONS, replayed } }).shortRows, 'Peer');
  expect([0, 2].flatMap(peerAfter)).toEqual([
    `raft (built in): ${checks} of ${all} checks`,
    `raft (built in): ${checks} of ${all} checks, 2 regressions`,
  ]);
});

test.each([0, 1])(
  'with %i violations, it names stale and skipped files and failed snapshots',
  (violations) => {
    const totals = { violations, ownSnapshots: 9, snapshotErrors: { closed: 1, full: 2 } };
    const { shortRows } = summaryOf(
      { totals },
      { totals: { ...NO_REGRESSIONS, warnings: ['a.json'] } },
      ['b.json'],
    );
    expect(['Warning', 'Skipped', 'Snapshots'].map((label) => textsOf(shortRows, label))).toEqual([
      ['a.json'],
      ['b.json'],
      ['3 snapshots failed with errors such as "full"'],
    ]);
  },
);

test('a last failure counts as a run that has failed or reached a limit', () => {
  const failures = [
    { violation: { property: 'Vote Once', kind: 'local' }, source: 'seed 7', artefact: null },
  ];
  const { title, verdict, ending } = summaryOf(
    { totals: NO_RUNS, endedBy: 'failures' },
    { failures, lastFailed: { failed: 1 } },
  );
  expect([title, verdict.verdict]).toEqual([
    'Scenario calm@uniform, no seeds: ended by the last failures',
    'failed',
  ]);
  expect(ending.flat()).toContain('Vote Once (local), seed 7');
  expect(summaryOf({}, { lastFailed: { limited: 1 } }).verdict).toEqual(
    summaryOf({ totals: { limits: 1 } }).verdict,
  );
});

test('a failure decides the verdict although a signal has stopped the campaign', () => {
  const found = [{ seed: 2n, property: 'Vote Once', kind: 'local', artefact: null }];
  const { verdict } = summaryOf({
    totals: { ...NO_RUNS, runs: 2, violations: 1 },
    lastSeed: 2n,
    endedBy: 'interrupt',
    found,
  });
  expect(verdict).toMatchObject({
    verdict: 'failed',
    reasons: ['1 run violated an invariant', 'a signal stopped the work before its end'],
  });
});
