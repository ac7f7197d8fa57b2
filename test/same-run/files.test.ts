// @isolated: it sets the globals of a page's worker.
/** A file gives its recorded run in the library and in the commands, whichever of them wrote it. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { expectSafe, recordSchedule, schedulesFrom, simulate } from '../../api/property/index.ts';
import { serve } from '../../explorer/engine/worker.ts';
import { keyValue, modernRaft, raft, runSchedule, scenarioNamed } from '../../index.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { Recording } from '../../record/recording.ts';
import { run as cli } from '../command-line.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { ciTest } from '../tiered-test.ts';
import { writeFiles } from '../write-files.ts';
import { MUTATES, template, templateModule, VOTES_BY_OPTION } from './peers.ts';
import { runInFolder } from '../command-in-folder.ts';

const config = { ...CALM_CONFIG, peers: 3, durationUs: 600_000, healAtUs: 600_000 };
const MINE = { scenario: 'mine', seed: 1, config, faults: [] };
const STORED = 'test/compatibility/stored';
const crash = (node, atUs) => ({ kind: 'crash', node, atUs, forUs: 50_000 });
const outcomeIn = (path) => JSON.parse(readFileSync(path, 'utf8')).expect;

function recorded(peer, schedule) {
  const path = join(temporaryFolder(), 'run.json');
  recordSchedule(path, peer, schedule);
  return path;
}

/** Starts the worker of a page, and returns its answer to the request for a replay. */
function replayInPage(schedule) {
  const answers = [];
  globalThis.postMessage = (answer) => answers.push(answer);
  globalThis.addEventListener = (_, listener) => listener({ data: { method: 'replay', args: [] } });
  serve({ schedule });
  return answers[0].value;
}

test('only a marked schedule adds the default service, and an own service wins', () => {
  const { schedule } = simulate(raft, MINE);
  const own = { ...keyValue, name: 'own' };
  expect(new Recording(raft, MINE).peer.service).toBeUndefined();
  expect(new Recording(raft, new Cluster(raft).schedule()).peer.service).toBeUndefined();
  expect(new Recording(raft, schedule).peer.service).toBe(keyValue);
  expect(new Recording({ ...raft, service: own }, schedule).peer.service).toBe(own);
});

test("a peer's own options do not keep another peer from running its result", () => {
  expect(simulate(raft, simulate(modernRaft, MINE).schedule).verdict).toBe('pass');
});

test.each([
  ['a name of its own', raft, MINE],
  ['a walk', raft, { ...MINE, ...scenarioNamed('chaos@uniform').draw({ high: 0, low: 1 }, 3) }],
  ["a Cluster's name", raft, { ...MINE, scenario: 'workbench' }],
  ["another peer's scenario", raft, { ...MINE, scenario: 'modern-chaos' }],
  ['a planted bug', scenarioNamed('bug-early-vote').peer, { ...MINE, scenario: 'chaos' }],
  ['faults out of order', raft, { ...MINE, faults: [crash(1, 400_000), crash(2, 0)] }],
  ['a fractional time', raft, { ...MINE, faults: [crash(1, 1e6 / 3)] }],
  [
    'decisions and clients',
    raft,
    { ...MINE, decisions: [{ do: 'timeout', node: 1, timer: 'election' }] },
  ],
  [
    'a high limit',
    raft,
    { ...MINE, config: { ...config, limits: { ...config.limits, maxEvents: 1e9 } } },
  ],
])('a schedule with %s is written, and repeats everywhere', async (_, peer, schedule) => {
  const path = recorded(peer, schedule);
  const { hash, property } = outcomeIn(path);
  const [stored] = schedulesFrom(path);
  expect(runSchedule(peer, stored).hash).toBe(hash);
  expect(replayInPage(stored)).toEqual({ hash, property });
  expect(await cli('replay', path)).toMatchObject({
    code: property === null ? 0 : 1,
    out: expect.stringContaining(hash),
  });
});

test('a setting that no file can hold causes a warning', () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
  recorded(raft, { ...MINE, config: { ...config, raft: { ...config.raft, maxInflight: 1e9 } } });
  expect(warn.mock.calls.map(([, { code }]) => code)).toEqual(['RAFT_SIM_UNREADABLE']);
});

test('a file of format 9 gets the service of its scenario', () => {
  const file = JSON.parse(readFileSync(recorded(raft, MINE), 'utf8'));
  const old = {
    ...file,
    formatVersion: 9,
    scenario: 'chaos',
    fallbackScenario: undefined,
    config: { ...file.config, defaultService: undefined },
  };
  const [schedule] = schedulesFrom(writeFiles(temporaryFolder(), { 'old.json': old }));
  expect(runSchedule(raft, schedule).hash).toBe(file.expect.hash);
  expect(new Recording(raft, schedule).peer.service).toBe(keyValue);
});

test('a failure that needs frozen states fails wherever its file is run', async () => {
  const peer = await template(MUTATES);
  expect(runSchedule(peer, MINE).verdict).toBe('pass');
  const schedule = structuredClone(schedulesFrom(recorded(peer, MINE))[0]);
  const simulated = simulate(peer, schedule, { failures: null });
  for (const { violation } of [simulated, runSchedule(peer, schedule, { strict: undefined })])
    expect(violation?.property).toBe('Peer Contract');
  expect(() => expectSafe(simulated)).toThrow('Peer Contract');
  expect(runSchedule(peer, schedule, { strict: false }).verdict).toBe('pass');
});

test('the stored file of format 10 repeats', () => {
  const path = `${STORED}/0.11.0/election.json`;
  expect(runSchedule(raft, schedulesFrom(path)[0]).hash).toBe(outcomeIn(path).hash);
});

test("crash-points opens a Cluster's file of format 9", async () => {
  const file = JSON.parse(readFileSync(`${STORED}/0.11.0/crash-points-of-0.10.0.json`, 'utf8'));
  const folder = writeFiles(temporaryFolder(), { 'old.json': { ...file, scenario: 'workbench' } });
  expect(
    await cli('crash-points', join(folder, 'old.json'), '--limit', '1', '--jobs', '1'),
  ).toMatchObject({ code: 0 });
});

ciTest('the file of a search holds the configured options', async () => {
  const options = { generous: { default: false } };
  const folder = writeFiles(dirname(templateModule(VOTES_BY_OPTION)), {
    'config.ts': `import { raft } from './peer.ts';
      export default { peer: { ...raft, options: ${JSON.stringify(options)} }, options: { generous: true } };`,
  });
  const path = join(folder, 'found.json');
  const flags = '--depth 6 --crashes 0 --proposals 0 --config'.split(' ');
  expect(
    await runInFolder(['search', ...flags, join(folder, 'config.ts'), '-o', path]),
  ).toMatchObject({ code: 1 });
  const peer = { ...(await template(VOTES_BY_OPTION)), options };
  expect(runSchedule(peer, schedulesFrom(path)[0])).toMatchObject({
    verdict: 'violation',
    hash: outcomeIn(path).hash,
  });
});
