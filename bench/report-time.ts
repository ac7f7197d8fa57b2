/**
 * Compares how long two installed packages take to report five bugs that are planted in the class of
 * `init class`. It needs Linux. Each argument is a folder whose `node_modules` holds raft-sim:
 *
 *     node --import tsx bench/report-time.ts NEW OLD [ROUNDS [BUG...]]
 *
 * The packages alternate. Figures are the medians of the rounds, in CPU seconds of the process and
 * its children, from the line that announces the violation to the first line that names a line of
 * the class, and to the exit. The exit code is 1 if NEW misses a target.
 */
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';

/** The targets: the time to the end as a ratio to OLD, and the time to the first source line. */
const MAX_RATIO = 0.55;
const MAX_LINE_S = 2;

interface Bug {
  readonly file: string;
  readonly correct: string;
  readonly wrong: string;
  readonly peer?: string;
  /** The search starts here, if the first failure is far from seed 1. */
  readonly firstSeed?: number;
}

const BUGS: Readonly<Record<string, Bug>> = {
  'vote-twice': { file: 'raft.ts', correct: '(this.votedFor ?? from) !== from', wrong: 'false' },
  'local-read': {
    file: 'store.ts',
    correct: 'await this.raft.read()',
    wrong: "this.raft.role === 'leader'",
    peer: 'store-peer.ts',
  },
  'old-term': {
    file: 'raft.ts',
    correct: 'this.termAt(index) !== this.term',
    wrong: 'false',
    firstSeed: 345,
  },
  'no-backoff': {
    file: 'raft.ts',
    correct: 'Math.min(prevLogIndex, lastIndex + 1)',
    wrong: '1 + prevLogIndex',
  },
  'hung-caller': {
    file: 'raft.ts',
    correct: "caller.reject(new Error('leadership was lost'))",
    wrong: 'void 0',
  },
};

const PROGRAM = 'node_modules/raft-sim/dist/cli/main.js';
const TICKS_PER_S = 100;

/** Returns a new project that has the bug and uses the packages of `installed`. */
function plant(installed: string, { file, correct, wrong }: Bug): string {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-sim-report-time-'));
  symlinkSync(resolve(installed, 'node_modules'), join(cwd, 'node_modules'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }\n');
  execFileSync(process.execPath, [PROGRAM, 'init', 'class'], { cwd });
  const [before, after, ...more] = readFileSync(join(cwd, file), 'utf8').split(correct);
  if (after === undefined || more.length > 0) throw new Error(`${file} must have one ${correct}`);
  writeFileSync(join(cwd, file), `${before}${wrong}${after}`);
  return cwd;
}

/** The CPU seconds of a process, and of its children that have ended. */
function cpuOf(pid: number | 'self'): { own: number; children: number } {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ').map(Number);
  const [own, children] = [11, 13].map((at) => (fields[at]! + fields[at + 1]!) / TICKS_PER_S);
  return { own: own!, children: children! };
}

interface Times {
  readonly lineS: number;
  readonly endS: number;
}

async function measure(installed: string, bug: Bug): Promise<Times> {
  const cwd = plant(installed, bug);
  const { peer = 'peer.ts', firstSeed = 1 } = bug;
  const words = `fuzz --peer ${peer} --scenario adaptive-2 --seeds ${firstSeed}..1000 --jobs 1`;
  const beforeS = cpuOf('self').children;
  const child = spawn(process.execPath, [PROGRAM, ...words.split(' ')], {
    cwd,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const totalS = (): number => cpuOf('self').children - beforeS;
  const nowS = (): number => {
    if (child.exitCode !== null) return totalS();
    const { own, children } = cpuOf(child.pid!);
    return own + children;
  };
  let violationS: number | undefined;
  let lineS: number | undefined;
  createInterface(child.stdout).on('line', (line) => {
    if (line.startsWith('VIOLATION')) violationS ??= nowS();
    if (/\b(?:raft|store)\.ts:\d/.test(line)) lineS ??= nowS();
  });
  const code = await new Promise((done) => child.on('close', done));
  rmSync(cwd, { recursive: true });
  if (code !== 1 || violationS === undefined) throw new Error(`${words} found no violation`);
  return { lineS: (lineS ?? Infinity) - violationS, endS: totalS() - violationS };
}

function medianOf(all: readonly Times[], figure: keyof Times): number {
  const sorted = all.map((times) => times[figure]).toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

const [changed, base, rounds = '3', ...chosen] = process.argv.slice(2);
const names = chosen.length > 0 ? chosen : Object.keys(BUGS);
if (base === undefined || !(Number(rounds) >= 1) || names.some((name) => !(name in BUGS))) {
  throw new Error(`expected NEW OLD [ROUNDS [BUG...]], with bugs of ${Object.keys(BUGS).join()}`);
}
const row = (name: string, cells: readonly string[]): void =>
  console.log(name.padEnd(12) + cells.map((cell) => cell.padStart(10)).join(''));
row('bug', ['old line', 'new line', 'old end', 'new end', 'ratio']);
let [product, slowestS] = [1, 0];
for (const name of names) {
  const [old, now]: [Times[], Times[]] = [[], []];
  const turns: [installed: string, all: Times[]][] = [
    [base, old],
    [changed!, now],
  ];
  for (let round = 0; round < Number(rounds); round++) {
    for (const [installed, all] of round % 2 === 0 ? turns : turns.toReversed()) {
      all.push(await measure(installed, BUGS[name]!));
    }
  }
  const lines = [old, now].map((all) => medianOf(all, 'lineS'));
  const ends = [old, now].map((all) => medianOf(all, 'endS'));
  const ratio = ends[1]! / ends[0]!;
  product *= ratio;
  slowestS = Math.max(slowestS, lines[1]!);
  row(
    name,
    [...lines, ...ends, ratio].map((figure) => figure.toFixed(2)),
  );
}
const mean = product ** (1 / names.length);
console.log(`geometric mean of the ratios: ${mean.toFixed(2)} (at most ${MAX_RATIO})`);
console.log(`slowest first line: ${slowestS.toFixed(2)} s (at most ${MAX_LINE_S})`);
process.exitCode = mean <= MAX_RATIO && slowestS <= MAX_LINE_S ? 0 : 1;
