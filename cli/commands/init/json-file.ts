/** Edits one of the user's JSON files, and keeps every byte that the edit does not concern. */
import type * as Jsonc from 'jsonc-parser';
import { RaftSimError } from '../../../lib/errors.ts';
import { loadOnDemand } from '../../../lib/node/on-demand.ts';
import { readBytes } from '../../../project/files/read-text.ts';

export const jsonc = (): typeof Jsonc => loadOnDemand('jsonc-parser') as typeof Jsonc;

/** Throws RaftSimError: E_FILE, E_TOO_LARGE, or E_ENCODING for UTF-16. */
export function readJsonBytes(source: string): Buffer {
  const bytes = readBytes(source, 'a JSON file');
  if (!bytes.includes(0)) return bytes;
  throw new RaftSimError('E_ENCODING', {
    source,
    found: 'UTF-16 or binary data',
    expected: 'text in UTF-8',
    hint: 'Nothing was written. Save the file as UTF-8.',
  });
}

/** The text of a JSON file, without its byte order mark. */
export function textOf(bytes: Buffer): string {
  return new TextDecoder().decode(bytes);
}

/**
 * Sets the member at `path`, where the index -1 appends to a list. A new member goes to the end of its object
 * unless it `isFirst`, and gets the file's indentation and line ending.
 */
export function withMember(
  bytes: Buffer,
  path: Jsonc.JSONPath,
  value: unknown,
  isFirst = false,
): Buffer {
  const { applyEdits, format, modify } = jsonc();
  // With one character for each byte, text in any encoding that extends ASCII survives.
  const text = bytes.toString('latin1');
  const encoded: unknown = JSON.parse(Buffer.from(JSON.stringify(value)).toString('latin1'));
  const edit = modify(text, path, encoded, isFirst ? { getInsertionIndex: () => 0 } : {})[0]!;
  const edited = applyEdits(text, [edit]);
  const indent = /^[ \t]+(?=")/m.exec(text)?.[0] ?? (/\{\s*"|\/[/*]/.test(text) ? '' : '  ');
  if (indent === '' || path.at(-1) === -1) return Buffer.from(edited, 'latin1');
  const [start, end] = [edit.offset, edit.offset + edit.content.length];
  const options = { insertSpaces: indent[0] === ' ', tabSize: indent.length };
  // The formatter would also rearrange the user's own text.
  const layout = format(edited, { offset: 0, length: end + 1 }, options).filter(
    ({ offset, length }) => offset >= start && offset + length <= end,
  );
  return Buffer.from(applyEdits(edited, layout), 'latin1');
}
