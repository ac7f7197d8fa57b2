/**
 * Runs the command line in a separate process and kills it at a random moment, like a power cut. A
 * seed chooses the moments, but the progress made by then depends on the machine.
 */
import { existsSync, mkdirSync, readFileSync, watch } from 'node:fs';
import { join } from 'node:path';
import { parseJournal } from '../campaign/journal/file.ts';
import { fuzzKind } from '../campaign/kinds/fuzz/definition.ts';
import { Sequence } from '../sim/random/choose.ts';
import { ended, startProgram, type Ended } from './program.ts';

/**
 * When to kill: `delayMs` after the process has started, printed something, changed a file for the
 * nth time, or completed the milestone file for the nth time.
 */
export interface Kill {
  readonly after: 'start' | 'output' | 'file' | 'milestone';
  readonly nth: number;
  readonly delayMs: number;
}

/** Immediately after the milestone file is first completed. */
export const AT_MILESTONE: Kill = { after: 'milestone', nth: 1, delayMs: 0 };

/**
 * Generates `count` kill points, starting with {@link AT_MILESTONE}. Most depend on progress rather
 * than time, because machines may be slow.
 */
export function drawKills(count: number, seed: number): readonly Kill[] {
  const random = new Sequence({ high: 0, low: seed }, 'kills');
  const others = Array.from({ length: count - 1 }, (): Kill => {
    const after = random.pick([
      'start',
      'output',
      'file',
      'file',
      'milestone',
      'milestone',
    ] as const);
    const nth = { start: 1, output: 1, file: random.int(1, 12), milestone: random.int(1, 2) }[
      after
    ];
    const delayMs = after === 'start' ? random.int(0, 4_000) : random.pick([0, 0, 3, 30, 300]);
    return { after, nth, delayMs };
  });
  return [AT_MILESTONE, ...others];
}

export interface KillOptions {
  readonly args: readonly string[];
  /** The working directory. */
  readonly cwd: string;
  /** If omitted, the process runs to completion. */
  readonly kill?: Kill;
  /** The directory that is watched for file changes. */
  readonly files?: string;
  /** Whether a file that has changed in `files` is the milestone. */
  readonly milestone?: (path: string) => boolean;
}

/** The milestone of `fuzz`. Its first journal is empty, and resuming that would only start again. */
export function isJournalWithSeeds(path: string): boolean {
  if (!path.endsWith('.journal')) return false;
  try {
    return parseJournal(readFileSync(path, 'utf8'), path, fuzzKind).state.lastSeed !== null;
  } catch (error) {
    // A campaign removes its journal when it ends.
    if (!existsSync(path)) return false;
    throw error;
  }
}

/** Runs `raft-sim` with these arguments until it ends or is killed. */
export function runKilled({ args, cwd, kill, files, milestone }: KillOptions): Promise<Ended> {
  const child = startProgram(args, { cwd });
  const outcome = ended(child);
  let timer: NodeJS.Timeout | undefined;
  let times = 0;
  const reached = (moment: Kill['after']): void => {
    if (kill?.after !== moment || ++times < kill.nth) return;
    timer ??= setTimeout(() => child.kill('SIGKILL'), kill.delayMs);
  };
  if (files !== undefined) mkdirSync(files, { recursive: true });
  const watcher =
    kill === undefined || files === undefined
      ? null
      : watch(files, (_event, name) => {
          reached('file');
          // Removing the file also triggers the watcher.
          if (name === null || milestone?.(join(files, name)) !== true) return;
          if (existsSync(join(files, name))) reached('milestone');
        });
  child.stdout.on('data', () => reached('output'));
  reached('start');
  return outcome.finally(() => {
    clearTimeout(timer);
    watcher?.close();
  });
}
