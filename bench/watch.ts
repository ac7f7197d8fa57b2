/**
 * Measures the time from a save to a verdict, against the cold commands of another version. It needs
 * Linux. NEW and OLD are folders whose `node_modules` hold raft-sim:
 *
 *     node --import tsx bench/watch.ts NEW OLD [ROUNDS [SUBJECT...]]
 *
 * A subject is `pure`, `class`, `memory`, or a project's folder with a `bugs.json` that lists each `Bug`.
 * The versions alternate, with `--jobs 1`. Times are CPU seconds of all processes, as geometric means
 * over the rounds and the bugs. They omit the preparation of a round, which is listed separately.
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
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
import { setTimeout as sleep } from 'node:timers/promises';
import { processTree, statusOf, type ProcessStatus } from '../test/process-tree.ts';

interface Bug {
  readonly file: string;
  readonly correct: string;
  readonly wrong: string;
}

const ONE_VOTE = 'const isFree = [NONE, candidate].includes(state.votedFor)';
const TEMPLATES: Readonly<Record<string, readonly Bug[]>> = {
  pure: [
    { file: 'raft.ts', correct: ONE_VOTE, wrong: 'const isFree = true' },
    { file: 'raft.ts', correct: 'message.voteGranted &&', wrong: '' },
  ],
  class: [
    { file: 'raft.ts', correct: '(this.votedFor ?? from) !== from', wrong: 'false' },
    {
      file: 'raft.ts',
      correct: "caller.reject(new Error('leadership was lost'))",
      wrong: 'void 0',
    },
  ],
};

const PROGRAM = 'node_modules/raft-sim/dist/cli/main.js';
const FUZZ = 'fuzz --scenario adaptive-2 --seeds 1..300 --jobs 1'.split(' ');
const [VIOLATION, ROUND_END] = [/^VIOLATION/, /Waiting for file changes/];

const [changed, base, rounds = '3', ...chosen] = process.argv.slice(2);
if (base === undefined || !(Number(rounds) >= 1))
  throw new Error('expected NEW OLD [ROUNDS [SUBJECT...]]');
const scratch = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
const env = { ...process.env, XDG_STATE_HOME: scratch, NO_COLOR: '1' };

function replaced(text: string, old: string, replacement: string): string {
  if (!text.includes(old)) throw new Error(`the subject lacks ${old}`);
  return text.replace(old, replacement);
}

/** Creates a correct project. Both versions get the templates of OLD, so that they run the same code. */
function createProject(installed: string, subject: string): string {
  const cwd = mkdtempSync(join(scratch, 'project-'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }\n');
  symlinkSync(resolve(installed, 'node_modules'), join(cwd, 'node_modules'));
  if (subject in TEMPLATES)
    execFileSync(process.execPath, [resolve(base!, PROGRAM), 'init', subject], { cwd });
  else cpSync(subject, cwd, { recursive: true });
  const path = join(cwd, 'raft.ts');
  if (subject === 'pure')
    writeFileSync(path, replaced(readFileSync(path, 'utf8'), 'const isFree = true', ONE_VOTE));
  return cwd;
}

const cpuOf = (tree: readonly ProcessStatus[]): number =>
  tree.reduce((sum, each) => sum + each.ownS + each.childrenS, 0);

class Command {
  private readonly child: ChildProcess;
  private readonly lines: AsyncIterator<string, undefined>;
  private readonly closed: Promise<unknown>;
  private readonly beforeS = statusOf(process.pid)!.childrenS;

  constructor(cwd: string, args: readonly string[]) {
    this.child = spawn(process.execPath, [PROGRAM, ...args], {
      cwd,
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    this.lines = createInterface(this.child.stdout!)[Symbol.asyncIterator]();
    this.closed = once(this.child, 'close');
    const kill = (): boolean => this.child.kill();
    process.on('exit', kill);
    this.child.on('close', () => process.off('exit', kill));
  }

  /** Waits for a line of this round, and returns the CPU time so far. */
  async until(wanted: RegExp, isLeftOut?: (each: ProcessStatus) => boolean): Promise<number> {
    for (;;) {
      const { value } = await this.lines.next();
      if (wanted.test(value ?? '')) return cpuOf(processTree(this.child.pid!, isLeftOut));
      if (value === undefined || ROUND_END.test(value))
        throw new Error(`no line matched ${wanted}`);
    }
  }

  /** Waits until the processes are idle, and returns them. */
  async settle(): Promise<ProcessStatus[]> {
    for (let lastS = -1; ; await sleep(500)) {
      const tree = processTree(this.child.pid!);
      if (cpuOf(tree) - lastS < 0.015) return tree;
      lastS = cpuOf(tree);
    }
  }

  /** Saves a file, and returns the CPU time from then until a line. */
  async save(path: string, text: string, wanted: RegExp): Promise<number> {
    const idle = await this.settle();
    const isNextRound = ({ pid, parent }: ProcessStatus): boolean =>
      parent === this.child.pid && !idle.some((each) => each.pid === pid);
    writeFileSync(path, text);
    return (await this.until(wanted, isNextRound)) - cpuOf(idle);
  }

  /** Returns the whole CPU time. */
  async end(signal?: NodeJS.Signals): Promise<number> {
    if (signal !== undefined) this.child.kill(signal);
    await this.closed;
    return statusOf(process.pid)!.childrenS - this.beforeS;
  }
}

type Times = Readonly<Record<string, number>>;

/** Returns a project with the bug, and both texts of the file that has it. */
function plant(
  installed: string,
  subject: string,
  bug: Bug,
): Record<'cwd' | 'path' | 'correct' | 'wrong', string> {
  const cwd = createProject(installed, subject);
  const path = join(cwd, bug.file);
  const correct = readFileSync(path, 'utf8');
  const wrong = replaced(correct, bug.correct, bug.wrong);
  writeFileSync(path, wrong);
  return { cwd, path, correct, wrong };
}

/** Without a watch, `replay` of the shrunk file is the fastest way to see that a failure is gone. */
async function measureOld(subject: string, bug: Bug): Promise<Times> {
  const { cwd, path, correct } = plant(base!, subject, bug);
  const fuzz = new Command(cwd, FUZZ);
  const [violation, end] = [await fuzz.until(VIOLATION), await fuzz.end()];
  writeFileSync(path, correct);
  const folder = join(cwd, 'failures/.shrunk');
  const gone = await new Command(cwd, ['replay', join(folder, readdirSync(folder)[0]!)]).end();
  return { gone, 'still fails': end, 'new violation': violation, 'cold violation': violation };
}

async function measureNew(subject: string, bug: Bug): Promise<Times> {
  const fuzz = new Command(plant(changed!, subject, bug).cwd, FUZZ);
  const cold = await fuzz.until(VIOLATION);
  await fuzz.end('SIGTERM');
  const { cwd, path, correct, wrong } = plant(changed!, subject, bug);
  // A syntax error keeps the first round short, and leaves no failure to replay.
  appendFileSync(path, '(');
  const watch = new Command(cwd, [...FUZZ, '--watch']);
  await watch.until(ROUND_END);
  const preparation = cpuOf((await watch.settle()).slice(1));
  const violation = await watch.save(path, wrong, VIOLATION);
  await watch.until(ROUND_END);
  const end = await watch.save(path, `${wrong}\n`, ROUND_END);
  const gone = await watch.save(path, correct, /^Last failure gone/);
  await watch.end('SIGTERM');
  return {
    gone,
    'still fails': end,
    'new violation': violation,
    'cold violation': cold,
    preparation,
  };
}

async function compare(subject: string): Promise<void> {
  const bugs =
    TEMPLATES[subject] ?? (JSON.parse(readFileSync(join(subject, 'bugs.json'), 'utf8')) as Bug[]);
  const [old, now]: [Times[], Times[]] = [[], []];
  const turns = [[measureOld, old] as const, [measureNew, now] as const];
  for (const bug of Array.from({ length: Number(rounds) }, () => bugs).flat()) {
    for (const [measure, all] of turns) all.push(await measure(subject, bug));
    turns.reverse();
  }
  console.log(`${subject}: old, new, ratio, and the ratio of each pair`);
  for (const figure of Object.keys(now[0]!)) {
    const [a, b] = [old, now].map(
      (all) => all.reduce((product, times) => product * times[figure]!, 1) ** (1 / all.length),
    );
    const cells = [a!, b!, b! / a!, ...now.map((times, i) => times[figure]! / old[i]![figure]!)];
    console.log(
      `  ${figure.padEnd(15)}${cells.map((each) => (Number.isNaN(each) ? '' : each.toFixed(2)).padStart(7)).join('')}`,
    );
  }
}

/** Prints the memory of an idle watch of the class, over 50 saves. */
async function measureMemory(): Promise<void> {
  const cwd = createProject(changed!, 'class');
  const watch = new Command(cwd, [...FUZZ, '--seeds', '1', '--watch']);
  for (let saves = 0; saves <= 50; saves++) {
    if (saves > 0) appendFileSync(join(cwd, 'raft.ts'), '\n');
    await watch.until(ROUND_END);
    if (saves % 10 !== 0) continue;
    const sizes = (await watch.settle()).map(({ residentMb }) => Math.round(residentMb));
    console.log(`after ${saves} saves, the processes hold ${sizes.join(' + ')} MB`);
  }
  await watch.end('SIGTERM');
}

for (const subject of chosen.length > 0 ? chosen : Object.keys(TEMPLATES)) {
  await (subject === 'memory' ? measureMemory() : compare(subject));
}
