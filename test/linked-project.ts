/** A user's project with the built package, which needs no installation. */
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { writeFiles } from './write-files.ts';

/** Returns a new folder with `files`, which has raft-sim, fast-check, Vitest and the transpiler for Jest. */
export function projectWith(files: Parameters<typeof writeFiles>[1]): string {
  const cwd = temporaryFolder();
  const installed = join(cwd, 'node_modules/raft-sim');
  mkdirSync(installed, { recursive: true });
  for (const name of ['dist', 'package.json'])
    cpSync(join(PACKAGE, name), join(installed, name), { recursive: true });
  symlinkSync(resolve('node_modules'), join(installed, 'node_modules'));
  for (const name of ['fast-check', 'vitest', '@swc'])
    symlinkSync(resolve('node_modules', name), join(cwd, 'node_modules', name));
  return writeFiles(cwd, files);
}
