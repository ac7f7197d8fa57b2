/**
 * Compares the wall-clock time of passing campaigns in two built checkouts, on two idle cores.
 *
 *     node --import tsx bench/pass-time.ts NEW OLD [ROUNDS]
 *
 * The peer is the repaired pure template. The exit code is 1 if the median ratio misses its target.
 */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { plant, PROGRAM } from './planted.ts';
import { REPAIRS } from './report-time-bugs.ts';
import { alternate, median, ratios } from './rounds.ts';

const MAX_RATIO = 1.05;

function secondsOf(cwd: string, seeds: number): number {
  const startMs = performance.now();
  const words = [PROGRAM, 'fuzz', '--jobs', '2', '--seeds', `1..${seeds}`];
  execFileSync(process.execPath, words, { cwd, stdio: 'pipe' });
  return (performance.now() - startMs) / 1_000;
}

const [changed, base, rounds = '3'] = process.argv.slice(2);
if (base === undefined || !(Number(rounds) >= 1)) throw new Error('expected NEW OLD [ROUNDS]');
const projects = [changed!, base].map((each) =>
  plant(each, { template: 'pure', edits: REPAIRS.pure }),
);
// The short campaign varies more, so it gets three times the rounds.
for (const [seeds, factor] of [
  [200, 3],
  [3_000, 1],
] as const) {
  const measures = projects.map((cwd) => (): number => secondsOf(cwd, seeds));
  const [now, old] = alternate(measures, factor * Number(rounds)) as [number[], number[]];
  const times = `${median(old).toFixed(1)} s old, ${median(now).toFixed(1)} s new`;
  console.log(`${seeds} seeds: ${times}, ratio ${ratios(now, old)} (at most ${MAX_RATIO})`);
  if (median(now.map((each, at) => each / old[at]!)) > MAX_RATIO) process.exitCode = 1;
}
for (const cwd of projects) rmSync(cwd, { recursive: true });
