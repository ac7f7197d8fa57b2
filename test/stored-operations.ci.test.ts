/** The commands keep what a service's clients have asked, from a campaign to its saved regression. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { PACKAGE, runProgramAlone } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { writeFiles } from './write-files.ts';
import { runInFolder } from './command-in-folder.ts';

/** Makes a user's project with this peer, and returns a function that runs a command in it. */
function project(peer, start = runInFolder) {
  const cwd = writeFiles(temporaryFolder(), {
    'package.json': { type: 'module' },
    'peer.js': peer,
  });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
  async function cli(words, env = {}) {
    const { code, out, err } = await start(words.split(' '), { cwd, env });
    return { code, text: `${out} ${err}`.replaceAll(/\s+/g, ' ') };
  }
  return { cwd, cli };
}

const violates = (check) => ({ code: 1, text: expect.stringContaining(`VIOLATION of ${check}`) });

const BANK = `
import { raft, replicaOf } from 'raft-sim';
const initial = { ann: 5000, bob: 5000, cy: 5000, dee: 5000 };
const names = Object.keys(initial).slice(0, process.env.GROWN ? 4 : 3);
const transfer = (margin) => (all, { from, to, amount }) =>
  all[from] - amount < margin
    ? [all, 'insufficient']
    : [{ ...all, [from]: all[from] - amount, [to]: all[to] + amount }, 'ok'];
const service = {
  name: 'bank',
  initial,
  apply: transfer(0),
  replica: replicaOf({ initial, apply: transfer(process.env.BUG ? 1 : 0) }),
  request({ word }) {
    const from = (word >>> 0) % names.length;
    return { from: names[from], to: names[(from + 1) % names.length], amount: 1 + ((word >>> 8) % 6000) };
  },
};
export default { ...raft, name: 'bank', service };`;

test('the pass of an older file names the command after which it outlives an edit of `request`', async () => {
  const { cwd, cli } = project(BANK);
  cpSync('test/peers/saved/whole-balance.json', join(cwd, 'old.json'));
  const replay = 'replay old.json --peer peer.js';
  const save = 'save old.json --as old --directory . --force --peer peer.js';
  expect((await cli(replay)).text).toContain(save);
  expect(await cli(save)).toMatchObject({ code: 0 });
  expect(await cli(replay, { GROWN: '1', BUG: '1' })).toEqual(violates('Linearizability'));
  expect(await cli(replay, { GROWN: '1' })).toEqual({
    code: 0,
    text: expect.not.stringContaining('Warning'),
  });
});

/** The model and the replicas share the mistake that a transfer to oneself creates money. */
const MINT = `
import { raft, withInvariant } from 'raft-sim';
const names = ['ann', 'bob'];
const service = {
  name: 'bank',
  initial: { ann: 100, bob: 100 },
  apply: (all, { from, to, amount }) => [{ ...all, [from]: all[from] - amount, [to]: all[to] + amount }, 'ok'],
  request: ({ word }) => ({ from: names[word & 1], to: names[(word >>> 1) & 1], amount: 1 + ((word >>> 8) % 90) }),
};
export default withInvariant({ ...raft, service }, {
  name: 'Money Is Conserved',
  holds: (_, { service }) => service.ann + service.bob === 200,
});`;

test("a rule about the service's state is found, shrunk, saved and replayed", async () => {
  const { cwd, cli } = project(MINT);
  const broken = violates('Money Is Conserved');
  expect(await cli('fuzz peer.js --scenario calm --servers 1 --jobs 1')).toEqual(broken);
  const [shrunk] = readdirSync(join(cwd, 'failures/.shrunk'));
  const save = `save failures/.shrunk/${shrunk} --as mint --directory . --peer peer.js`;
  expect(await cli(save)).toMatchObject({ code: 0 });
  const { operations } = JSON.parse(readFileSync(join(cwd, 'mint.json'), 'utf8'));
  expect(operations.map(({ input }) => input.amount)).toEqual([1]);
  expect(await cli('replay mint.json --peer peer.js')).toEqual(broken);
});

/** The replica is wrong only for a Buffer, whose text differs from that of other bytes. */
const TEXTS = `
import { raft, replicaOf } from 'raft-sim';
const replica = replicaOf({ initial: 0, apply: (state, { put }) => [state, String(put) === 'hi'] });
const service = { name: 'texts', initial: 0, apply: (state) => [state, false], request: () => ({}), replica };
export default { ...raft, service };`;

const SCRIPT = `
import { recordSchedule } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
import peer from './peer.js';
const cluster = new Cluster(peer);
cluster.elect(1);
try {
  cluster.call(1, { put: Buffer.from('hi') });
} catch {
  recordSchedule('bytes.json', peer, cluster.schedule());
}`;

test('a scripted Buffer stays a Buffer in its file, and on the threads of a campaign', async () => {
  const { cwd, cli } = project(TEXTS, runProgramAlone);
  execFileSync(process.execPath, ['--input-type=module', '--eval', SCRIPT], { cwd });
  const save = 'save bytes.json --as bytes --directory saved --peer peer.js';
  expect(await cli(save)).toMatchObject({ code: 0 });
  expect(await cli('fuzz peer.js --regressions saved --seeds 1..1 --jobs 1')).toEqual({
    code: 1,
    text: expect.stringContaining('Linearizability'),
  });
});

/** Two correct stores whose clients send the same form of operation, within other bounds. With BUG, `wide` fails. */
const BOUNDED = `
import { raft, replicaOf, withInvariant } from 'raft-sim';
function bounded(least, check, margin = 0) {
  const apply = (_, { n }) => [n, 'ok'];
  const replica = replicaOf({ initial: 0, apply: (_, { n }) => [n, margin ? 'wrong' : 'ok'] });
  const service = { name: 'last', initial: 0, apply, replica, request: ({ word }) => ({ n: least + (word % 5) }) };
  const holds = (_, { service }) => service < least + 5;
  return withInvariant({ ...raft, name: 'from-' + least, service }, { name: check, holds });
}
export const wide = bounded(100, 'Below 105', process.env.BUG);
export const narrow = bounded(0, 'Below 5');`;

const CALL = `
import { recordSchedule } from 'raft-sim/property';
import { Cluster } from 'raft-sim/testing';
import { wide } from './peer.js';
const cluster = new Cluster(wide);
cluster.elect(1);
try {
  cluster.call(1, { n: 100 });
} catch {
  recordSchedule('call.json', wide, cluster.schedule());
}`;

test("the drawn and scripted operations of another peer's regressions raise no alarm", async () => {
  const { cwd, cli } = project(BOUNDED);
  const env = { ...process.env, BUG: '1' };
  const few = '--scenario calm --servers 1 --seeds 1..1 --jobs 1';
  await cli(`fuzz peer.js#wide ${few}`, env);
  const [shrunk] = readdirSync(join(cwd, 'failures/.shrunk'));
  execFileSync(process.execPath, ['--input-type=module', '--eval', CALL], { cwd, env });
  await cli(`save failures/.shrunk/${shrunk} --as drawn --peer peer.js#wide`, env);
  await cli('save call.json --as scripted --peer peer.js#wide', env);
  expect(await cli(`fuzz peer.js#narrow ${few} --no-shrink`)).toEqual({
    code: 0,
    text: expect.stringContaining('2 regressions of'),
  });
});
