/** Projects of `init` with a planted bug, and the CPU time of commands in them. It needs Linux. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { edited, type Bug } from './template-bugs.ts';

export const PROGRAM = 'node_modules/raft-sim/dist/cli/main.js';
const TICKS_PER_S = 100;

/** Returns a new project that has the edits and uses `checkout` as raft-sim. */
export function plant(
  checkout: string,
  { template, edits }: Pick<Bug, 'template' | 'edits'>,
): string {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-sim-planted-'));
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(resolve(checkout), join(cwd, 'node_modules/raft-sim'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }\n');
  execFileSync(process.execPath, [PROGRAM, 'init', template], { cwd });
  const file = join(cwd, 'raft.ts');
  writeFileSync(file, edited(readFileSync(file, 'utf8'), edits));
  return cwd;
}

/** The CPU seconds of all threads of a process, and those of its descendants that have ended. */
export function cpuSecondsOf(pid: number): { own: number; children: number } {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ').map(Number);
  const seconds = (at: number): number => (fields[at]! + fields[at + 1]!) / TICKS_PER_S;
  return { own: seconds(11), children: seconds(13) };
}
