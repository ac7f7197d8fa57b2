/** Writes a text as the pieces that it shares with an earlier one, and the new text between them. */

/** New text, or a range of the earlier text in UTF-16 units. */
export type Piece = string | readonly [start: number, length: number];

/** A shared range is found if it covers one of these blocks, which start at every half block. */
const BLOCK = 24;

/** Takes linear time. */
export function piecesOf(text: string, earlier: string): Piece[] {
  if (earlier === '') return [text];
  if (earlier.endsWith(text)) return [[earlier.length - text.length, text.length]];
  // A hash table of the blocks. Of two with the same slot, the earlier remains.
  const bits = 32 - Math.clz32(earlier.length >> 2);
  const starts = new Int32Array(1 << bits).fill(-1);
  const slotOf = (whole: string, start: number): number =>
    hashAt(whole, start) & (starts.length - 1);
  for (let start = earlier.length - BLOCK; start >= 0; start -= BLOCK / 2)
    starts[slotOf(earlier, start)] = start;
  const pieces: Piece[] = [];
  let written = 0;
  for (let at = 0; at + BLOCK <= text.length; at++) {
    const start = starts[slotOf(text, at)]!;
    if (start < 0) continue;
    const shift = start - at;
    const isShared = (i: number): boolean => text.charCodeAt(i) === earlier.charCodeAt(i + shift);
    let [from, to] = [at, at];
    while (isShared(to)) to++;
    if (to - at < BLOCK) continue;
    while (from > written && isShared(from - 1)) from--;
    if (from > written) pieces.push(text.slice(written, from));
    pieces.push([from + shift, to - from]);
    written = to;
    at = to - 1;
  }
  return written < text.length ? [...pieces, text.slice(written)] : pieces;
}

function hashAt(text: string, start: number): number {
  let hash = 0;
  for (let i = start; i < start + BLOCK; i++)
    hash = (Math.imul(hash, 0x01000193) + text.charCodeAt(i)) | 0;
  return hash ^ (hash >>> 15);
}

/** The inverse of {@link piecesOf}. */
export function joinPieces(pieces: readonly Piece[], earlier: string): string {
  return pieces
    .map((each) => (typeof each === 'string' ? each : earlier.slice(each[0], each[0] + each[1])))
    .join('');
}
