/** Writes to what is no regular file: it takes bytes as they come, and may be slow, gone, or a terminal. */
import { closeSync, openSync, writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { printableLines } from '../../lib/errors.ts';
import { systemErrorCode } from '../../lib/system-error.ts';
import type { Destination } from './destination.ts';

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
