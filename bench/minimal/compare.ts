/**
 * Compares `fuzz --jobs 1` in built checkouts with the minimal simulator. It needs Linux.
 *
 *     node --import tsx bench/minimal/compare.ts CHECKOUT...
 *
 * Each search is a new process. Its time is the CPU time of all its threads, from its start until it prints
 * a violation. The minimal simulator is bundled beforehand, whereas `fuzz` transpiles the Raft itself.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { buildSync } from 'esbuild';
import { cpuSecondsOf, plant, PROGRAM } from '../planted.ts';
import { edited, REPAIRS } from '../template-bugs.ts';
import { median } from '../rounds.ts';
import { MUTANTS } from './mutants.ts';

const LIMITS_S = [1, 3, 10];
/** The first count of passing seeds shows the start. The seeds between the other two show a warm engine. */
const PASSING_SEEDS = [1, 1_000, 6_000];
const FUZZ = [PROGRAM, 'fuzz', '--jobs', '1'];

/** After a violation, the process stays alive, so that its time can be read. */
const MAIN = `
  import { search } from ${JSON.stringify(join(import.meta.dirname, 'simulator.ts'))};
  import { init, step } from './raft.ts';
  const { violation, events } = search({ init, step }, Number(process.argv[2]));
  console.log(violation ?? JSON.stringify({ counts: { events } }));
  if (violation !== null) setTimeout(() => process.exit(1), 10_000);`;

const checkouts = process.argv.slice(2);
if (checkouts.length === 0) throw new Error('expected the folder of a built checkout');
const projects = checkouts.map((each) => plant(each, { template: 'pure', edits: REPAIRS.pure }));
/** The minimal simulator runs in the first project. */
const home = projects[0]!;
const correct = readFileSync(join(home, 'raft.ts'), 'utf8');

function useRaft(source: string): void {
  for (const cwd of projects) writeFileSync(join(cwd, 'raft.ts'), source);
  const stdin = { contents: MAIN, resolveDir: home };
  buildSync({ stdin, bundle: true, format: 'esm', outfile: join(home, 'minimal.js') });
}

/** Throws Error unless the command passes. */
function costOf(cwd: string, words: readonly string[]): { events: number; seconds: number } {
  const beforeS = cpuSecondsOf(process.pid).children;
  const json = execFileSync(process.execPath, words, { cwd, stdio: 'pipe', encoding: 'utf8' });
  const { counts } = JSON.parse(json) as { readonly counts: { readonly events: number } };
  return { events: counts.events, seconds: cpuSecondsOf(process.pid).children - beforeS };
}

/** Returns Infinity if the last limit passes first. */
async function secondsToViolation(cwd: string, words: readonly string[]): Promise<number> {
  // A process that is killed leaves its temporary files behind.
  const env = { ...process.env, TMPDIR: cwd };
  const child = spawn(process.execPath, words, { cwd, env, stdio: ['ignore', 'pipe', 'ignore'] });
  const spentS = (): number => cpuSecondsOf(child.pid!).own;
  const poll = setInterval(() => spentS() > LIMITS_S.at(-1)! && child.kill('SIGKILL'), 100);
  let foundS = Infinity;
  createInterface(child.stdout).on('line', (line) => {
    if (child.killed || !line.startsWith('VIOLATION')) return;
    foundS = spentS();
    child.kill('SIGKILL');
  });
  await once(child, 'exit');
  clearInterval(poll);
  if (!child.killed) throw new Error(`${words.join(' ')} ended without a violation in ${cwd}`);
  return foundS;
}

function printRow(label: string, cells: readonly (string | number)[]): void {
  console.log(label.padEnd(28) + cells.map((cell) => String(cell).padStart(10)).join(''));
}

printRow('CPU seconds', ['minimal', ...checkouts.map((each) => basename(resolve(each)))]);
const times = [home, ...projects].map((): number[] => []);
for (const [name, edit] of Object.entries(MUTANTS)) {
  useRaft(edited(correct, [edit]));
  times[0]!.push(await secondsToViolation(home, ['minimal.js', 'Infinity']));
  for (const [at, cwd] of projects.entries())
    times[at + 1]!.push(await secondsToViolation(cwd, FUZZ));
  printRow(
    name,
    times.map((each) => each.at(-1)!.toFixed(2)),
  );
}
printRow(
  'Median',
  times.map((each) => median(each).toFixed(2)),
);
for (const limit of LIMITS_S) {
  const found = times.map((each) => each.filter((seconds) => seconds <= limit).length);
  printRow(`Of ${times[0]!.length}, found in ${limit} s`, found);
}
useRaft(correct);
const [start, cold, warm] = PASSING_SEEDS.map((seeds) => [
  costOf(home, ['minimal.js', `${seeds}`]),
  ...projects.map((cwd) => costOf(cwd, [...FUZZ, '--seeds', `1..${seeds}`, '--reporter', 'json'])),
]);
printRow(
  'Start and one passing seed',
  start!.map(({ seconds }) => seconds.toFixed(2)),
);
printRow(
  'Warm events per CPU second',
  warm!.map(({ events, seconds }, at) =>
    Math.round((events - cold![at]!.events) / (seconds - cold![at]!.seconds)),
  ),
);
for (const cwd of projects) rmSync(cwd, { recursive: true });
