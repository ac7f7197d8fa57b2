/**
 * Each folder in projects/ is a user's project written against the release it is named after, and
 * its expected.txt is what main.ts printed with that release. Never edit one to make a test pass.
 */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';

export const RELEASES = [
  'cb26ade',
  'f7a05a6',
  '5dc65f86',
  '22dacb11',
  'd3c11a21',
  '05839f2f',
  'e65e4486',
  '23eba653',
  'a072b775',
  '01fc6386',
] as const;

/** Copies a project to a temporary folder, with the package at `root` installed as `raft-sim`. */
export function copyProject(release: string, root = PACKAGE): string {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/raft-sim'));
  symlinkSync(resolve('node_modules/@types'), join(folder, 'node_modules/@types'));
  symlinkSync(resolve('node_modules/fast-check'), join(folder, 'node_modules/fast-check'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  cpSync(`test/compatibility/projects/${release}`, folder, { recursive: true });
  cpSync('test/compatibility/projects/tsconfig.json', join(folder, 'tsconfig.json'));
  return folder;
}
