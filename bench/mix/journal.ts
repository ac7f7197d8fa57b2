/** Measures bugs in child processes, and keeps each result in a file of JSON lines, so that a measurement can resume. */
import { fork, type ChildProcess } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { Tallies, Task } from './worker.ts';

/** The tallies of each bug. They are null if it has hung or ended the process, which any search notices. */
export type Journal = Map<string, Tallies | null>;

export function readJournal(path: string): Journal {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return new Map(lines.filter(Boolean).map((line) => JSON.parse(line) as [string, Tallies | null]));
}

/** A bug has hung if it takes this many times its CPU time. */
const PATIENCE = 5;

/** Resolves to the next message, or to null if the process ends first. */
function answerOf<T>(child: ChildProcess): Promise<T | null> {
  return new Promise((resolve) => {
    const onExit = (): void => resolve(null);
    child.once('exit', onExit).once('message', (message) => {
      child.off('exit', onExit);
      resolve(message as T);
    });
  });
}

/** Where a measurement runs, and where it keeps its results. */
export interface Side {
  readonly checkout: string;
  readonly path: string;
}

type Worker = readonly [child: ChildProcess, bugs: readonly string[]];

async function start({ checkout }: Side): Promise<Worker> {
  const child = fork(new URL('worker.ts', import.meta.url), { cwd: checkout });
  const names = await answerOf<string[]>(child);
  if (names === null) throw new Error(`the bugs of ${checkout} do not load`);
  return [child, names];
}

/** Returns the worker for the next task. */
async function perform(worker: Worker, side: Side, task: Task): Promise<Worker> {
  const [child] = worker;
  const timer = setTimeout(() => child.kill('SIGKILL'), PATIENCE * task.seconds * 1_000);
  child.send(task);
  const tallies = await answerOf<Tallies>(child);
  clearTimeout(timer);
  appendFileSync(side.path, `${JSON.stringify([task.name, tallies])}\n`);
  if (tallies !== null) return worker;
  console.error(`${task.name} has hung or ended its process`);
  return start(side);
}

/**
 * Adds to the journals each missing bug for which `taskFor` returns a task. All sides measure a bug at the same time,
 * because the load of the machine changes what a CPU second does.
 */
export async function extendJournals(
  sides: readonly Side[],
  jobs: number,
  taskFor: (name: string) => Task | null,
): Promise<void> {
  const taken = new Set(readJournal(sides[0]!.path).keys());
  async function work(): Promise<void> {
    let workers = await Promise.all(sides.map(start));
    for (const name of workers[0]![1]) {
      const task = taken.has(name) ? null : taskFor(name);
      if (task === null) continue;
      taken.add(name);
      workers = await Promise.all(workers.map((each, at) => perform(each, sides[at]!, task)));
    }
    for (const [child] of workers) child.disconnect();
  }
  await Promise.all(Array.from({ length: jobs }, work));
}
