/** The language's built-ins stay inside the simulation, on any machine. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { bundleGuest } from '../../host/bundle/bundle.ts';
import { MAIN } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';

const NEUTRAL = { TZ: 'UTC', LC_ALL: 'en_US.UTF-8' };
const BERLIN = { TZ: 'Europe/Berlin', LC_ALL: 'sv_SE.UTF-8' };
const NEW_YORK = { TZ: 'America/New_York', LC_ALL: 'tr_TR.UTF-8' };

const quoted = (path) => JSON.stringify(resolve(path));
const USES = `import * as uses from ${quoted('test/built-ins/uses.js')};`;
const ALL_RESULTS = 'Promise.all(Object.values(uses).map((use) => use()))';

function runNode(machine, args, cwd?) {
  const env = { ...process.env, ...machine };
  return execFileSync(process.execPath, args, { cwd, env, encoding: 'utf8', maxBuffer: Infinity });
}

function onNode(machine, imports, expression) {
  const code = `${imports} console.log(JSON.stringify(await ${expression}));`;
  return JSON.parse(runNode(machine, ['--input-type=module', '-e', code]));
}

/** Returns what `expression` has resolved to after the first step of an HTTP program, or null. */
async function inRealm(machine, expression) {
  const folder = writeFiles(temporaryFolder(), {
    'adapter.js': 'export default ({ launch }) => launch({ address: (n) => `localhost:${n}` });',
    'main.mjs': `${USES} Promise.resolve(${expression}).then(console.log);`,
  });
  const main = join(folder, 'main.mjs');
  const { runtime, guest } = await bundleGuest(join(folder, 'adapter.js'), {}, { main });
  writeFiles(folder, { 'scripts.js': `${runtime.text}\n${guest.text}\nraftSim` });
  const start = { kind: 'start', id: 1, peers: [1], isTyped: true, startedMs: 0 };
  const step = `import fs from 'node:fs'; import vm from 'node:vm';
    const scripts = fs.readFileSync(${quoted(join(folder, 'scripts.js'))}, 'utf8');
    const inside = vm.runInNewContext(scripts, {}, { microtaskMode: 'afterEvaluate' });
    const start = ${JSON.stringify(start)};
    let result = null;
    const port = { print: ([value]) => (result = value), fail: console.log, nowMs: () => 1.5 };
    inside.act(inside.create(port, start), start);`;
  return onNode(machine, step, 'result');
}

test('each built-in of Node is classified', () => {
  const classified = readFileSync('test/built-ins/classified.txt', 'utf8')
    .match(/^[\w.]*: .*/gm)!
    .map((line) => line.split(': '))
    .flatMap(([prefix, names]) => names.split(' ').map((name) => prefix + name));
  const imports = `import vm from 'node:vm'; import { listBuiltIns } from ${quoted('test/built-ins/list.js')};`;
  const found = onNode(NEUTRAL, imports, "listBuiltIns(vm.runInNewContext('globalThis'))");
  expect(found).toEqual(expect.arrayContaining(['Array.fromAsync', 'Temporal.Now.instant']));
  expect(found.filter((path) => !classified.includes(path))).toEqual([]);
});

test('a realm on any machine gives the results of Node with UTC and en-US, within a step', async () => {
  const expected = onNode(NEUTRAL, USES, ALL_RESULTS);
  for (const machine of [BERLIN, NEW_YORK])
    expect(await inRealm(machine, ALL_RESULTS)).toEqual(expected);
});

test('Temporal.Now reads the virtual clock', async () => {
  const readings =
    'Object.getOwnPropertyNames(Temporal.Now).map((name) => [name, Temporal.Now[name]()])';
  expect(Object.fromEntries(await inRealm(BERLIN, readings))).toEqual({
    instant: '2023-11-14T22:13:20.0015Z',
    plainDateISO: '2023-11-14',
    plainDateTimeISO: '2023-11-14T22:13:20.0015',
    plainTimeISO: '22:13:20.0015',
    timeZoneId: 'UTC',
    zonedDateTimeISO: '2023-11-14T22:13:20.0015+00:00[UTC]',
  });
});

test('a class that uses each built-in has one hash in two time zones and two locales', () => {
  const folder = writeFiles(temporaryFolder(), {
    'peer.ts': `import { hostRaft } from 'raft-sim/host';
      export default await hostRaft({ entry: new URL('./adapter.ts', import.meta.url) });`,
    'adapter.ts': `${USES} import { crc32 } from 'node:zlib';
      import boot from ${quoted('examples/class/adapter.ts')};
      export default async (runtime) => {
        await using stack = new AsyncDisposableStack();
        await using generator = (async function* () {})();
        const now = Temporal.Now.zonedDateTimeISO();
        const results = [uses.dates(), uses.locales(), await uses.fromAsync(), await uses.disposal(),
          now, now.toLocaleString(), Date(), new Date().toLocaleString(),
          new Date(0).toTemporalInstant().toLocaleString()];
        // The results decide when the server starts, and so they are part of the hash.
        await new Promise((done) => setTimeout(done, crc32(JSON.stringify(results)) % 100));
        return boot(runtime);
      };`,
  });
  const args = [MAIN, 'replay', 'calm:1', '--peer', 'peer.ts', '--servers', '3'];
  const hashOn = (machine) => /Hash\W+([\da-f]{8,})/.exec(runNode(machine, args, folder))![1];
  expect(hashOn(BERLIN)).toBe(hashOn(NEW_YORK));
});
