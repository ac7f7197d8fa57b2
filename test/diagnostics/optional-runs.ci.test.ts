/** Code that only a diagnostic would reach changes no verdict, and leaves no file, at any entry point. */
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { projectWith } from '../linked-project.ts';
import { ended } from '../program.ts';

/** No requested run restarts a server, but the run with known answers does. */
const adapterWith = (onRestart) => `import boot from './adapter.ts';
export default async (runtime) => {
  if (runtime.storage.term > 0) { ${onRestart} }
  const guest = await boot(runtime);
  return { ...guest, show: () => ({ ...guest.show(), ...(runtime.others.length === 1 && guest.show().term > 0 && { role: 'leader' }) }) };
};`;

const FILES = {
  'package.json': { type: 'module' },
  'adapter.ts': readFileSync('examples/class/adapter.ts', 'utf8'),
  'raft.ts': readFileSync('examples/class/raft.ts', 'utf8'),
  'harmless.js': adapterWith(''),
  'hangs.js': adapterWith('for (;;);'),
  'leaks.js': adapterWith('for (const all = []; ; ) all.push(new Array(100_000).fill(0));'),
  'aborts.js': adapterWith("'x'.repeat(2 ** 28).split('');"),
  'throws.js': adapterWith("throw new Error('no restart');"),
  // Only the search for swallowed errors wraps the handlers of rejections.
  'stalls.js': `import boot from './adapter.ts';
    export default (runtime) => {
      while (String(Promise.prototype.then).includes('caught'));
      return boot({ ...runtime, call: async () => runtime.id() });
    };`,
  'swallows.js': `import boot from './adapter.ts';
    export default (runtime) => boot({ ...runtime, call: async () => runtime.id() });`,
  'tool.js': `import { writeFileSync } from 'node:fs';
    export { raft } from 'raft-sim';
    writeFileSync('tool-ran', '');`,
  'peer.js': `import { hostRaft } from 'raft-sim/host';
    if (process.env.CLAIMS && process.getBuiltinModule('worker_threads').isMainThread)
      process.getBuiltinModule('fs').writeFileSync('main-' + process.pid, '');
    if (process.env.RAFT_SIM_TRACING) (0, eval)(process.env.IN_CHILD);
    export const tool = () => import('./tool.js');
    export const options = { name: 'mine', entry: new URL(process.env.ADAPTER + '.js', import.meta.url), showsLog: true };
    export default await hostRaft({ ...options, ...(process.env.CLAIMS && { claims: () => undefined }) });`,
  'computed.js': `export default (await import(new URL('peer.js', import.meta.url))).default;`,
  'main.js': `import childProcess from 'node:child_process';
    import { syncBuiltinESMExports } from 'node:module';
    import * as fc from 'fast-check';
    import { fuzz } from 'raft-sim';
    import { hostRaft } from 'raft-sim/host';
    import { expectSafe, runs, schedules, simulate } from 'raft-sim/property';
    import { Cluster } from 'raft-sim/testing';
    import imported, { options } from './peer.js';
    const skipped = () => import('./tool.js');
    const servers = Number(process.argv[2]);
    const peer = process.env.CLAIMS === 'here' ? await hostRaft({ ...options, claims: () => undefined }) : imported;
    if (servers === 3) childProcess.spawnSync = () => process.exit(70);
    syncBuiltinESMExports();
    const check = (any, test) => fc.assert(fc.property(any, test), { seed: 1, numRuns: 1, endOnFailure: true });
    const calm = schedules({ faults: [], peers: { min: servers, max: servers }, durationUs: { min: 1e6, max: 1e6 } });
    const entryPoints = {
      fuzz() {
        const { verdict, summary } = fuzz(peer, { scenario: 'calm', servers, runs: 1, shrink: false });
        if (verdict !== 'pass') throw new Error(summary);
      },
      runs: () => check(runs(peer, { scenario: 'calm', servers }), expectSafe),
      simulate: () => check(calm, (schedule) => expectSafe(simulate(peer, schedule))),
      Cluster() {
        const cluster = new Cluster(peer, { servers });
        cluster.timeout(1), cluster.settle();
      },
    };
    for (const name of process.argv.slice(3)) {
      try {
        await entryPoints[name]();
      } catch (error) {
        console.log('FAILED:' + name, (error.cause ?? error).message);
        process.exitCode = 1;
      }
    }`,
};

let project;
let folders = 0;
beforeAll(() => void (project = projectWith(FILES)));

const OMITTED = /The (?:run with known answers|search for swallowed errors) was omitted: [^.]+/g;

/** Runs Node in a new folder. The `outcome` is all that an optional run must leave alone. */
async function run(env, words) {
  const cwd = join(project, String(folders++));
  mkdirSync(cwd);
  const options = { cwd, env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] };
  const { code, out, err } = await ended(spawn(process.execPath, words.split(' '), options));
  const text = (out + err).replaceAll(/\s+/g, ' ');
  // The name of a property's file depends on the digest of the code.
  const files = readdirSync(cwd, { recursive: true }).map((name) =>
    name.replace(/property-\w+/, ''),
  );
  const verdicts = out.match(/FAILED:\w+|PASS|VIOLATION of \w+|calm:\d+/g);
  return {
    outcome: { code, files: files.toSorted((a, b) => a.localeCompare(b)), verdicts },
    omitted: [...new Set(text.match(OMITTED))],
    text,
  };
}

const PROGRAM = '../node_modules/raft-sim/dist/cli/main.js';
const fuzzOf = (servers) =>
  `${PROGRAM} fuzz ../peer.js --seeds calm:1 --servers ${servers} --jobs 1 --no-shrink --patience 0s --reporter console --reporter json=report.json`;
const replayOf = (servers) => `${PROGRAM} replay calm:1 --peer ../peer.js --servers ${servers}`;
const libraryOf = (servers) => `../main.js ${servers} fuzz runs simulate Cluster`;

const BUSY = 'The run with known answers was omitted: it made no progress for 10 seconds';

test('a class that hangs in an optional run keeps its verdicts and files', async () => {
  // The class has a bug in a cluster of two. A passing test starts no child, and so omits nothing.
  const cases = [
    [libraryOf(2), 1, [BUSY]],
    [libraryOf(3), 0, []],
    [fuzzOf(3), 0, [BUSY]],
    [replayOf(2), 1, [BUSY]],
  ];
  const all = (ADAPTER) => Promise.all(cases.map(([words]) => run({ ADAPTER }, words)));
  const [usual, hung] = [await all('harmless'), await all('hangs')];
  for (const [at, [, code, omitted]] of cases.entries()) {
    expect(usual[at]).toMatchObject({ outcome: { code }, omitted: [] });
    expect(hung[at]).toMatchObject({ outcome: usual[at].outcome, omitted });
    expect(hung[at].outcome.files).not.toContain('tool-ran');
  }
  expect(hung[0].text.match(/FAILED/g)).toHaveLength(4);
  expect(hung[0].text).toContain("--peer '../peer.js#default'");
});

test.each([
  ['leaks', /out of memory/],
  ['aborts', /its process ended/],
])('a class that %s there still passes', async (ADAPTER, reason) => {
  expect(await run({ ADAPTER }, fuzzOf(3))).toMatchObject({
    outcome: { code: 0, files: expect.arrayContaining(['report.json']) },
    omitted: [expect.stringMatching(reason)],
  });
});

test('the search for swallowed errors can be dropped too', async () => {
  const words = '../main.js 4 fuzz';
  const [usual, hung] = await Promise.all(
    ['swallows', 'stalls'].map((ADAPTER) => run({ ADAPTER }, words)),
  );
  expect(usual.text).toMatch(/Swallowed TypeError: runtime.id is not a function \(swallows.js:2\)/);
  expect(hung).toMatchObject({
    outcome: usual.outcome,
    omitted: [expect.stringMatching(/swallowed.*no progress/)],
  });
});

test.each([
  ['a campaign', 'in the module', fuzzOf(3)],
  ['a replay', 'in the module', replayOf(3)],
  ['a computed import', 'in the module', replayOf(3).replace('peer.js', 'computed.js')],
  ['a failing test', '', '../main.js 2 fuzz'],
])('%s gets the wrong answers of a class with the functions "%s"', async (_, CLAIMS, words) => {
  const { text, omitted, outcome } = await run({ ADAPTER: 'throws', CLAIMS }, words);
  expect(text).toContain('Expected no error, seen Error: no restart');
  expect(omitted).toEqual([]);
  expect(outcome.files.filter((name) => name.startsWith('main-'))).toHaveLength(CLAIMS ? 1 : 0);
});

test.each([
  ['here', 'Cluster'],
  ['in the module', 'Cluster'],
  ['in the module', 'fuzz'],
])('the library runs no module again for the functions "%s" of %s', async (CLAIMS, name) => {
  const IN_CHILD =
    "process.argv[1]?.includes('trace-main') || process.getBuiltinModule('fs').writeFileSync('again', '')";
  const { text, outcome } = await run(
    { ADAPTER: 'throws', CLAIMS, IN_CHILD },
    `../main.js 2 ${name}`,
  );
  expect(text).toContain('was omitted: it needs the option `claims`');
  expect(outcome.verdicts[0]).toBe(`FAILED:${name}`);
  expect(outcome.files).not.toContain('again');
});

test.each([
  ['process.exit(2)', 'exited with code 2'],
  ['throw new Error("not again")', 'it threw Error: not again'],
])('a module that ends with %s in the child costs only the notes', async (IN_CHILD, reason) => {
  expect(await run({ ADAPTER: 'harmless', CLAIMS: 'yes', IN_CHILD }, replayOf(3))).toMatchObject({
    outcome: { code: 0 },
    omitted: [expect.stringContaining(reason)],
  });
});
