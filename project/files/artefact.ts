/**
 * Writes all files that raft-sim leaves, so that a crash at any moment leaves either no file or a whole one: the text goes
 * to a temporary file beside its destination, is forced to the disk, and takes its name by a rename. What is no file, such
 * as a device or a FIFO, is written to.
 */
import {
  closeSync,
  existsSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  accessSync,
  constants,
  fstatSync,
  mkdtempSync,
  readlinkSync,
  rmdirSync,
  writeSync,
  type Stats,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isatty } from 'node:tty';
import { RaftSimError, printableLines } from '../../lib/errors.ts';
import { describeSystemError, systemErrorCode } from '../../lib/system-error.ts';

/**
 * Writes `text` to `directory/name`, making the directory if need be, and returns the path. `name` must come from our own
 * data; `option` is what the user chooses the directory with. Nobody has named this file, so neither it nor the directory
 * may be a link: whoever placed it would decide where we write. Throws RaftSimError E_WRITE if that is not possible.
 */
export function writeArtefact(
  directory: string,
  name: string,
  text: string,
  option = '--failures',
): string {
  const path = join(directory, name);
  return writing(path, option, () => {
    makeDirectories(resolve(directory));
    requireNoLink(directory, option);
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (found !== undefined && !found.isFile()) throw inTheWay(path, found.isSymbolicLink());
    replaceFile(path, text);
  });
}

/**
 * Writes `text` where the user said, making the directory if need be, and returns the path. Links are followed; a device, a
 * FIFO or an open descriptor gets the text. Throws RaftSimError E_WRITE.
 */
export function writeArtefactTo(path: string, text: string, option: string): string {
  return writing(path, option, () => {
    const destination = destinationOf(path);
    if (destination.kind !== 'file') {
      writeThrough(destination, text);
      return;
    }
    makeDirectories(dirname(destination.path));
    replaceFile(destination.path, text, destination.mode);
  });
}

/** Whether what is written to `path` takes the place of what was there: a stream would get each version behind the last. */
export function isReplaceable(path: string): boolean {
  return destinationOf(path).kind === 'file';
}

/** Before long work: throws RaftSimError E_WRITE if `path` could not be written afterwards. Leaves nothing there. */
export function requireWritable(path: string, option: string): void {
  writing(path, option, () => tryDestination(path));
}

/** The same for a directory of artefacts, which need not be there yet. */
export function requireWritableDirectory(directory: string, option: string): void {
  writing(directory, option, () => {
    if (existsSync(directory)) requireNoLink(directory, option);
    tryDirectory(directory);
  });
}

/** Does `work` and returns `path`. Throws RaftSimError E_WRITE for what the system says against it. */
function writing(path: string, option: string, work: () => void): string {
  try {
    work();
    return path;
  } catch (error) {
    if (error instanceof RaftSimError) throw error;
    throw new RaftSimError('E_WRITE', {
      source: path,
      found: describeSystemError(error),
      expected: 'to be able to write there',
      hint: `Choose another place with ${option}.`,
    });
  }
}

function inTheWay(source: string, isLink: boolean): RaftSimError {
  return new RaftSimError('E_WRITE', {
    source,
    found: isLink ? 'a symbolic link' : 'something that is no file',
    expected: 'a file to replace, or none',
    hint: 'Move it away.',
  });
}

function replaceFile(path: string, text: string, mode = 0o644): void {
  const temporary = temporaryName(path);
  discardAbandoned(path);
  try {
    writeDurably(temporary, text, mode);
    renameSync(temporary, path);
  } catch (error) {
    discard(temporary);
    throw error;
  }
  syncDirectory(dirname(path));
}

/** Files that this process has written. */
const written = new Set<string>();

/**
 * Removes what killed processes left half written of this very file. Not again while ours is there: a journal is written
 * every two seconds, and where a hundred thousand parts leave theirs, each look at the directory takes longer than the
 * writing.
 */
function discardAbandoned(path: string): void {
  if (written.has(path) && existsSync(path)) return;
  written.add(path);
  const start = `.${basename(path)}.`;
  for (const name of readdirSync(dirname(path))) {
    const pid = name.startsWith(start)
      ? /^([0-9]+)\.tmp$/.exec(name.slice(start.length))?.[1]
      : undefined;
    if (pid !== undefined && !isRunning(Number(pid))) discard(join(dirname(path), name));
  }
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return systemErrorCode(error) !== 'ESRCH';
  }
}

/** Temporary files of failures and journals, and the processes that write them. */
const TEMPORARY =
  /^\.(?:[a-z0-9-]+-[0-9a-f]{16}\.json|campaign-[0-9a-f]{16}\.journal)\.([0-9]+)\.tmp$/;
/** Writing takes milliseconds: whoever has not come back after so long has ended. */
const ABANDONED_MS = 3_600_000;

/** Removes what killed campaigns left half written in `directory`: all that is old, and all of process `pid`, which must have ended. */
export function discardTemporaries(directory: string, pid: number | null): void {
  try {
    for (const name of readdirSync(directory)) {
      const owner = TEMPORARY.exec(name)?.[1];
      if (owner === undefined) continue;
      const path = join(directory, name);
      if (Number(owner) === pid || Date.now() - statSync(path).mtimeMs > ABANDONED_MS) {
        discard(path);
      }
    }
  } catch {
    // Gone, or not ours to read: nobody takes temporary files for anything else.
  }
}

function requireNoLink(directory: string, option: string): void {
  // Resolved: with a slash behind it the system would look at where it leads.
  if (lstatSync(resolve(directory)).isSymbolicLink()) {
    throw new RaftSimError('E_WRITE', {
      source: directory,
      found: 'a symbolic link',
      expected: 'a directory',
      hint: `Name the directory itself with ${option}.`,
    });
  }
}

/** One by one: with `recursive` Node tries for ever where the system says that a directory's parent is not there (/proc). */
function makeDirectories(path: string): void {
  if (existsSync(path)) return;
  makeDirectories(dirname(path));
  try {
    mkdirSync(path);
  } catch (error) {
    // Somebody else may have been faster.
    if (!existsSync(path)) throw error;
  }
}

function writeDurably(path: string, text: string, mode: number): void {
  const file = openSync(path, 'w', mode);
  try {
    writeAll(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Makes the rename itself durable. Some systems cannot open directories; there the rename is as durable as it gets. */
function syncDirectory(directory: string): void {
  let handle: number;
  try {
    handle = openSync(directory, 'r');
  } catch {
    return;
  }
  try {
    fsyncSync(handle);
  } catch {
    // Not supported for directories here.
  } finally {
    closeSync(handle);
  }
}

function discard(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch {
    // It is a leftover in a place where we cannot write: nothing more to be done.
  }
}

/**
 * Where a path leads that somebody named for output, as a shell's `>` would take it: behind all links, to a file, or to
 * something that takes bytes as they come. Only a file can be replaced as a whole.
 */

export type Destination =
  /** A regular file, or none yet. `mode`: its permissions; undefined if there is none. */
  | { readonly kind: 'file'; readonly path: string; readonly mode: number | undefined }
  /** A device, a FIFO, a socket. */
  | { readonly kind: 'stream'; readonly path: string }
  /** An open descriptor of this process, such as /dev/stdout: opening it anew would lose its place. */
  | { readonly kind: 'descriptor'; readonly descriptor: number };

/** As many links in a row as Linux follows. */
const MOST_LINKS = 40;

const DESCRIPTOR = /^\/(?:dev\/fd|proc\/(?:self|[0-9]+)\/fd)\/([0-9]+)$/;

/** Throws an error of the system if no file can be there. */
export function destinationOf(path: string): Destination {
  let place = resolve(path);
  for (let links = 0; links <= MOST_LINKS; links++) {
    const descriptor = DESCRIPTOR.exec(place)?.[1];
    if (descriptor !== undefined) return { kind: 'descriptor', descriptor: Number(descriptor) };
    const found = lookAt(place);
    if (found === undefined) return { kind: 'file', path: place, mode: undefined };
    if (found.isFile()) return { kind: 'file', path: place, mode: found.mode & 0o777 };
    if (found.isDirectory()) throw systemError('EISDIR');
    if (!found.isSymbolicLink()) return { kind: 'stream', path: place };
    place = resolve(dirname(place), readlinkSync(place));
  }
  throw systemError('ELOOP');
}

/** Whether a file can be written there, as far as that can be known without doing it; leaves nothing. Throws the system's error if not. */
export function tryDestination(path: string): void {
  const destination = destinationOf(path);
  if (destination.kind === 'descriptor') {
    fstatSync(destination.descriptor);
    return;
  }
  if (existsSync(destination.path)) accessSync(destination.path, constants.W_OK);
  if (destination.kind === 'stream') return;
  const directory = dirname(destination.path);
  if (!existsSync(directory)) {
    tryDirectory(directory);
    return;
  }
  const temporary = temporaryName(destination.path);
  closeSync(openSync(temporary, 'w'));
  rmSync(temporary);
}

/** The same for files in a directory, which need not be there yet. */
export function tryDirectory(directory: string): void {
  let existing = resolve(directory);
  while (!existsSync(existing)) existing = dirname(existing);
  rmdirSync(mkdtempSync(join(existing, '.raft-sim-')));
}

/** Beside the file, so that a rename is all that is left to do. */
export function temporaryName(path: string): string {
  return join(dirname(path), `.${basename(path)}.${process.pid}.tmp`);
}

function lookAt(path: string): Stats | undefined {
  return lstatSync(path, { throwIfNoEntry: false });
}

function systemError(code: string): Error {
  return Object.assign(new Error(code), { code });
}

/** Writes to what is no regular file: it takes bytes as they come, and may be slow, gone, or a terminal. */

/** How long a full pipe is left alone. */
const PAUSE_MS = 5;

/** Throws an error of the system. A reader that has gone has seen enough. */
export function writeThrough(
  destination: Exclude<Destination, { readonly kind: 'file' }>,
  text: string,
): void {
  const isOpen = destination.kind === 'descriptor';
  const file = isOpen ? destination.descriptor : openSync(destination.path, 'w');
  try {
    // A terminal would obey what a file may hold.
    writeAll(file, isatty(file) ? printableLines(text) : text);
  } catch (error) {
    if (systemErrorCode(error) !== 'EPIPE') throw error;
  } finally {
    if (!isOpen) closeSync(file);
  }
}

/** Writes all of `text`, however little the system takes at a time. */
export function writeAll(file: number, text: string): void {
  const bytes = Buffer.from(text, 'utf8');
  let written = 0;
  while (written < bytes.length) {
    try {
      written += writeSync(file, bytes, written);
    } catch (error) {
      if (systemErrorCode(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);
    }
  }
}
