/**
 * Compares the wall-clock time of passing campaigns in two built checkouts, on two idle cores.
 *
 *     node --import tsx bench/pass-time.ts NEW OLD [ROUNDS]
 *
 * The peers are the repaired templates. The exit code is 1 if a median ratio misses its target.
 */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { plant, PROGRAM } from './planted.ts';
import { REPAIRS } from './report-time-bugs.ts';
import { alternate, median, ratios } from './rounds.ts';

/** A short campaign varies more, so it gets three times the rounds. */
const CAMPAIGNS = [
  { template: 'class', seeds: 20, factor: 3, maxRatio: 1.1 },
  { template: 'pure', seeds: 200, factor: 3, maxRatio: 1.05 },
  { template: 'pure', seeds: 3_000, factor: 1, maxRatio: 1.05 },
] as const;

function secondsOf(cwd: string, seeds: number): number {
  const startMs = performance.now();
  const words = [PROGRAM, 'fuzz', '--jobs', '2', '--seeds', `1..${seeds}`];
  execFileSync(process.execPath, words, { cwd, stdio: 'pipe' });
  return (performance.now() - startMs) / 1_000;
}

const [changed, base, rounds = '3'] = process.argv.slice(2);
if (base === undefined || !(Number(rounds) >= 1)) throw new Error('expected NEW OLD [ROUNDS]');
for (const { template, seeds, factor, maxRatio } of CAMPAIGNS) {
  const projects = [changed!, base].map((each) =>
    plant(each, { template, edits: REPAIRS[template] }),
  );
  const measures = projects.map((cwd) => (): number => secondsOf(cwd, seeds));
  const [now, old] = alternate(measures, factor * Number(rounds)) as [number[], number[]];
  const times = `${median(old).toFixed(1)} s old, ${median(now).toFixed(1)} s new`;
  console.log(
    `${template}, ${seeds} seeds: ${times}, ratio ${ratios(now, old)} (at most ${maxRatio})`,
  );
  if (median(now.map((each, at) => each / old[at]!)) > maxRatio) process.exitCode = 1;
  for (const cwd of projects) rmSync(cwd, { recursive: true });
}
