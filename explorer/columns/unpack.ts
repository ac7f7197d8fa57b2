/**
 * Reads what pack.ts and zip.ts write. It runs in the page and its worker, so it must not use Node
 * or the DOM.
 */
import { countBelow } from '../../lib/arrays.ts';
import { ColumnKind } from './pack.ts';

/** The placeholder for a number in a template. */
const SLOT = /(?<![0-9])1(?![0-9])/;

export class Unpacker {
  private readonly bytes: Uint8Array;
  private readonly view: DataView;
  private at = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get isAtEnd(): boolean {
    return this.at === this.bytes.length;
  }

  json(): unknown {
    const length = this.varint();
    const text = new TextDecoder().decode(this.bytes.subarray(this.at, this.at + length));
    this.at += length;
    return JSON.parse(text);
  }

  numbers(): Float64Array {
    const count = this.varint();
    const kind = this.varint();
    const list = new Float64Array(count);
    if (kind === ColumnKind.Floats) {
      for (let i = 0; i < count; i++, this.at += 8) list[i] = this.view.getFloat64(this.at, true);
      return list;
    }
    const deltas = kind === ColumnKind.Deltas;
    let last = 0;
    for (let i = 0; i < count; i++) {
      const code = this.varint();
      const value = code % 2 === 0 ? code / 2 : -(code + 1) / 2;
      last = deltas ? last + value : value;
      list[i] = last;
    }
    return list;
  }

  texts(): TextColumn {
    const refs = this.numbers();
    const ids = new Int32Array(refs.length);
    let count = 0;
    for (let i = 0; i < refs.length; i++) {
      const ref = refs[i]!;
      ids[i] = ref === 0 ? -1 : ref === 1 ? count++ : count + 1 - ref;
    }
    const templates = this.json() as readonly string[];
    return new TextColumn(ids, templates, this.numbers(), this.numbers());
  }

  /** Reads the lengths of a list for each row, and then the items of all lists with `read`. */
  lists<T>(read: () => { at(place: number): T | null | undefined }): (row: number) => T[] {
    const begins = toOffsets(this.numbers());
    const all = read();
    return (row) => listAt(all, begins, row);
  }

  private varint(): number {
    const { bytes } = this;
    let byte = bytes[this.at++]!;
    if (byte < 128) return byte;
    let value = byte - 128;
    let weight = 128;
    do {
      // Reading past the end yields `undefined`, which also ends the loop.
      byte = bytes[this.at++]!;
      value += (byte % 128) * weight;
      weight *= 128;
    } while (byte >= 128);
    return value;
  }
}

/** A column of strings, each assembled from its template on demand. */
export class TextColumn {
  /** The string ID of each row, or -1 for null. Equal strings have equal IDs. */
  readonly ids: Int32Array;
  private readonly parts: readonly (readonly string[])[];
  /** For each ID, its template and its index among the strings of that template. */
  private readonly templateOf: Float64Array;
  private readonly placeOf: Uint32Array;
  private readonly numbers: Float64Array;
  /** For each template, the offset of its numbers and the count of its strings. */
  private readonly starts: Uint32Array;
  private readonly counts: Uint32Array;

  constructor(
    ids: Int32Array,
    templates: readonly string[],
    templateOf: Float64Array,
    numbers: Float64Array,
  ) {
    this.ids = ids;
    this.parts = templates.map((template) => template.split(SLOT));
    this.templateOf = templateOf;
    this.numbers = numbers;
    this.placeOf = new Uint32Array(templateOf.length);
    this.counts = new Uint32Array(templates.length);
    this.starts = new Uint32Array(templates.length);
    for (let id = 0; id < templateOf.length; id++) {
      this.placeOf[id] = this.counts[templateOf[id]!]!++;
    }
    let start = 0;
    for (let t = 0; t < templates.length; t++) {
      this.starts[t] = start;
      start += this.counts[t]! * (this.parts[t]!.length - 1);
    }
  }

  /** The number of rows. */
  get length(): number {
    return this.ids.length;
  }

  at(place: number): string | null {
    const id = this.ids[place]!;
    return id < 0 ? null : this.text(id);
  }

  private text(id: number): string {
    const template = this.templateOf[id]!;
    const parts = this.parts[template]!;
    let text = parts[0]!;
    let slot = this.starts[template]! + this.placeOf[id]!;
    for (let i = 1; i < parts.length; i++) {
      text += this.numbers[slot]! + parts[i]!;
      slot += this.counts[template]!;
    }
    return text;
  }
}

/** Converts list lengths to offsets into their concatenation, followed by the end offset. */
export function toOffsets(lengths: Float64Array, first = 0): Uint32Array {
  const list = new Uint32Array(lengths.length + 1);
  list[0] = first;
  for (let i = 0; i < lengths.length; i++) list[i + 1] = list[i]! + lengths[i]!;
  return list;
}

/** Returns one of the lists concatenated in `all`. See {@link toOffsets}. */
export function listAt<T>(
  all: { at(place: number): T | null | undefined },
  begins: Uint32Array,
  place: number,
): T[] {
  const list: T[] = [];
  for (let i = begins[place]!; i < begins[place + 1]!; i++) list.push(all.at(i)!);
  return list;
}

/** Counts the ascending integers in `numbers` that are at most the integer `limit`. */
export function countUpTo(numbers: Float64Array, limit: number): number {
  return countBelow(numbers, limit + 1);
}

/** Decodes base64 and decompresses gzip. Throws Error if the text is damaged. */
export async function unzip(base64: string): Promise<Uint8Array<ArrayBuffer>> {
  const stream = new Blob([Uint8Array.fromBase64(base64)])
    .stream()
    .pipeThrough(new DecompressionStream('gzip'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
