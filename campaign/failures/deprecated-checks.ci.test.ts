/** Known failures and results from before 0.14.0 keep the checks with which they were found, wherever they are stored. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { run } from '../../index.ts';
import { fileOfRun } from '../../project/files/recorded-run.ts';
import { resolveSubject } from '../../scenarios/resolve-subject.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { run as runCommand } from '../../test/command-line.ts';
import { editedSecond } from '../../test/edited-peers.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { replayRegressions } from '../corpus/round.ts';
import { mergeResults } from '../journal/merge.ts';
import { crashPointsKind } from '../kinds/crash-points/definition.ts';
import { withBaselineRules } from '../kinds/fuzz/baseline-rules.ts';
import { fuzzKind } from '../kinds/fuzz/definition.ts';
import { retryRequest } from '../kinds/fuzz/earlier.ts';
import { markFormerChecks } from './deprecated-checks.ts';
import { readKnown } from './known.ts';
import { replay } from './replay.ts';

const INSTALL = "server.effects.push({ type: 'applySnapshot', snapshot });";
const peer = editedSecond([INSTALL, `${INSTALL} server.state.lastApplied = snapshot.index;`]);
const POPULATION = { scenario: 'adaptive-5', servers: { min: 3, max: 3 } };
const FALL = 'Monotone Applied';
const STRICT = { with: ['Uncorrected Checks'] };

function known(text) {
  const path = join(temporaryFolder(), 'known.json');
  writeFileSync(path, text);
  return readKnown(path, peer, POPULATION);
}

test.each([
  ['0.13.0', [FALL], STRICT.with],
  ['0.13.0', ['State Machine Safety'], STRICT.with],
  ['0.13.0', [], undefined],
  ['0.14.0', [FALL], undefined],
  ['0.14.0', markFormerChecks([FALL], STRICT), STRICT.with],
])('a baseline of %s with %j enables %j', (version, checks, enabled) => {
  const identities = checks.length > 0 ? [{ identity: '0123456789abcdef', checks, runs: 1 }] : [];
  const spec = known(
    JSON.stringify({
      format: 'raft-sim/report',
      engine: { version },
      peer: { name: peer.name },
      scenario: POPULATION.scenario,
      counts: { runs: 9 },
      baseline: { servers: POPULATION.servers, identities },
    }),
  );
  const scenario = resolveSubject({ source: 'test', peer, scenario: 'adaptive-5' });
  expect(withBaselineRules({ ...spec, peersMax: 3 }, scenario).baselineRules?.with).toEqual(
    enabled,
  );
});

test('a schedule of 0.13.0 stays known, and enables the rule', () => {
  const strict = toDecisions(
    peer,
    run(peer, { seed: 'adaptive-5:451', ...STRICT }).schedule,
  ).schedule;
  const file = fileOfRun(peer, strict, replay(peer, strict, 'test'));
  const schedule = { ...strict, config: { ...strict.config, with: undefined } };
  const stored = (version) =>
    printScheduleFile({ ...file, schedule, engine: { ...file.engine, version } });
  expect(known(stored('0.13.0'))).toMatchObject({
    known: [{ property: FALL }],
    baselineRules: STRICT,
  });
  expect(known(stored('0.14.0'))).toEqual({ known: [] });
});

test("a regression's related runs have the rule of the known failures", async () => {
  const { schedule: whole } = toDecisions(peer, run(peer, { seed: 'adaptive-5:451' }).schedule);
  const schedule = { ...whole, decisions: [] };
  const passing = fileOfRun(peer, schedule, replay(peer, schedule, 'test'));
  const file = { ...passing, expect: { ...passing.expect, property: FALL } };
  const scenario = resolveSubject({ source: 'test', peer, scenario: 'adaptive-5' });
  const regressions = [{ name: 'a', path: 'a.json', file, decisions: [], scenario }];
  const stale = async (baselineRules) => {
    const { totals } = await replayRegressions(
      { scenario, spec: { known: [], baselineRules }, regressions, maxFailures: 1 },
      { interrupt: new AbortController().signal },
    );
    return totals.stale;
  };
  expect(await stale(undefined)).toEqual([]);
  expect(await stale(STRICT)).toEqual([expect.stringContaining(`runs still violate ${FALL}`)]);
});

test.each([
  [{}, ['Voter Keeps Timer']],
  [{ baselineRules: STRICT }, ['Voter Keeps Timer', ...STRICT.with]],
])('a campaign with %j retries an earlier failure with %j', (spec, enabled) => {
  const scenario = resolveSubject({ source: 'test', peer, scenario: 'adaptive-5' });
  const file = { schedule: { config: { with: [...STRICT.with, 'Voter Keeps Timer'] } } };
  const origin = { scenario: scenario.name, peersMin: 3, peersMax: 3, seed: 1n };
  const { files } = retryRequest(scenario, spec, [file], origin);
  expect(files[0].schedule.config.with).toEqual(enabled);
});

test.each([
  ['0.13.0', {}, STRICT],
  [
    '0.13.0',
    { baselineRules: { without: ['Leader Votes'] } },
    { without: ['Leader Votes'], ...STRICT },
  ],
  ['0.14.0', { known: [{ property: FALL }] }, undefined],
  // This campaign has dropped the rule of its baseline with --without.
  ['0.14.0', { baseline: { checks: markFormerChecks([FALL], STRICT) } }, undefined],
])('a journal of %s with %j gets the rules %j', (version, spec, rules) => {
  expect(fuzzKind.migrateRequest({ spec }, version, {}).spec.baselineRules).toEqual(rules);
});

test.each([
  [undefined, STRICT],
  [{ without: ['Leader Votes'] }, { without: ['Leader Votes'], ...STRICT }],
])('a shard with the rules %j and an older one are merged with %j', (baselineRules, joined) => {
  const shards = [{ spec: { baselineRules } }, fuzzKind.migrateRequest({ spec: {} }, '0.13.0', {})];
  for (const [first, second] of [shards, shards.toReversed()])
    expect(fuzzKind.joinRequests(first, second).spec.baselineRules).toEqual(joined);
});

test.each(['fuzz', 'coverage'])(
  '%s continues a result of 0.13.0 with the rule',
  async (command) => {
    const result = async (seeds, folder = temporaryFolder()) => {
      await runCommand(command, '--scenario', 'calm', '--seeds', seeds, '--results', folder);
      const path = join(
        folder,
        readdirSync(folder).find((each) => each.endsWith('.journal')),
      );
      return { folder, path, journal: JSON.parse(readFileSync(path, 'utf8')) };
    };
    // An unfinished journal ends with a whole chunk of seeds.
    const { done } = (await result('1..4')).journal;
    const { folder, path, journal } = await result('1..5');
    const engine = { ...journal.engine, version: '0.13.0' };
    const owner = { pid: process.pid, started: '1' };
    writeFileSync(path, JSON.stringify({ ...journal, engine, owner, done, ended: false }));
    expect((await result('1..5', folder)).journal).toMatchObject({
      ended: true,
      request: { baselineRules: STRICT },
    });
  },
);

test.each([
  ['0.13.0', STRICT.with],
  ['0.14.0', undefined],
])('crash points of %s are numbered in a run with %j', async (version, enabled) => {
  const folder = temporaryFolder();
  await runCommand(
    'crash-points',
    'calm:1',
    '--limit',
    '1',
    '--decisions',
    '20',
    '--results',
    folder,
  );
  const path = join(
    folder,
    readdirSync(folder).find((each) => each.endsWith('.journal')),
  );
  const journal = JSON.parse(readFileSync(path, 'utf8'));
  writeFileSync(path, JSON.stringify({ ...journal, engine: { ...journal.engine, version } }));
  const { base } = await crashPointsKind.restore(mergeResults(crashPointsKind, [path]), {});
  expect(base.schedule.config.with).toEqual(enabled);
});
