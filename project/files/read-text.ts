/** Reads untrusted text files. */
import { closeSync, constants, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { MAX_FILE_SIZE } from '../../sim/schedule/file/checked-json.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { positionIn } from '../../lib/json-scanner.ts';

/**
 * Reads a text file of at most `maxBytes`. `expected` describes it in errors, for example `a
 * schedule file`. Throws RaftSimError: E_FILE, E_TOO_LARGE or E_ENCODING.
 */
export function readTextFile(path: string, expected: string, maxBytes = MAX_FILE_SIZE): string {
  return decodeText(readBytes(path, expected, maxBytes), path);
}

/**
 * Like {@link readTextFile}, without decoding. It opens the file only once, so that it cannot be swapped between
 * the checks and the read.
 */
export function readBytes(path: string, expected: string, maxBytes = MAX_FILE_SIZE): Buffer {
  const { handle, size } = openFile(path, expected);
  try {
    if (size <= maxBytes) return withReadErrors(path, expected, () => readFileSync(handle));
    throw new RaftSimError('E_TOO_LARGE', {
      source: path,
      found: `${size} bytes`,
      expected: `at most ${maxBytes} (${maxBytes >>> 20} MiB)`,
    });
  } finally {
    closeSync(handle);
  }
}

const CHUNK_BYTES = 65_536;

/** Yields the text of a file of any size in parts. Invalid bytes become U+FFFD. Throws RaftSimError E_FILE. */
export function* readChunks(path: string, expected: string): Generator<string, void> {
  const { handle } = openFile(path, expected);
  const bytes = Buffer.alloc(CHUNK_BYTES);
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  try {
    for (let size; (size = withReadErrors(path, expected, () => readSync(handle, bytes))) > 0;) {
      decoder ??= new TextDecoder(encodingOf(bytes));
      yield decoder.decode(bytes.subarray(0, size), { stream: true });
    }
  } finally {
    closeSync(handle);
  }
}

/** Returns enough of a file to tell its format. Throws RaftSimError E_FILE. */
export function readStart(path: string, expected: string): string {
  const [start = ''] = readChunks(path, expected);
  return start;
}

function openFile(path: string, expected: string): { handle: number; size: number } {
  return withReadErrors(path, expected, () => {
    // Without O_NONBLOCK, opening a named pipe would wait for a writer.
    const handle = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const status = fstatSync(handle);
    if (status.isFile()) return { handle, size: status.size };
    closeSync(handle);
    throw unreadable(path, status.isDirectory() ? 'a directory' : 'a device or pipe', expected);
  });
}

function withReadErrors<T>(path: string, expected: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof RaftSimError) throw error;
    throw unreadable(path, describeSystemError(error), expected);
  }
}

/** The E_FILE error. `found` is a system error, or what is at the path instead of a file. */
export function unreadable(source: string, found: string, expected: string): RaftSimError {
  const problem = found.startsWith('a ') ? `it is ${found}` : found;
  const message = `${source}: cannot read ${expected}: ${problem}`;
  return new RaftSimError('E_FILE', { source, found, expected, message });
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark as Windows PowerShell writes it. The mark is
 * dropped. Throws RaftSimError E_ENCODING.
 */
export function decodeText(bytes: Uint8Array, source: string): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
    const text = new TextDecoder(encoding).decode(bytes);
    throw new RaftSimError('E_ENCODING', {
      source,
      path: isGzip ? '' : positionIn(text, text.indexOf('\u{fffd}')),
      found: isGzip ? 'a gzip archive' : `bytes that are not ${encoding.toUpperCase()}`,
      expected: 'text in UTF-8',
    });
  }
}

function encodingOf(bytes: Uint8Array): string {
  const mark = ((bytes[0] ?? 0) << 8) | (bytes[1] ?? 0);
  return mark === 0xfffe ? 'utf-16le' : mark === 0xfeff ? 'utf-16be' : 'utf-8';
}
