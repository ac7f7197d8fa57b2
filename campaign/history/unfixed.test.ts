/** Which failures of earlier campaigns a later one must still report. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { fileOfRun } from '../../project/files/recorded-run.ts';
import { thisEngine } from '../../project/files/this-engine.ts';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { decided, timeout, TWO_VOTES } from '../../record/counterexample/testing.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { runSchedule } from '../../sim/run.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { identityDigest, portableDigest } from '../engine/failure-log.ts';
import { failureFileName } from '../failures/failure.ts';
import { replay } from '../failures/replay.ts';
import type { FuzzSpec } from '../kinds/fuzz/runs.ts';
import type { PastResult } from './history.ts';
import { findUnfixed } from './unfixed.ts';

const doubleVote: Peer = createRaftPeer({ mayVoteFor: () => true });
const broken: Peer = {
  ...raft,
  step() {
    throw new Error('broken');
  },
};
const FAILING = decided(TWO_VOTES);
const PASSING = decided([timeout(1)]);

/** A scenario in which every seed runs `schedule`. */
function always(schedule: Schedule, peer = doubleVote): Scenario {
  return { ...scenarioNamed('calm'), peer, draw: () => schedule };
}

/** A campaign of 100 runs with a failure for each seed from 1, which has a file unless it is null. */
function past(files: readonly (Schedule | null)[], changes: object = {}): PastResult {
  const folder = temporaryFolder();
  const failures = files.map((schedule, at) => {
    const failure = { seed: BigInt(at + 1), property: 'Vote Once', hash: String(at).repeat(16) };
    if (schedule !== null) {
      const file = fileOfRun(raft, schedule, replay(raft, schedule, ''));
      writeFileSync(
        join(folder, failureFileName('Vote Once', failure.hash)),
        printScheduleFile(file),
      );
    }
    return failure;
  });
  const runs = { scenario: 'calm', peersMin: 3, peersMax: 3 };
  const totals = { runs: 100, violations: files.length };
  const path = join(folder, 'campaign.journal');
  return {
    path,
    engine: thisEngine(),
    peer: { name: 'raft' },
    runs,
    totals,
    failures,
    ...changes,
  } as never;
}

function unfixed(scenario: Scenario, results: PastResult[], spec: Partial<FuzzSpec> = {}) {
  return findUnfixed(scenario, spec as FuzzSpec, { results, unread: [] }).regressions;
}

/** The known failure that `peer` has in {@link FAILING}. */
function knownOf(peer: Peer, digest: (identity: string) => string) {
  const run = runSchedule(peer, FAILING);
  const signature = digest(identityOf(peer, FAILING, run));
  return [{ name: 'a.json', property: run.violation.property, signature, runs: 1 }];
}

test('a failure whose file still fails becomes a regression, once for each bug', () => {
  expect(unfixed(always(PASSING), [past([PASSING, FAILING, FAILING])])).toMatchObject([
    { name: 'of seed calm:2 in an earlier campaign', decisions: TWO_VOTES, isUnfixed: true },
  ]);
});

test('a failure under another name counts only if its file fails', () => {
  const results = [FAILING, PASSING].map((file) => past([file], { peer: { name: 'earlier' } }));
  for (const folder of results.map(({ path }) => dirname(path))) {
    const path = join(folder, readdirSync(folder)[0]!);
    const file = JSON.parse(readFileSync(path, 'utf8'));
    writeFileSync(path, JSON.stringify({ ...file, peer: { name: 'earlier', file: 'gone.ts' } }));
  }
  expect(results.map((each) => unfixed(always(FAILING), [each]).length)).toEqual([1, 0]);
});

test.each([
  ['is missing', null],
  ['passes', PASSING],
])('if its file %s, its seed is run, but only in the same scenario', (_, file) => {
  expect(unfixed(always(FAILING), [past([file])])).toHaveLength(1);
  expect(unfixed({ ...always(FAILING), name: 'other' }, [past([file])])).toEqual([]);
});

test('a failure of an earlier release counts as repaired only if it has a file that passes', () => {
  const results = [past([PASSING, FAILING, null], { engine: { version: '0.15.0' } })];
  const { repaired } = findUnfixed(always(PASSING), {} as FuzzSpec, { results, unread: [] });
  expect(repaired).toEqual(['0'.repeat(16)]);
});

test('its seed is not run if its file fails, nor if an earlier campaign had the same run', () => {
  const unrunnable = always({ ...PASSING, faults: null });
  expect(unfixed(unrunnable, [past([FAILING]), past([null])])).toHaveLength(1);
  expect(() => unfixed(unrunnable, [past([null])])).toThrow(/null|faults/);
});

test('a walk is turned into decisions, and a timed run has none', () => {
  const [walk, timed] = ['portfolio@uniform', 'calm'].map((name) => {
    const scenario = { ...scenarioNamed(name), name: 'calm', peer: broken };
    return unfixed(scenario, [past([null])])[0];
  });
  expect(walk.decisions.length).toBeGreaterThan(0);
  expect([timed.decisions, timed.file.schedule.decisions]).toEqual([[], undefined]);
});

test('the failures of another peer, of a disabled check and of a known bug are left out', () => {
  const [scenario, history] = [always(FAILING), [past([FAILING])]];
  expect(unfixed(scenario, [past([FAILING], { peer: { name: 'other' } })])).toEqual([]);
  expect(unfixed(scenario, history, { rules: { checks: 'end-to-end' } })).toEqual([]);
  expect(unfixed(scenario, history, { known: knownOf(doubleVote, identityDigest) })).toEqual([]);
});

test('a known exception is matched with its line', () => {
  const known = knownOf(broken, identityDigest);
  expect(unfixed(always(FAILING, broken), [past([FAILING])], { known })).toEqual([]);
});

describe('with a baseline', () => {
  const known = [{ name: 'b.json', property: 'Vote Once', signature: 'rare', runs: 1 }];
  const baseline = { runs: 100, checks: ['Vote Once'], version: '' };
  const withViolations = (violations: number, knownRuns = {}) => [
    past([FAILING], { totals: { runs: 100, violations }, knownRuns }),
  ];

  test('a campaign that passed by chance has left nothing to fix', () => {
    expect(unfixed(always(FAILING), withViolations(9, { rare: 8 }), { known, baseline })).toEqual(
      [],
    );
  });

  test('the shards of a campaign are judged together', () => {
    const shard = past([FAILING], { firstSeed: 1, totals: { runs: 4, violations: 2 } });
    const other = past([], { firstSeed: 5, totals: { runs: 200, violations: 0 } });
    expect(
      [[shard], [shard, other]].map(
        (all) => unfixed(always(FAILING), all, { known, baseline }).length,
      ),
    ).toEqual([1, 0]);
  });

  test('a campaign that lacks a shard is judged only by its checks', () => {
    const totals = { runs: 4, violations: 2 };
    const [first, second] = [1, 5].map((firstSeed) =>
      past([FAILING], { firstSeed, totals, shardCount: 2 }),
    );
    const count = (all, checks = baseline.checks) =>
      unfixed(always(FAILING), all, { known, baseline: { ...baseline, checks } }).length;
    expect([count([first]), count([first], []), count([first, second])]).toEqual([0, 1, 1]);
  });

  test('what a shard has tolerated stays so, however often another shard has failed', () => {
    const shard = past([FAILING], { firstSeed: 1, totals: { runs: 100, violations: 1 } });
    const other = past([], { firstSeed: 101, totals: { runs: 100, violations: 90 } });
    expect(unfixed(always(FAILING), [shard, other], { known, baseline })).toEqual([]);
  });

  test('an excess that only the merged shards show must be fixed', () => {
    const shards = [1, 101].map((firstSeed) =>
      past([FAILING], { firstSeed, totals: { runs: 100, violations: 1 } }),
    );
    const spec = { known: [{ ...known[0], runs: 9 }], baseline };
    expect(unfixed(always(FAILING), [shards[0]], spec)).toEqual([]);
    expect(unfixed(always(FAILING), shards, spec)).toHaveLength(1);
    const edited = shards.map((each, at) => ({ ...each, inputs: { 'hosted code': String(at) } }));
    expect(unfixed(always(FAILING), edited, spec)).toEqual([]);
    const flagged = shards.map((each) => ({ ...each, inputs: { 'variable FAST': '1' } }));
    const unflagged = shards.map(({ firstSeed }) =>
      past([], { firstSeed, inputs: {}, totals: { runs: 200, violations: 0 } }),
    );
    expect(unfixed(always(FAILING), [...flagged, ...unflagged], spec)).toHaveLength(1);
    const cutShort = shards.map(({ firstSeed }) =>
      past([], { firstSeed, totals: { runs: 5, violations: 0 } }),
    );
    expect(unfixed(always(FAILING), [...shards, ...cutShort], spec)).toHaveLength(1);
    expect(unfixed(always(FAILING), [shards[0], { ...shards[1], shardCount: 3 }], spec)).toEqual(
      [],
    );
  });

  test('too many unseen failures, or one of another check, must be fixed', () => {
    expect(unfixed(always(FAILING), withViolations(9), { known, baseline })).toHaveLength(1);
    const other = { ...baseline, checks: [] };
    expect(unfixed(always(FAILING), withViolations(1), { known, baseline: other })).toHaveLength(1);
  });

  test('a known exception is matched without its line', () => {
    const spec = { known: knownOf(broken, portableDigest), baseline };
    expect(unfixed(always(FAILING, broken), withViolations(9), spec)).toEqual([]);
  });
});
