/**
 * Where a path leads that somebody named for output, as a shell's `>` would take it: behind all links, to a file, or to
 * something that takes bytes as they come. Only a file can be replaced as a whole.
 */
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  mkdtempSync,
  openSync,
  readlinkSync,
  rmdirSync,
  rmSync,
  type Stats,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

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
