/**
 * Compares how long `fuzz` takes to report the bugs of report-time-bugs.ts in two checkouts,
 * after `npm run build` in each. It needs Linux.
 *
 *     node --import tsx bench/report-time.ts NEW OLD [ROUNDS [PATTERN]]
 *
 * PATTERN is a regular expression that selects rows by their labels, such as `class/liveness` or
 * `held-out`. The checkouts alternate, and every command runs in a new project. A row has the medians
 * of the rounds: the CPU seconds of the whole command and its children, the wall-clock seconds until it
 * prints the violation's sentence, and the steps of the counterexample. The pattern `targets` selects the
 * rows that have a target against version 0.10.0. The exit code is 1 if NEW misses one.
 */
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { cpuSecondsOf, plant, PROGRAM } from './planted.ts';
import { BUGS, FULL_CACHE, type Bug } from './report-time-bugs.ts';

/** The median of these bugs may take this share of the CPU time of OLD. */
const TARGETS: readonly (readonly [names: readonly string[], limit: number])[] = [
  [['pure/safety/vote-twice'], 0.8],
  [[FULL_CACHE.name], 0.75],
  [['refused-snapshot', 'no-backoff', 'hung-caller'].map((name) => `class/liveness/${name}`), 0.9],
];
const MAX_STEPS = 1.1;

const COMMAND = 'fuzz --scenario adaptive-5 --jobs 1';

interface Figures {
  readonly cpuS: number;
  readonly sentenceS: number;
  readonly steps: number;
}

async function measure(checkout: string, bug: Bug): Promise<Figures> {
  const cwd = plant(checkout, bug);
  const [beforeS, startMs] = [cpuSecondsOf(process.pid).children, performance.now()];
  const child = spawn(
    process.execPath,
    [PROGRAM, ...COMMAND.split(' '), '--seeds', bug.seeds ?? '1..2000'],
    {
      cwd,
      stdio: ['ignore', 'pipe', 'ignore'],
    },
  );
  let kind: Bug['kind'] | undefined;
  let sentenceS: number | undefined;
  createInterface(child.stdout).on('line', (line) => {
    if (line.startsWith('VIOLATION')) kind ??= line.includes('(liveness)') ? 'liveness' : 'safety';
    if (line.startsWith('  Violation ')) sentenceS ??= (performance.now() - startMs) / 1_000;
  });
  const code = await new Promise((done) => child.on('close', done));
  const cpuS = cpuSecondsOf(process.pid).children - beforeS;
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
const labelled = [...BUGS, FULL_CACHE].filter((bug) =>
  pattern === 'targets'
    ? TARGETS.some(([names]) => names.includes(bug.name))
    : new RegExp(pattern).test(labelOf(bug)),
);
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
for (const part of [
  'in-sample',
  'held-out',
  'pure/safety',
  'pure/liveness',
  'class/safety',
  'class/liveness',
])
  summarise(part);
const all = summarise('')!;
for (const [names, limit] of TARGETS) {
  const bugs = labelled.filter(({ name }) => names.includes(name));
  const ratios = bugs.map((bug) => rows.get(labelOf(bug))!.ratio);
  if (bugs.length === names.length) checkTarget(names.join(', '), median(ratios), limit);
}
checkTarget('Steps', all.now.steps / all.old.steps, MAX_STEPS);
