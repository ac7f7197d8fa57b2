/**
 * Parsers for options that name an output. They reject an unwritable path before any work is done.
 */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { Option, type Command } from 'commander';
import { requireWritable, requireWritableDirectory, STDOUT } from '../../project/files/artefact.ts';
import { usage, usageError } from './parse.ts';
import { isDirectory } from '../../lib/node/file-kind.ts';

const fileParsers = new WeakSet<object>();

/** Returns a parser for a file name, or `-` for stdout. It throws RaftSimError E_USAGE or E_WRITE. */
export function outputFile(option: string): (path: string) => string {
  const parse = (path: string): string => {
    if (path !== STDOUT) checkFileName(option, path);
    requireWritable(path, option);
    return path;
  };
  fileParsers.add(parse);
  return parse;
}

/**
 * Whether an option of the parsed `command` sends a file to stdout, which its report must then leave
 * alone. Throws RaftSimError E_USAGE if several do.
 */
export function writesFileToStdout(command: Command): boolean {
  const [first, second] = command.options
    .filter((option) => command.getOptionValue(option.attributeName()) === STDOUT)
    .filter((option) => fileParsers.has(Reflect.get(option, 'parseArg') as object))
    .map(({ long }) => long!);
  if (second === undefined) return first !== undefined;
  throw usageError(`${first} and ${second} cannot both write to stdout`);
}

/**
 * Returns a parser for a directory, which need not exist yet. It throws RaftSimError E_USAGE or
 * E_WRITE.
 */
export function outputDirectory(option: string): (path: string) => string {
  return (path) => {
    const isFile = existsSync(path) && !isDirectory(path);
    if (path === '' || path === STDOUT || isFile)
      throw usage(option, path, 'the name of a directory');
    requireWritableDirectory(path, option);
    return path;
  };
}

/** `--failures` for the commands that write schedule files. */
export function failuresOption(): Option {
  return new Option('--failures <directory>', 'directory for the schedule files of failures')
    .argParser(outputDirectory('--failures'))
    .default('failures');
}

/** Throws RaftSimError E_USAGE if writing `path` would overwrite one of `taken`, even by a link. */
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
  const [one, other] = [a, b].map((path) => (existsSync(path) ? statSync(path) : undefined));
  return one?.isFile() === true && one.ino === other?.ino && one.dev === other.dev;
}

/** Throws RaftSimError E_USAGE if `path` is empty or a directory. */
function checkFileName(option: string, path: string): void {
  if (path === '' || /[/\\]$/.test(path) || isDirectory(path))
    throw usage(option, path, 'the name of a file');
}
