import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { thisEngine } from '../../../project/files/this-engine.ts';
import { createRaftPeer, raft } from '../../../raft/index.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { writeFiles } from '../../../test/write-files.ts';
import { replayLastFailed } from './last-failed.ts';

const saved = {
  ...JSON.parse(readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8')),
  engine: thisEngine(),
};

/** Stored runs, by what they do with a peer that votes twice. */
const RUNS = {
  fails: saved,
  passes: { ...saved, decisions: saved.decisions.slice(0, 1) },
  'reaches a limit': {
    ...saved,
    config: { ...saved.config, limits: { ...saved.config.limits, maxEvents: 2 } },
  },
  'fails otherwise': { ...saved, expect: { ...saved.expect, property: 'Log Matching' } },
  'is damaged': '{',
};
type RunName = keyof typeof RUNS;

/** A scenario whose every seed gives one of those runs. */
function scenarioOf(name: RunName) {
  const { config, faults, decisions } = RUNS[name];
  const peer = createRaftPeer({ mayVoteFor: () => true });
  return { ...scenarioNamed('canary'), peer, draw: () => ({ config, faults, decisions }) };
}

function failureOf(original: RunName, shrunk?: RunName) {
  const files = { 'a.json': RUNS[original], ...(shrunk && { '.shrunk/a.json': RUNS[shrunk] }) };
  const file = join(writeFiles(temporaryFolder(), files), 'a.json');
  return { property: 'Vote Once', scenario: 'canary', seed: '1', servers: 2, options: '{}', file };
}

/** Returns the outcome, together with what the host was told. */
async function replay(
  failures,
  { spec = {}, interrupt = new AbortController().signal, ...request } = {},
) {
  const [told, details] = [[], []];
  const outcome = await replayLastFailed(
    {
      scenario: scenarioOf('passes'),
      spec: { scenario: 'canary', peersMin: 2, peersMax: 2, firstSeed: 1n, lastSeed: 1n, ...spec },
      maxFailures: 1,
      failuresDirectory: temporaryFolder(),
      ...request,
    },
    failures,
    {
      interrupt,
      onStatus(_, { status, reason }) {
        told.push(status);
        details.push(reason);
      },
      onFailure: ({ replays = 'seed' }) => told.push(`reported ${replays}`),
      onSettled: () => told.push('settled'),
    },
  );
  return { ...outcome, told, details };
}

test.each<[RunName, RunName | undefined, string[]]>([
  ['fails', undefined, ['failing', 'reported original']],
  ['fails', 'fails', ['failing', 'reported shrunk']],
  ['fails', 'passes', ['failing', 'reported original']],
  ['passes', 'fails otherwise', ['failing', 'reported original']],
  ['passes', undefined, ['repaired', 'settled']],
  ['passes', 'is damaged', ['repaired', 'settled']],
  ['is damaged', 'passes', ['repaired', 'settled']],
  ['is damaged', undefined, ['inapplicable', 'settled']],
  ['passes', 'reaches a limit', ['unfinished']],
])('if the original run %s and the shrunk one %s: %j', async (original, shrunk, told) => {
  const [failed, limited] = ['failing', 'unfinished'].map((status) => Number(told[0] === status));
  expect(await replay([failureOf(original, shrunk)])).toMatchObject({
    told,
    failed,
    limited,
    error: null,
  });
});

test.each([
  [{ file: null }, {}, 'its file could not be written'],
  [{ options: '{"preVote":true}' }, {}, 'the configured options have changed'],
  [{ servers: 1 }, {}, '--servers excludes its cluster of 1'],
  [{ servers: 3 }, {}, '--servers excludes its cluster of 3'],
  [
    {},
    {
      scenario: { ...scenarioOf('passes'), peer: raft },
      spec: { rules: { without: ['Vote Once'] } },
    },
    'Vote Once is disabled',
  ],
])('a failure with %j may no longer apply', async (change, request, detail) => {
  expect(await replay([{ ...failureOf('fails'), ...change }], request)).toMatchObject({
    told: ['inapplicable', 'settled'],
    details: [detail],
  });
});

test('--servers excludes nothing in a scenario of a fixed size', async () => {
  const request = {
    scenario: { ...scenarioOf('passes'), size: 2 },
    spec: { peersMin: 3, peersMax: 5 },
  };
  expect((await replay([failureOf('fails')], request)).failed).toBe(1);
});

test.each<[RunName, string, object]>([
  ['fails', 'canary', { told: ['failing', 'reported seed'], failed: 1 }],
  ['reaches a limit', 'canary', { told: ['unfinished'], limited: 1 }],
  ['fails', 'chaos', { told: ['repaired', 'settled'], failed: 0 }],
])(
  'the seed of a failure whose file passes %s, and was one of %s',
  async (name, scenario, expected) => {
    expect(
      await replay([{ ...failureOf('passes'), scenario }], { scenario: scenarioOf(name) }),
    ).toMatchObject(expected);
  },
);

test.each([1, 2])(
  'with room for %i failures, all get a status and one bug gets one report',
  async (maxFailures) => {
    const failures = [failureOf('fails'), failureOf('fails otherwise'), failureOf('passes')];
    expect(await replay(failures, { maxFailures })).toMatchObject({
      told: ['failing', 'failing', 'repaired', 'settled', 'reported original'],
      failures: [{ source: 'seed canary:1' }],
      failed: 2,
    });
  },
);

test('only a known failure of the same identity settles one that still fails', async () => {
  const failures = [failureOf('fails')];
  const [digest] = (await replay(failures, { maxFailures: 2 })).signatures;
  const knowing = (entry) =>
    replay(failures, { spec: { known: [{ name: 'old.json', ...entry }] } });
  expect(await knowing({ signature: digest })).toMatchObject({
    told: ['known', 'settled'],
    details: ['it fails like old.json'],
  });
  expect((await knowing({ signature: 'another' })).failed).toBe(1);
});

test('an interrupt or an error settles nothing', async () => {
  const failures = [failureOf('passes')];
  expect((await replay(failures, { interrupt: AbortSignal.abort() })).told).toEqual([]);
  expect(await replay(failures, { spec: { rules: { with: ['No Such Check'] } } })).toMatchObject({
    told: [],
    error: { code: 'E_SCHEMA' },
  });
});
