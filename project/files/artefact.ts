/**
 * Writes every file that raft-sim produces. A crash never leaves a partial file, because the text
 * goes to a temporary file in the same directory, which is synced and then renamed. Devices, FIFOs
 * and open descriptors cannot be replaced, so they are written directly.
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
  fchmodSync,
  fchownSync,
  fstatSync,
  mkdtempSync,
  readlinkSync,
  realpathSync,
  rmdirSync,
  writeSync,
  type Stats,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isatty } from 'node:tty';
import { RaftSimError, printableLines, systemErrorCode } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { findUpwards } from '../../lib/node/find-upwards.ts';

/** A long text may come in parts, which are written one at a time. */
type Content = Part | Iterable<string>;
type Part = string | Uint8Array;

function partsOf(text: Content): Iterable<Part> {
  return typeof text === 'string' || ArrayBuffer.isView(text) ? [text] : text;
}

/** As the name of an output, this means standard output. */
export const STDOUT = '-';

/** The absolute paths that {@link keepingFiles} protects. */
let keptPaths: ReadonlySet<string> = new Set();

/**
 * Runs `work`, during which {@link writeArtefact} leaves `paths` as they are. The name of a failure's
 * file holds the hash of its run, so the stored file serves as well as a new one.
 */
export async function keepingFiles<T>(
  paths: readonly string[],
  work: () => Promise<T>,
): Promise<T> {
  keptPaths = new Set(paths.map((path) => resolve(path)));
  try {
    return await work();
  } finally {
    keptPaths = new Set();
  }
}

/** Whether {@link keepingFiles} protects `path`. */
export function isKept(path: string): boolean {
  return keptPaths.has(resolve(path));
}

/**
 * Writes `text` to `directory/name`, creating the directory if needed, and returns the path. `name`
 * must not come from user input. `option` is the flag that selects the directory.
 *
 * The user did not name this file, so neither it nor the directory may be a symbolic link: a
 * planted link would redirect the write. Throws RaftSimError E_WRITE.
 */
export function writeArtefact(
  directory: string,
  name: string,
  text: string,
  option = '--failures',
): string {
  const path = join(directory, name);
  if (isKept(path)) return path;
  return withWriteErrors(path, option, () => {
    makeDirectories(resolve(directory));
    requireNoLink(directory, option);
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (found !== undefined && !found.isFile()) throw notAFileError(path, found.isSymbolicLink());
    replaceFile(path, text, found);
  });
}

/**
 * Writes `text` to a path that the user named, creating the directory if needed, and returns the
 * path. Follows links, and accepts a device, a FIFO, an open descriptor or {@link STDOUT}. Throws RaftSimError
 * E_WRITE.
 */
export function writeArtefactTo(path: string, text: Content, option: string): string {
  return withWriteErrors(path, option, () => {
    const destination = resolveDestination(path);
    if (destination.kind !== 'file') {
      writeToStream(destination, text);
      return;
    }
    makeDirectories(dirname(destination.path));
    replaceFile(destination.path, text, destination.old);
  });
}

/** Whether a write to `path` replaces the previous one. A stream would receive every version. */
export function isReplaceable(path: string): boolean {
  return resolveDestination(path).kind === 'file';
}

/**
 * Throws RaftSimError E_WRITE if `path` is not writable, so that long work can fail early. Leaves
 * no file behind.
 */
export function requireWritable(path: string, option: string): void {
  withWriteErrors(path, option, () => probeDestination(path));
}

/** Like {@link requireWritable}, for a directory that need not exist yet. */
export function requireWritableDirectory(directory: string, option: string): void {
  withWriteErrors(directory, option, () => {
    if (existsSync(directory)) requireNoLink(directory, option);
    probeDirectory(directory);
  });
}

/** Runs `work` and returns `path`. Converts system errors to RaftSimError E_WRITE. */
function withWriteErrors(path: string, option: string, work: () => void): string {
  try {
    work();
    return path;
  } catch (error) {
    if (error instanceof RaftSimError) throw error;
    throw new RaftSimError('E_WRITE', {
      source: path,
      found: describeSystemError(error),
      expected: 'to be able to write there',
      message: `${path}: cannot write there: ${describeSystemError(error)}`,
      hint: `Choose another place with ${option}.`,
    });
  }
}

function notAFileError(source: string, isLink: boolean): RaftSimError {
  return new RaftSimError('E_WRITE', {
    source,
    found: isLink ? 'a symbolic link' : 'a directory or device',
    expected: 'a file to replace, or none',
    hint: 'Move or remove it.',
  });
}

/** The new file gets the permissions of the `old` one, and its owner if the system allows that. */
function replaceFile(path: string, text: Content, old: Stats | undefined): void {
  const temporary = temporaryName(path);
  discardAbandoned(path);
  try {
    writeDurably(temporary, text, old);
    renameSync(temporary, path);
  } catch (error) {
    discard(temporary);
    throw error;
  }
  syncDirectory(dirname(path));
}

/** Files that this process has written. */
const writtenPaths = new Set<string>();

/**
 * Removes the temporary files that killed processes left for `path`. This is skipped once this
 * process has written the file: a journal is written every two seconds, and listing a directory of
 * 100,000 shards takes longer than the write.
 */
function discardAbandoned(path: string): void {
  if (writtenPaths.has(path) && existsSync(path)) return;
  writtenPaths.add(path);
  const start = `.${basename(path)}.`;
  for (const name of readdirSync(dirname(path))) {
    const pid = name.startsWith(start)
      ? /^([0-9]+)\.tmp$/.exec(name.slice(start.length))?.[1]
      : undefined;
    if (pid !== undefined && !isRunning(Number(pid))) discard(join(dirname(path), name));
  }
}

/** Whether a process with this id exists on this machine. */
export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists and belongs to another user.
    return systemErrorCode(error) === 'EPERM';
  }
}

/** Matches the temporary files of failures and journals, and captures the writer's pid. */
const TEMPORARY =
  /^\.(?:[a-z0-9-]+-[0-9a-f]{16}\.json|campaign-[0-9a-f]{16}\.journal)\.([0-9]+)\.tmp$/;
/** A write takes milliseconds, so a temporary file of this age has been abandoned. */
const ABANDONED_MS = 3_600_000;

/**
 * Removes the temporary files of killed campaigns from `directory`: all old ones, and those of
 * process `pid`, which must have exited.
 */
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
    // The directory is gone or unreadable. Leftover temporary files are harmless.
  }
}

/** Removes what the killed process `pid` was writing to the file `path`, or below that directory. */
export function discardUnfinished(path: string, pid: number): void {
  const ending = `.${pid}.tmp`;
  discard(join(dirname(path), `.${basename(path)}${ending}`));
  try {
    for (const name of readdirSync(path, { recursive: true, encoding: 'utf8' })) {
      if (basename(name).startsWith('.') && name.endsWith(ending)) discard(join(path, name));
    }
  } catch {
    // The path is not a directory.
  }
}

function requireNoLink(directory: string, option: string): void {
  // Resolving strips a trailing slash, which would make lstat follow the link.
  if (lstatSync(resolve(directory)).isSymbolicLink()) {
    throw new RaftSimError('E_WRITE', {
      source: directory,
      found: 'a symbolic link',
      expected: 'a directory',
      hint: `Name the directory itself with ${option}.`,
    });
  }
}

/**
 * Creates one level at a time. With `recursive`, Node retries forever where the system reports an
 * existing parent as missing, as in /proc.
 */
function makeDirectories(path: string): void {
  if (existsSync(path)) return;
  makeDirectories(dirname(path));
  try {
    mkdirSync(path);
  } catch (error) {
    // Another process may have created it first.
    if (!existsSync(path)) throw error;
  }
}

function writeDurably(path: string, text: Content, old: Stats | undefined): void {
  const file = openSync(path, 'w', old?.mode ?? 0o666);
  try {
    if (old !== undefined) copyAccess(file, old);
    for (const part of partsOf(text)) writeAll(file, part);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

function copyAccess(file: number, { mode, uid, gid }: Stats): void {
  try {
    // Opening a file applies the umask.
    fchmodSync(file, mode & 0o777);
    fchownSync(file, process.getuid?.() === 0 ? uid : -1, gid);
  } catch {
    // Some file systems have neither, and a user can choose only among their own groups.
  }
}

/** Makes a rename durable, on systems that can open and sync a directory. */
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
    // Some platforms cannot sync a directory.
  } finally {
    closeSync(handle);
  }
}

function discard(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch {
    // The directory is not writable, so the leftover has to stay.
  }
}

/** What an output path refers to after following links, as with a shell's `>`. */

type Destination =
  /** A regular file with its status, or a missing one, whose `old` is undefined. */
  | { readonly kind: 'file'; readonly path: string; readonly old: Stats | undefined }
  /** A device, a FIFO, a socket. */
  | { readonly kind: 'stream'; readonly path: string }
  /** An open descriptor, such as /dev/stdout. Reopening it would lose its offset. */
  | { readonly kind: 'descriptor'; readonly descriptor: number };

/** The longest chain of symbolic links that Linux follows. */
const MAX_LINKS = 40;

const DESCRIPTOR = /^\/(?:dev\/fd|proc\/(?:self|[0-9]+)\/fd)\/([0-9]+)$/;

/** Throws a system error if the path is a directory or a loop of links. */
function resolveDestination(path: string): Destination {
  if (path === STDOUT) return { kind: 'descriptor', descriptor: 1 };
  let place = resolve(path);
  for (let links = 0; links <= MAX_LINKS; links++) {
    const descriptor = DESCRIPTOR.exec(place)?.[1];
    if (descriptor !== undefined) return { kind: 'descriptor', descriptor: Number(descriptor) };
    const found = lstatIfExists(place);
    if (found === undefined || found.isFile()) return { kind: 'file', path: place, old: found };
    if (found.isDirectory()) throw systemError('EISDIR');
    if (!found.isSymbolicLink()) return { kind: 'stream', path: place };
    // A link's `..` starts from its real folder, which may itself be behind a link.
    place = resolve(realpathSync(dirname(place)), readlinkSync(place));
  }
  throw systemError('ELOOP');
}

/** Throws the system error that a write to `path` would probably cause. Leaves no file behind. */
function probeDestination(path: string): void {
  const destination = resolveDestination(path);
  if (destination.kind === 'descriptor') {
    fstatSync(destination.descriptor);
    return;
  }
  if (existsSync(destination.path)) accessSync(destination.path, constants.W_OK);
  if (destination.kind === 'stream') return;
  const directory = dirname(destination.path);
  if (!existsSync(directory)) {
    probeDirectory(directory);
    return;
  }
  const temporary = temporaryName(destination.path);
  closeSync(openSync(temporary, 'w'));
  rmSync(temporary);
}

/** Like {@link tryDestination}, for files in a directory that need not exist yet. */
function probeDirectory(directory: string): void {
  // On Windows, even the root may be missing.
  const existing = findUpwards(directory, '.') ?? directory;
  rmdirSync(mkdtempSync(join(existing, '.raft-sim-')));
}

/** The temporary file is in the same directory, so that the rename is atomic. */
function temporaryName(path: string): string {
  return join(dirname(path), `.${basename(path)}.${process.pid}.tmp`);
}

function lstatIfExists(path: string): Stats | undefined {
  return lstatSync(path, { throwIfNoEntry: false });
}

function systemError(code: string): Error {
  return Object.assign(new Error(code), { code });
}

/** How long to wait before retrying a write to a full pipe. */
const PAUSE_MS = 5;

/** Writes to a stream or descriptor. Throws system errors, except that of a closed pipe. */
function writeToStream(
  destination: Exclude<Destination, { readonly kind: 'file' }>,
  text: Content,
): void {
  const isOpen = destination.kind === 'descriptor';
  const file = isOpen ? destination.descriptor : openSync(destination.path, 'w');
  try {
    // A terminal would execute any escape sequences in the text.
    for (const part of partsOf(text))
      writeAll(file, isatty(file) ? printableLines(Buffer.from(part).toString()) : part);
  } catch (error) {
    if (systemErrorCode(error) !== 'EPIPE') throw error;
  } finally {
    if (!isOpen) closeSync(file);
  }
}

/** Writes all of `text` to a descriptor, retrying after partial writes. Throws system errors. */
export function writeAll(file: number, text: Part): void {
  const bytes = Buffer.from(text);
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
