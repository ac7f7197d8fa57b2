/**
 * Compares how long `fuzz` takes to report the twenty bugs of report-time-bugs.ts in two checkouts,
 * after `npm run build` in each. It needs Linux.
 *
 *     node --import tsx bench/report-time.ts NEW OLD [ROUNDS [PATTERN]]
 *
 * PATTERN is a regular expression that selects rows by their labels, such as `class/liveness` or
 * `held-out`. The checkouts alternate, and every command runs in a new project. A row has the medians
 * of the rounds: the CPU seconds of the whole command and its children, the wall-clock seconds until it
 * prints the violation's sentence, and the steps of the counterexample. The exit code is 1 if NEW misses
 * a target.
 */
import { execFileSync, spawn } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { BUGS, type Bug } from './report-time-bugs.ts';

/** The targets, as ratios to OLD. */
const MAX_CPU = 0.7;
const MAX_CPU_OF_CLASS_STALLS = 0.5;
const MAX_STEPS = 1.1;

const PROGRAM = 'node_modules/raft-sim/dist/cli/main.js';
const COMMAND = 'fuzz --scenario adaptive-4 --seeds 1..2000 --jobs 1';
const TICKS_PER_S = 100;

/** Returns a new project that has the bug and uses `checkout` as raft-sim. */
function plant(checkout: string, { template, edits }: Bug): string {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-sim-report-time-'));
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(resolve(checkout), join(cwd, 'node_modules/raft-sim'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }\n');
  execFileSync(process.execPath, [PROGRAM, 'init', template], { cwd });
  const file = join(cwd, 'raft.ts');
  for (const [before, after] of edits) {
    const parts = readFileSync(file, 'utf8').split(before);
    if (parts.length !== 2) throw new Error(`${file} must have one ${before}`);
    writeFileSync(file, parts.join(after));
  }
  return cwd;
}

/** The CPU seconds of this process's children that have ended, with their own children. */
function childrenCpuS(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ').map(Number);
  return (fields[13]! + fields[14]!) / TICKS_PER_S;
}

interface Figures {
  readonly cpuS: number;
  readonly sentenceS: number;
  readonly steps: number;
}

async function measure(checkout: string, bug: Bug): Promise<Figures> {
  const cwd = plant(checkout, bug);
  const [beforeS, startMs] = [childrenCpuS(), performance.now()];
  const child = spawn(process.execPath, [PROGRAM, ...COMMAND.split(' ')], {
    cwd,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let kind: Bug['kind'] | undefined;
  let sentenceS: number | undefined;
  createInterface(child.stdout).on('line', (line) => {
    if (line.startsWith('VIOLATION')) kind ??= line.includes('(liveness)') ? 'liveness' : 'safety';
    if (line.startsWith('  Violation ')) sentenceS ??= (performance.now() - startMs) / 1_000;
  });
  const code = await new Promise((done) => child.on('close', done));
  const cpuS = childrenCpuS() - beforeS;
  if (code !== 1 || kind !== bug.kind || sentenceS === undefined)
    throw new Error(`${COMMAND} found no violation of ${bug.kind} in ${cwd}`);
  const shrunk = join(cwd, 'failures/.shrunk');
  const text = readFileSync(join(shrunk, readdirSync(shrunk)[0]!), 'utf8');
  const { decisions } = JSON.parse(text) as { readonly decisions: readonly unknown[] };
  rmSync(cwd, { recursive: true });
  return { cpuS, sentenceS, steps: decisions.length };
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

interface Comparison {
  readonly old: Figures;
  readonly now: Figures;
  /** The ratio of the CPU times. */
  readonly ratio: number;
}

/** Takes the median of each time and of the ratio, and combines the steps with `stepsOf`. */
function combine(all: readonly Comparison[], stepsOf: typeof median): Comparison {
  const side = (name: 'old' | 'now'): Figures => ({
    cpuS: median(all.map((each) => each[name].cpuS)),
    sentenceS: median(all.map((each) => each[name].sentenceS)),
    steps: stepsOf(all.map((each) => each[name].steps)),
  });
  return { old: side('old'), now: side('now'), ratio: median(all.map(({ ratio }) => ratio)) };
}

function printRow(label: string, cells: readonly string[]): void {
  console.log(label.padEnd(42) + cells.map((cell) => cell.padStart(10)).join(''));
}

function print(label: string, { old, now, ratio }: Comparison): void {
  const times = [old.cpuS, now.cpuS, ratio, old.sentenceS, now.sentenceS];
  printRow(label, [...times.map((each) => each.toFixed(2)), `${old.steps}`, `${now.steps}`]);
}

function labelOf({ name, isHeldOut }: Bug): string {
  return `${name} ${isHeldOut ? 'held-out' : 'in-sample'}`;
}

const [changed, base, rounds = '3', pattern = ''] = process.argv.slice(2);
const labelled = BUGS.filter((bug) => new RegExp(pattern).test(labelOf(bug)));
if (base === undefined || !(Number(rounds) >= 1) || labelled.length === 0)
  throw new Error('expected NEW OLD [ROUNDS [PATTERN]], with a pattern that matches a bug');

printRow('', ['CPU', 'CPU', 'CPU', 'sentence', 'sentence', 'steps', 'steps']);
printRow('bug', ['old', 'new', 'ratio', 'old', 'new', 'old', 'new']);
const rows = new Map<string, Comparison>();
for (const [at, bug] of labelled.entries()) {
  const pairs: Comparison[] = [];
  for (let round = 0; round < Number(rounds); round++) {
    const isOldFirst = (at + round) % 2 === 0;
    const first = await measure(isOldFirst ? base : changed!, bug);
    const second = await measure(isOldFirst ? changed! : base, bug);
    const [old, now] = isOldFirst ? [first, second] : [second, first];
    pairs.push({ old, now, ratio: now.cpuS / old.cpuS });
  }
  const row = combine(pairs, median);
  rows.set(labelOf(bug), row);
  print(labelOf(bug), row);
}

/** Prints and returns the summary of the rows whose label has `part`, if there are any. */
function summarise(part: string): Comparison | undefined {
  const chosen = [...rows].filter(([label]) => label.includes(part)).map(([, row]) => row);
  if (chosen.length === 0) return undefined;
  const summary = combine(chosen, (steps) => steps.reduce((a, b) => a + b));
  print(`${part || 'all'} (${chosen.length})`, summary);
  return summary;
}

function checkTarget(name: string, ratio: number, limit: number): void {
  console.log(`${name}: ${ratio.toFixed(2)} (at most ${limit})`);
  if (ratio > limit) process.exitCode = 1;
}

console.log('\nMedian times and ratios, and total steps:');
for (const part of ['in-sample', 'held-out', 'pure/safety', 'pure/liveness', 'class/safety'])
  summarise(part);
const [stalls, all] = [summarise('class/liveness'), summarise('')!];
checkTarget('CPU time', all.ratio, MAX_CPU);
if (stalls) checkTarget('CPU time for stalls of classes', stalls.ratio, MAX_CPU_OF_CLASS_STALLS);
checkTarget('Steps', all.now.steps / all.old.steps, MAX_STEPS);
