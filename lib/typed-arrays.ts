/**
 * Small typed arrays that share a buffer. Each array of more than 64 bytes otherwise gets its own
 * memory outside the heap, and a run needs about twenty, which took longer than its first ten events.
 *
 * An array keeps its whole buffer alive, so do not send one to another thread.
 */

const BUFFER_BYTES = 32_768;

let buffer = new ArrayBuffer(0);
let used = 0;

/** Returns the offset in `buffer` of `bytes` zeros that nothing else uses, aligned to 8 bytes. */
function reserve(bytes: number): number {
  if (used + bytes > buffer.byteLength) {
    buffer = new ArrayBuffer(Math.max(bytes, BUFFER_BYTES));
    used = 0;
  }
  const offset = used;
  used += (bytes + 7) & ~7;
  return offset;
}

/** Returns `length` zeros. */
export function float64s(length: number): Float64Array {
  const offset = reserve(8 * length);
  return new Float64Array(buffer, offset, length);
}

/** Returns `length` zeros. */
export function int32s(length: number): Int32Array {
  const offset = reserve(4 * length);
  return new Int32Array(buffer, offset, length);
}
