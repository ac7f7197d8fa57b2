/**
 * Compares the CPU time of runs whose service has a large state with two trivial getters, in two built
 * checkouts.
 *
 *     node --import tsx bench/getters.ts NEW OLD [ROUNDS]
 *
 * The target is for e65e4486 as OLD, which did not protect nested parts from getters. The exit code is 1 if
 * the median ratio misses it.
 */
import { execFileSync } from 'node:child_process';
import { alternate, median, ratios } from './rounds.ts';

const MAX_RATIO = 2;

const STATES = {
  '64 KiB of bytes': 'new Uint8Array(65_536)',
  '200 records': "Array.from({ length: 200 }, (_, id) => ({ id, name: 'x' }))",
};

const programFor = (pages: string): string => `
  import { raft, run } from 'raft-sim';
  class Store {
    constructor(total, pages) { this.total = total; this.pages = pages; }
    get size() { return this.pages.length; }
    get isEmpty() { return this.total === 0; }
  }
  const service = {
    name: 'store',
    initial: new Store(0, ${pages}),
    apply: ({ total, pages }, { add }) => [new Store(total + add, pages), total + add],
    request: ({ word }) => ({ add: (word >>> 0) % 10 }),
  };
  const start = process.cpuUsage();
  const runs = [1, 2, 3].map((seed) => run({ ...raft, service }, { seed, scenario: 'adaptive-4' }));
  const { user, system } = process.cpuUsage(start);
  console.log((user + system) / 1e6, runs.map(({ hash }) => hash).join());`;

function measure(cwd: string, pages: string): { seconds: number; hashes: string } {
  const words = ['--input-type=module', '-e', programFor(pages)];
  const [seconds, hashes] = execFileSync(process.execPath, words, {
    cwd,
    encoding: 'utf8',
    stdio: 'pipe',
  }).split(' ');
  return { seconds: Number(seconds), hashes: hashes! };
}

const [changed, base, rounds = '9'] = process.argv.slice(2);
if (base === undefined || !(Number(rounds) >= 1)) throw new Error('expected NEW OLD [ROUNDS]');
for (const [name, pages] of Object.entries(STATES)) {
  const results = alternate(
    [changed!, base].map((cwd) => () => measure(cwd, pages)),
    Number(rounds),
  );
  if (new Set(results.flat().map(({ hashes }) => hashes)).size > 1)
    throw new Error(`the runs with ${name} differ`);
  const [now, old] = results.map((each) => each.map(({ seconds }) => seconds)) as [
    number[],
    number[],
  ];
  const times = `${median(old).toFixed(2)} s old, ${median(now).toFixed(2)} s new`;
  console.log(`${name}: ${times}, ratio ${ratios(now, old)} (at most ${MAX_RATIO})`);
  if (median(now.map((each, at) => each / old[at]!)) > MAX_RATIO) process.exitCode = 1;
}
