/** `fuzz --known` with the report of an earlier campaign. Edits of its counts stand for new bugs. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { IDENTITY_VERSION } from '../../../campaign/failures/baseline.ts';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { withoutSpeed } from '../../../test/timeless.ts';
import { applyBaseline, countsForBaseline, looseMatchRow } from './baseline.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const folder = temporaryFolder();
const path = join(folder, 'baseline.json');
const FUZZ = ['fuzz', '--scenario', 'canary@uniform', '--no-shrink', '--seeds', '1..12'];
const OUTPUT = ['--failures', join(folder, 'failures')];
let report;

beforeAll(async () => {
  await run(...FUZZ, ...OUTPUT, '--max-failures', '100', '--reporter', `json=${path}`);
  report = JSON.parse(readFileSync(path, 'utf8'));
});

/** Writes the baseline with other identities and another number of runs, and returns its option. */
function edited(identities, runs = 12, more = {}) {
  const file = join(temporaryFolder(), 'edited.json');
  const baseline = { ...report.baseline, identities };
  writeFileSync(file, JSON.stringify({ ...report, counts: { runs }, baseline, ...more }));
  return ['--known', file];
}

async function fuzz(...args) {
  const { code, out } = await run(...FUZZ, ...OUTPUT, ...args);
  return { code, out: out.replaceAll(/\s+/g, ' ') };
}

/** Other failures of the same checks, each seen once. */
const rare = (length) =>
  Array.from({ length }, (_, at) => ({
    identity: String(at).padStart(16, '0'),
    checks: report.baseline.identities.flatMap(({ checks }) => checks),
    runs: 1,
  }));

test('the same rates pass, with the limit and a warning about their share', async () => {
  const { violations } = report.counts;
  expect(violations).toBeGreaterThan(2);
  const { code, out } = await fuzz('--known', path, '--verbose');
  expect(out).toContain(
    `${violations} of 12 runs failed in known ways; before, ${violations} of 12`,
  );
  expect(out).toMatch(/a rarer, similar bug can hide.* over a fifth of the runs/);
  expect([code, out.includes('VIOLATION')]).toEqual([0, false]);
  expect((await fuzz('--known', path)).out).toMatch(
    /over a fifth of the runs.*Not tested .*rare bugs/,
  );
});

test('a known failure that has become more frequent is INCOMPLETE', async () => {
  const { code, out } = await fuzz(...edited(report.baseline.identities, 12_000));
  expect([code, out]).toEqual([
    6,
    expect.stringMatching(/INCOMPLETE: a known failure .* has risen/),
  ]);
});

const EARLIER = { engine: { version: '0.9.0' } };

test('a baseline of an earlier release keeps its failures and rates, and asks for a new one', async () => {
  const known = edited(report.baseline.identities, 12, EARLIER);
  expect(await fuzz(...known)).toEqual({
    code: 0,
    out: expect.stringMatching(/0\.9\.0 wrote the baseline.* Record .*json=\S*edited\.json/),
  });
  expect((await fuzz(...edited(report.baseline.identities, 12_000, EARLIER))).code).toBe(6);
});

ciTest('a baseline of an earlier release disables no check', async () => {
  const cwd = temporaryFolder();
  writeFileSync(
    join(cwd, 'peer.mjs'),
    `import { raft } from 'raft-sim';
    export default { ...raft, view(state) {
      const view = raft.view(state);
      return view.role === 'follower' && view.leader > 1 ? { ...view, leader: 1 } : view;
    } };`,
  );
  const baseline = { ...report.baseline, servers: { min: 3, max: 3 } };
  const known = edited([], 12, { ...EARLIER, scenario: 'adaptive-4', baseline });
  const args = 'fuzz peer.mjs --scenario adaptive-4 --servers 3 --runs 8 --jobs 1 --no-shrink';
  const { code, out } = await runInFolder([...args.split(' '), ...known], { cwd });
  expect([code, out]).toEqual([1, expect.stringMatching(/baseline violated Leader Truth/)]);
});

test("a rise against another release's baseline is a reason against a pass", () => {
  const spec = {
    scenario: 'adaptive-5',
    known: [{ name: 'a.json', property: 'A', signature: 'a', runs: 1 }],
    baseline: { runs: 1000, checks: ['A'], version: '0.15.0' },
  };
  const totals = { runs: 1000, violations: 90 };
  const { risen } = applyBaseline({ spec, totals, knownRuns: { a: 90 }, found: [] }, {});
  expect(risen).toEqual([
    expect.stringMatching(/risen to 90 runs.*this release meets it more often/),
  ]);
});

ciTest('a new check fails, and so do more unseen failures than the baseline predicts', async () => {
  const others = rare(12).map((each) => ({ ...each, checks: ['Other'] }));
  expect(await fuzz(...edited(others))).toEqual({
    code: 1,
    out: expect.stringContaining('no run of the baseline violated'),
  });
  expect(await fuzz(...edited([{ ...rare(1)[0], runs: 5 }]))).toEqual({
    code: 1,
    out: expect.stringMatching(/New \d+ runs failed in ways that the baseline lacks/),
  });
});

test('unseen failures within chance pass, and are saved and listed apart', async () => {
  const { code, out } = await run(...FUZZ, ...OUTPUT, ...edited(rare(12)), '--reporter', 'json');
  const { failures, tolerated, summary } = JSON.parse(out);
  expect([code, failures, summary]).toEqual([0, [], expect.stringContaining('in an unseen way')]);
  expect(existsSync(tolerated[0].file)).toBe(true);
});

ciTest('a campaign that a failure stops tolerates nothing, and is no baseline', async () => {
  const stopped = join(folder, 'stopped.json');
  const args = [...edited(rare(12)), '--max-failures', '1', '--reporter', `json=${stopped}`];
  expect((await fuzz(...args)).code).toBe(1);
  const { code, err } = await run(...FUZZ, '--known', stopped);
  expect([code, err]).toEqual([3, expect.stringContaining('--max-failures 1000')]);
});

ciTest('shards leave the rates to merge, which agrees with one campaign', async () => {
  const results = join(folder, 'results');
  const known = edited(report.baseline.identities, 12_000);
  for (const shard of ['1/2', '2/2']) {
    const { out } = await run(...FUZZ, ...known, '--shard', shard, '--results', results);
    expect(out).not.toContain('has risen');
  }
  const [merged, alone] = [await run('merge', results), await run(...FUZZ, ...OUTPUT, ...known)];
  expect([merged.code, withoutSpeed(merged.out)]).toEqual([6, withoutSpeed(alone.out)]);
  const { out } = await run('merge', results, '--reporter', 'json');
  expect(JSON.parse(out).baseline).toEqual(report.baseline);
});

ciTest('--since does not hold a tolerated failure against the next campaign', async () => {
  const args = [...FUZZ.slice(0, -2), '--time', '1ms', '--since', join(folder, 'history')];
  const known = edited(rare(12));
  await run(...FUZZ, ...known, '--results', join(folder, 'history'));
  const { out } = await run(...args, ...known);
  expect(out).not.toContain('earlier campaign');
  expect((await run(...args, ...edited([]))).out).toContain('earlier campaign');
});

test('a new baseline names the version of its identities, so that its stalls are matched exactly', () => {
  expect(report.baseline.identityVersion).toBe(IDENTITY_VERSION);
});

test.each([
  [{ exact: 5 }, {}, false],
  [
    { exact: 5, loose: 2 },
    {},
    expect.stringMatching(/^2 runs matched .*; record the baseline again$/),
  ],
])('of the known runs %j, only the loose matches cause a warning', (knownRuns, baseline, text) => {
  const known = [{ signature: 'exact' }, { signature: 'loose', symptom: 'no leader' }];
  expect(looseMatchRow({ spec: { known, baseline }, knownRuns })).toEqual([
    'Warning',
    text,
    'yellow',
  ]);
});

test.each([
  ['interrupt', 1, 100, 1],
  ['interrupt', 1, 1, undefined],
  ['time', 1, 1, undefined],
  ['interrupt', 0, 100, undefined],
])(
  'after an end by %s, with %i counted of at most %i failures, the baseline has %p identities',
  (endedBy, violations, maxFailures, expected) => {
    const failing = [{ identity: 'a', portable: 'a', seeds: [1n] }].slice(0, violations);
    const outcome = { spec: {}, endedBy, totals: { violations }, failing, found: [{ seed: 1n }] };
    expect(countsForBaseline(outcome, maxFailures)?.identities.length).toBe(expected);
  },
);
