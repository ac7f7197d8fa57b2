/** Options that name where something is written. What cannot be written is refused when they are read, before any work. */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { requireWritable, requireWritableDirectory } from '../../project/files/artefact.ts';
import { usage } from './parse.ts';

/** Reads the name of a file to write. Throws RaftSimError: E_USAGE if it is none, E_WRITE if it cannot be written. */
export function outputFile(option: string): (path: string) => string {
  return (path) => {
    checkFileName(option, path);
    requireWritable(path, option);
    return path;
  };
}

/** Reads the name of a directory to write to, which need not be there yet. Throws RaftSimError: E_USAGE or E_WRITE. */
export function outputDirectory(option: string): (path: string) => string {
  return (path) => {
    const isFile = statSync(path, { throwIfNoEntry: false })?.isDirectory() === false;
    if (path === '' || isFile) throw usage(option, path, 'the name of a directory');
    requireWritableDirectory(path, option);
    return path;
  };
}

/** Throws RaftSimError E_USAGE if what is written to `path` would take the place of one of `taken`, by whatever name. */
export function requireOther(
  option: string,
  path: string,
  taken: readonly string[],
  expected: string,
): void {
  if (taken.some((each) => isSameFile(each, path))) throw usage(option, path, expected);
}

function isSameFile(a: string, b: string): boolean {
  if (resolve(a) === resolve(b)) return true;
  const [one, other] = [a, b].map((path) => statSync(path, { throwIfNoEntry: false }));
  return one?.isFile() === true && one.ino === other?.ino && one.dev === other.dev;
}

/** Throws RaftSimError E_USAGE if no file can have this name. */
function checkFileName(option: string, path: string): void {
  const isDirectory = /[/\\]$/.test(path) || (existsSync(path) && statSync(path).isDirectory());
  if (path === '' || isDirectory) throw usage(option, path, 'the name of a file');
}
