/** Parses the JSON of stored files, within limits that let a 512 MB heap reject any file. */
import { RaftSimError } from '../../../lib/errors.ts';
import { JsonScanner, type JsonLimits } from '../../../lib/json-scanner.ts';

export { formatPath } from '../../../lib/json-scanner.ts';

/** The size limit: in characters here, and in bytes where files are read. */
export const MAX_FILE_SIZE = 64 * 1024 * 1024;

/** The longest description of a message in a schedule. */
export const MAX_STRING = 10_000;

export const FILE_LIMITS: JsonLimits = {
  depth: 64,
  fields: 10_000,
  // Enough for the shortest decisions, 2.1 million of them, in a file of the largest size.
  parsedBytes: 256 * 1024 * 1024,
  forbiddenFields: new Set(['__proto__', 'constructor', 'prototype']),
};

/**
 * Parses `input`, which may begin with a byte order mark. In errors, `source` names the file and
 * `content` says what it should hold, such as `a schedule`.
 *
 * @throws RaftSimError E_EMPTY, E_ENCODING, E_TOO_LARGE, E_TOO_DEEP, E_TRUNCATED, E_SYNTAX or
 * E_KEY, and nothing else.
 */
export function parseCheckedJson(input: string, source: string, content: string): unknown {
  const text = checkText(input, source, content);
  new JsonScanner(text, source, FILE_LIMITS).document();
  return JSON.parse(text) as unknown;
}

/**
 * Returns `input` without a byte order mark. Throws RaftSimError E_TOO_LARGE for more than
 * {@link MAX_FILE_SIZE} characters, E_ENCODING or E_EMPTY.
 */
export function checkText(input: string, source: string, content: string): string {
  if (input.length > MAX_FILE_SIZE) {
    throw new RaftSimError('E_TOO_LARGE', {
      source,
      found: `${input.length} characters`,
      expected: `at most ${MAX_FILE_SIZE}`,
    });
  }
  const text = input.startsWith('\u{feff}') ? input.slice(1) : input;
  if (text.slice(0, 100).includes('\0')) {
    throw new RaftSimError('E_ENCODING', {
      source,
      found: 'zero bytes, as in UTF-16 or a binary file',
      expected: 'JSON in UTF-8',
    });
  }
  if (text.trim() === '') {
    throw new RaftSimError('E_EMPTY', { source, found: 'an empty file', expected: content });
  }
  return text;
}
