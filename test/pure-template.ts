/** Tests use copies of the project of `init pure`, and of the smaller one of 0.8.0. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from './temporary-folder.ts';

/** The template of 0.8.0 is a whole peer in one file. It only elects a leader, and votes twice. */
export const ELECTING_RAFT = 'test/compatibility/stored/d3c11a21/projects/pure/raft.ts';

/** Returns a new folder with the template, repaired as its comment says. */
export function repairedTemplate(): string {
  const folder = temporaryFolder();
  cpSync('cli/templates/pure', folder, { recursive: true });
  const path = join(folder, 'raft.ts');
  writeFileSync(path, readFileSync(path, 'utf8').replace(/\/\/ (const isFree .*)\n.*/, '$1'));
  return folder;
}
