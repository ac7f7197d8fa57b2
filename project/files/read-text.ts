/** Reads untrusted text files. */
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';
import { MAX_FILE_SIZE } from '../../sim/schedule/file/checked-json.ts';
import { RaftSimError, describeSystemError } from '../../lib/errors.ts';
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
  const reject = (found: string): RaftSimError => unreadable(path, found, expected);
  let handle: number | undefined;
  try {
    // Without O_NONBLOCK, opening a named pipe would wait for a writer.
    handle = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const status = fstatSync(handle);
    if (!status.isFile()) throw reject(status.isDirectory() ? 'a directory' : 'a device or pipe');
    if (status.size > maxBytes) {
      throw new RaftSimError('E_TOO_LARGE', {
        source: path,
        found: `${status.size} bytes`,
        expected: `at most ${maxBytes} (${maxBytes >>> 20} MiB)`,
      });
    }
    return readFileSync(handle);
  } catch (error) {
    if (error instanceof RaftSimError) throw error;
    throw reject(describeSystemError(error));
  } finally {
    if (handle !== undefined) closeSync(handle);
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
  const mark = ((bytes[0] ?? 0) << 8) | (bytes[1] ?? 0);
  const encoding = mark === 0xfffe ? 'utf-16le' : mark === 0xfeff ? 'utf-16be' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const isGzip = mark === 0x1f8b;
    const text = new TextDecoder(encoding).decode(bytes);
    throw new RaftSimError('E_ENCODING', {
      source,
      path: isGzip ? '' : positionIn(text, text.indexOf('\u{fffd}')),
      found: isGzip ? 'a gzip archive' : `bytes that are not ${encoding.toUpperCase()}`,
      expected: 'text in UTF-8',
    });
  }
}
