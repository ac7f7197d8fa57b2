/**
 * A state of a module as data. Most of a module's memory never changes, or is never used; so an image holds only the parts that
 * differ from how the module begins. That makes it several times smaller, and faster to take.
 */

export interface Image {
  /** The length of the whole memory. */
  readonly size: number;
  /** Where the parts begin that differ, ascending. */
  readonly places: readonly number[];
  /** Their contents, one after the other. */
  readonly parts: Uint8Array;
  /** The globals that change. */
  readonly globals: readonly (number | bigint)[];
}

/** The length of a part; a memory is a multiple of it. */
const PART = 4_096;
const ZEROS = new Uint8Array(PART);

/** `start` is the memory with which the module begins; behind it there are zeros. */
export function imageOf(memory: Uint8Array, start: Uint8Array, globals: Image['globals']): Image {
  const holds = comparerOf(memory);
  const places: number[] = [];
  for (let at = 0; at < memory.length; at += PART) {
    const isSame = at < start.length ? holds(at, start, at) : holds(at, ZEROS, 0);
    if (!isSame) places.push(at);
  }
  const parts = new Uint8Array(PART * places.length);
  places.forEach((at, i) => parts.set(memory.subarray(at, at + PART), PART * i));
  return { size: memory.length, places, parts, globals };
}

/** Tells whether the part at `at` equals that of `other` at `from`. Node's own comparison is faster; a browser has none. */
function comparerOf(memory: Uint8Array): (at: number, other: Uint8Array, from: number) => boolean {
  if (typeof Buffer === 'function') {
    const now = Buffer.from(memory.buffer);
    return (at, other, from) => now.compare(other, from, from + PART, at, at + PART) === 0;
  }
  return (at, other, from) => {
    for (let i = 0; i < PART; i++) if (memory[at + i] !== other[from + i]) return false;
    return true;
  };
}

/** Makes `memory`, which has the size of the image, what it was. */
export function layOut({ places, parts }: Image, start: Uint8Array, memory: Uint8Array): void {
  memory.set(start);
  if (memory.length > start.length) memory.fill(0, start.length);
  places.forEach((at, i) => memory.set(parts.subarray(PART * i, PART * (i + 1)), at));
}
