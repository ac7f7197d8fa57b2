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

/** Adds to the journal at `path` each missing bug for which `taskFor` returns a task. It runs `jobs` processes in `checkout`. */
export async function extendJournal(
  path: string,
  { checkout, jobs }: { readonly checkout: string; readonly jobs: number },
  taskFor: (name: string) => Omit<Task, 'name'> | null,
): Promise<void> {
  const taken = new Set(readJournal(path).keys());
  async function start(): Promise<[ChildProcess, string[]]> {
    const child = fork(new URL('worker.ts', import.meta.url), { cwd: checkout });
    const names = await answerOf<string[]>(child);
    if (names === null) throw new Error(`the bugs of ${checkout} do not load`);
    return [child, names];
  }
  async function work(): Promise<void> {
    let [child, names] = await start();
    for (const name of names) {
      const task = taken.has(name) ? null : taskFor(name);
      if (task === null) continue;
      taken.add(name);
      const timer = setTimeout(() => child.kill('SIGKILL'), PATIENCE * task.seconds * 1_000);
      child.send({ ...task, name });
      const tallies = await answerOf<Tallies>(child);
      clearTimeout(timer);
      appendFileSync(path, `${JSON.stringify([name, tallies])}\n`);
      if (tallies !== null) continue;
      console.error(`${name} has hung or ended its process`);
      [child, names] = await start();
    }
    child.disconnect();
  }
  await Promise.all(Array.from({ length: jobs }, work));
}
