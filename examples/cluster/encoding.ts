/** Writes and messages are encoded with V8's format, which keeps Maps, bigints and bytes. */
import { createHash } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';

/** Returns the value and its checksum as text, without a line break. */
export function encode(value: unknown): string {
  return withChecksum(serialize(value).toString('base64'));
}

export function isIntact(text: string): boolean {
  return text === withChecksum(text.split(' ')[0]!);
}

/** Whether more than a line break follows the first checksum in the text, be it right or wrong. */
export function continuesAfterChecksum(text: string): boolean {
  return / [\w+/]{43}=../s.test(text);
}

/** Throws unless the text is a result of `encode`. */
export function decode(text: string): unknown {
  if (!isIntact(text)) throw new Error('wrong checksum');
  return deserialize(Buffer.from(text.split(' ')[0]!, 'base64'));
}

function withChecksum(payload: string): string {
  return `${payload} ${createHash('sha256').update(payload).digest('base64')}`;
}
