/** Reads untrusted text files. */
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs';
import { MAX_FILE_SIZE } from '../../sim/schedule/file/checked-json.ts';
import { RaftSimError, describeSystemError } from '../../lib/errors.ts';

/**
 * Reads a UTF-8 file of at most `maxBytes`. `expected` describes it in errors, for example `a
 * schedule file`. Throws RaftSimError: E_FILE, E_TOO_LARGE or E_ENCODING.
 */
export function readTextFile(path: string, expected: string, maxBytes = MAX_FILE_SIZE): string {
  return decode(readBytes(path, expected, maxBytes), path);
}

/** Opens the file only once, so that it cannot be swapped between the checks and the read. */
function readBytes(path: string, expected: string, maxBytes: number): Buffer {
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
        expected: `at most ${maxBytes}`,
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

function decode(bytes: Buffer, source: string): string {
  const expected = 'JSON in UTF-8 without a byte order mark';
  const utf16 =
    (bytes[0] === 0xff && bytes[1] === 0xfe) || (bytes[0] === 0xfe && bytes[1] === 0xff);
  if (utf16) throw new RaftSimError('E_ENCODING', { source, found: 'UTF-16', expected });
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new RaftSimError('E_ENCODING', { source, found: 'bytes that are not UTF-8', expected });
  }
}
