/**
 * Each kind of host, with the package as users get it: a Raft with a mistake is fuzzed, its failure has one hash on all versions
 * of Node, becomes small, and can be stepped through, branched and looked at.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { foundBy } from '../found-seed.ts';
import { hasPython } from '../python.ts';
import { newUser, type User } from './installed.ts';

/** A hosted class whose adapter persists nothing. */
const GUEST = ['glue.ts', 'forgetful-glue.ts', 'timed-raft.ts'];

const HOSTS = [
  { host: 'realm', peer: 'realm.ts', property: 'State Machine Safety' },
  { host: 'WebAssembly', peer: 'wasm/peer.ts#votesTwice', property: 'Vote Once' },
  ...(hasPython
    ? [{ host: 'program', peer: 'python/peer.ts#votesTwice', property: 'Vote Once' }]
    : []),
];

let user: User;

type Ended = readonly [code: number | null, out: string];

beforeAll(() => {
  user = newUser();
  for (const name of GUEST) {
    const code = readFileSync(resolve('test/guests', name), 'utf8');
    const seen = code.replace("'../../host/realm/runtime.ts'", "'raft-sim/host'");
    writeFileSync(join(user.folder, name), seen);
  }
  const options = "{ entry: new URL('./forgetful-glue.ts', import.meta.url) }";
  const module = `import { hostRaft } from 'raft-sim/host';\nexport default await hostRaft(${options});\n`;
  writeFileSync(join(user.folder, 'realm.ts'), module);
  for (const name of ['wasm', 'python']) {
    cpSync(resolve('examples', name), join(user.folder, name), { recursive: true });
  }
});

function run(host: string, peer: string, words: string): Ended {
  const program = 'node ../node_modules/raft-sim/dist/cli/main.js';
  const folder = join(user.folder, host);
  const { status, stdout, stderr } = user.run(`${program} ${words} --peer '../${peer}'`, folder);
  return [status, stdout + stderr];
}

test.each(HOSTS)('$host: a mistake is found', ({ host, peer, property }) => {
  mkdirSync(join(user.folder, host));
  // A mistake may also violate other checks, whose failures shrink to other sizes.
  const found = foundBy(`${host}: ${property}`, 200, function from(first, last) {
    rmSync(join(user.folder, host, 'failures'), { recursive: true, force: true });
    const [code, out] = run(host, peer, `fuzz --seeds ${first}..${last} --jobs 1 --no-shrink`);
    const [, check, seed] = /VIOLATION of (.*) \(.* in seed \S+:(\d+)/.exec(out) ?? [];
    if (check === property) return { seed: Number(seed), code };
    return Number(seed) < last ? from(Number(seed) + 1, last) : null;
  });
  expect(found.code).toBe(1);
});

test('a page takes a WebAssembly peer along', () => {
  const words = 'explore 1 --scenario calm --servers 1 --output live.html';
  expect(run('WebAssembly', 'wasm/peer.ts', words)).toEqual([
    0,
    expect.stringContaining("the page holds the peer's code"),
  ]);
});

test.each(HOSTS)('$host: its failure replays and opens', (subject) => {
  const { host, peer, property } = subject;
  const folder = join(user.folder, host);
  const file = join(
    'failures',
    readdirSync(join(folder, 'failures')).find((name) => name.endsWith('.json'))!,
  );
  const broken = expect.stringContaining(`VIOLATION of ${property}`);

  // The hash is among what the file recorded.
  expect(run(host, peer, `replay ${file}`)).toEqual([
    1,
    expect.stringContaining('reproduced: the same'),
  ]);

  expect(run(host, peer, `shrink ${file} --output small.json`)).toEqual([0, broken]);
  const { decisions } = JSON.parse(readFileSync(join(folder, 'small.json'), 'utf8')) as {
    readonly decisions: readonly unknown[];
  };
  expect(decisions.length).toBeLessThan(30);

  writeFileSync(
    join(folder, 'moves'),
    'violation\nback 2\nnext\nback-of n1\ncrash n1\nbranch\nbranch 0\n',
  );
  const [, steps] = run(host, peer, 'step small.json < moves');
  expect(steps).toContain(`VIOLATION of ${property}`);
  expect(steps).toContain('back to');
  expect(steps).toMatch(/^branch 1: n1 crashes \(before #\d+ of branch 0\)/m);
  expect(steps).toMatch(/^ *0 {2}the run itself/m);

  expect(run(host, peer, 'explore small.json --output page.html')).toEqual([0, broken]);
  expect(readFileSync(join(folder, 'page.html'), 'utf8')).toContain('</html>');
});
