/**
 * Blobs are the opaque files that a peer keeps on its disk, by key. This module applies whole and
 * torn writes to them. There are no directories, renames or deletions: a peer that is done with a
 * file saves an empty one.
 */
import type { BlobPiece, Effect } from '../../contract/peer.ts';

export type Blobs = ReadonlyMap<string, unknown>;
export type SaveBlob = Extract<Effect, { readonly type: 'saveBlob' }>;

export const NO_BLOBS: Blobs = new Map();

/**
 * Returns the blobs after a write. An append keeps its first `count` characters, bytes or records.
 */
export function applyBlobWrite(blobs: Blobs, effect: SaveBlob, count = Infinity): Blobs {
  const { key } = effect;
  const after = new Map(blobs);
  return after.set(
    key,
    effect.append === true ? concatenate(blobs.get(key), effect.data, count) : effect.data,
  );
}

function concatenate(held: unknown, piece: BlobPiece, count: number): BlobPiece {
  const part = count < piece.length ? piece.slice(0, count) : piece;
  // Appending a different type is a contract violation, which has already ended the run.
  if (held === undefined || !canConcatenate(held, part)) return part;
  if (typeof part === 'string') return (held as string) + part;
  if (!isBytes(part)) return [...(held as readonly unknown[]), ...part];
  const before = held as Uint8Array;
  const bytes = new Uint8Array(before.length + part.length);
  bytes.set(before);
  bytes.set(part, before.length);
  return bytes;
}

/** Reports whether `piece` can be appended to `held`. Both must be text, bytes or lists. */
export function canConcatenate(held: unknown, piece: unknown): boolean {
  const kind = kindOf(piece);
  return kind !== 'data' && (held === undefined || kindOf(held) === kind);
}

function kindOf(content: unknown): 'text' | 'bytes' | 'list' | 'data' {
  if (typeof content === 'string') return 'text';
  if (isBytes(content)) return 'bytes';
  return Array.isArray(content) ? 'list' : 'data';
}

/** Works across realms, because hosted code has its own Uint8Array. */
function isBytes(content: unknown): content is Uint8Array {
  return Object.prototype.toString.call(content) === '[object Uint8Array]';
}

/** The size of a write in characters, bytes or records. Other data is measured as JSON. */
export function sizeOf(content: unknown): number {
  if (kindOf(content) !== 'data') return (content as BlobPiece).length;
  let ofBytes = 0;
  const text = JSON.stringify(content, (_key, part: unknown) => {
    if (typeof part === 'bigint') return String(part);
    if (!isBytes(part)) return part;
    ofBytes += jsonLengthOf(part);
    return {};
  }) as string | undefined;
  return (text?.length ?? 0) + ofBytes;
}

/** Counts what JSON has between the braces of bytes, such as `"0":7,"1":255`. Writing that is far slower. */
function jsonLengthOf(bytes: Uint8Array): number {
  let length = Math.max(0, bytes.length * '"0":0,'.length - 1);
  for (let wider = 10; wider < bytes.length; wider *= 10) length += bytes.length - wider;
  for (const byte of bytes) length += Number(byte >= 10) + Number(byte >= 100);
  return length;
}
