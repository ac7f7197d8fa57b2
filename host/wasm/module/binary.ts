/**
 * Reads and replaces the sections of a WebAssembly binary, which the host inspects and rewrites
 * before it runs a module.
 */

/** Section IDs, named as in the specification. Custom sections have ID 0. */
export const SECTION = {
  type: 1,
  import: 2,
  function: 3,
  memory: 5,
  global: 6,
  export: 7,
  code: 10,
} as const;

export interface Section {
  readonly id: number;
  /** The offset of the section's ID byte. */
  readonly start: number;
  /** The start and end offsets of its content. */
  readonly from: number;
  readonly to: number;
}

/** The size of the magic number and the version. */
const HEADER = 8;

/**
 * A read position in a module. It needs no bounds checks, as the engine has validated the bytes.
 */
export class Cursor {
  readonly bytes: Uint8Array;
  at: number;

  constructor(bytes: Uint8Array, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  byte(): number {
    return this.bytes[this.at++]!;
  }

  /** Reads an unsigned LEB128 number of up to 32 bits. */
  count(): number {
    let value = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = this.byte();
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value;
    }
  }

  /** Skips a LEB128 number of any length. */
  skipNumber(): void {
    while (this.byte() >= 0x80);
  }

  name(): string {
    const length = this.count();
    this.at += length;
    return new TextDecoder().decode(this.bytes.subarray(this.at - length, this.at));
  }
}

export function readSections(bytes: Uint8Array): readonly Section[] {
  const cursor = new Cursor(bytes, HEADER);
  const sections: Section[] = [];
  while (cursor.at < bytes.length) {
    const start = cursor.at;
    const id = cursor.byte();
    const size = cursor.count();
    sections.push({ id, start, from: cursor.at, to: cursor.at + size });
    cursor.at += size;
  }
  return sections;
}

/** Reads the items of a section. An absent one has none. */
export function readItems<T>(bytes: Uint8Array, id: number, read: (cursor: Cursor) => T): T[] {
  const section = readSections(bytes).find((each) => each.id === id);
  if (section === undefined) return [];
  const cursor = new Cursor(bytes, section.from);
  return Array.from({ length: cursor.count() }, () => read(cursor));
}

/** The body of each function, without its size. */
export function readBodies(bytes: Uint8Array): readonly Uint8Array[] {
  return readItems(bytes, SECTION.code, (cursor) => {
    const size = cursor.count();
    return bytes.subarray(cursor.at, (cursor.at += size));
  });
}

/** Returns the module with the bodies that `rewrite` returns. It returns null to keep one. */
export function replaceBodies(
  bytes: Uint8Array,
  rewrite: (body: Uint8Array, number: number) => Uint8Array | null,
): Uint8Array {
  const before = readBodies(bytes);
  const bodies = before.map((body, number) => rewrite(body, number) ?? body);
  if (bodies.every((body, number) => body === before[number])) return bytes;
  const sized = bodies.flatMap((body) => [encodeLeb128(body.length), body]);
  return replaceSection(bytes, SECTION.code, concat([encodeLeb128(bodies.length), ...sized]));
}

/** Returns the module with another content of a section that it has. */
export function replaceSection(bytes: Uint8Array, id: number, content: Uint8Array): Uint8Array {
  const { start, to } = readSections(bytes).find((each) => each.id === id)!;
  const head = [id, ...encodeLeb128(content.length)];
  return concat([bytes.subarray(0, start), head, content, bytes.subarray(to)]);
}

export function concat(parts: readonly ArrayLike<number>[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** Encodes an unsigned number in LEB128. */
export function encodeLeb128(value: number): readonly number[] {
  const bytes: number[] = [];
  for (let left = value; ; left = Math.floor(left / 128)) {
    if (left < 128) return [...bytes, left];
    bytes.push((left % 128) + 128);
  }
}

const TYPES = new Map([
  [0x7f, 'i32'],
  [0x7e, 'i64'],
  [0x7d, 'f32'],
  [0x7c, 'f64'],
  [0x7b, 'v128'],
]);
const FUNCTION_TYPE = 0x60;
const FUNCTION = 0;

/**
 * Returns the signatures of the exported functions, such as `(i32, i32) -> i32`, which the
 * JavaScript API does not expose. `bytes` must be a valid module that imports only functions.
 */
export function readSignatures(bytes: Uint8Array): ReadonlyMap<string, string> {
  const types = readItems(bytes, SECTION.type, readType);
  const functions = [
    ...readItems(bytes, SECTION.import, (cursor) => {
      cursor.name();
      cursor.name();
      cursor.byte();
      return cursor.count();
    }),
    ...readItems(bytes, SECTION.function, (cursor) => cursor.count()),
  ];
  const exported = readItems(bytes, SECTION.export, (cursor): readonly [string, string][] => {
    const name = cursor.name();
    const kind = cursor.byte();
    const number = cursor.count();
    return kind === FUNCTION ? [[name, types[functions[number]!]!]] : [];
  });
  return new Map(exported.flat());
}

function readType(cursor: Cursor): string {
  // Other type forms belong to the GC proposal, and the host calls none of them.
  if (cursor.byte() !== FUNCTION_TYPE) return 'unknown';
  const list = (): string =>
    Array.from({ length: cursor.count() }, () => TYPES.get(cursor.byte()) ?? 'a reference').join(
      ', ',
    );
  const parameters = list();
  return `(${parameters}) -> ${list() || 'nothing'}`;
}
