/**
 * Reads Go's gob format, which describes its own types, so that checks and traces can see the fields
 * of RPCs. It also writes the snapshots of the course's tester.
 */
import type { LabCommand } from '../api/api.ts';
import { WireStruct, type SnapshotFormat } from '../api/guest.ts';

const [BOOL, INT, UINT, FLOAT, BYTES, STRING, COMPLEX, INTERFACE] = [1, 2, 3, 4, 5, 6, 7, 8];

interface Field {
  readonly name: string;
  readonly id: number;
}

type Type =
  | {
      readonly kind: 'struct';
      readonly fields: readonly Field[];
      readonly create: () => object;
      /** The latest long lists of this type, newest first. */
      readonly lists: List[];
    }
  | { readonly kind: 'list'; readonly item: number }
  | { readonly kind: 'map'; readonly key: number; readonly item: number }
  /** A type that encodes itself. */
  | { readonly kind: 'opaque' };

/** The items of a decoded list, and their encoding. */
interface List {
  readonly items: readonly unknown[];
  readonly bytes: Uint8Array;
}

/** A leader sends a lagging follower the same entries again and again, with more at the end. */
const [LONG_LIST, KEPT_LISTS] = [8, 12];

type Struct = Record<string, unknown>;

function struct(fields: readonly Field[]): Type {
  const prototype = class extends WireStruct {};
  const alias = (name: string, own: string): void => {
    if (name in prototype.prototype || fields.some((each) => each.name === name)) return;
    const get = function (this: Struct): unknown {
      return this[own];
    };
    Object.defineProperty(prototype.prototype, name, { get });
  };
  const open = fields.filter(({ id }) => id === INTERFACE);
  if (open.length === 1) alias('command', open[0]!.name);
  for (const { name } of fields)
    alias(name[0]!.toLowerCase() + name.slice(1).replace(/ID$/, 'Id'), name);
  return { kind: 'struct', fields, create: () => new prototype(), lists: [] };
}

/** The types in which gob describes types. Their identifiers are ours, and occur in no stream. */
const [WIRE, COMMON, ARRAY, SLICE, STRUCT, FIELDS, FIELD, MAP, OPAQUE] = [
  -1, -2, -3, -4, -5, -6, -7, -8, -9,
];

const described = (fields: Readonly<Record<string, number>>): Type => ({
  kind: 'struct',
  fields: Object.entries(fields).map(([name, id]) => ({ name, id })),
  create: () => ({}),
  lists: [],
});

const DESCRIPTIONS: ReadonlyMap<number, Type> = new Map([
  [
    WIRE,
    described({
      array: ARRAY,
      slice: SLICE,
      struct: STRUCT,
      map: MAP,
      gob: OPAQUE,
      binary: OPAQUE,
      text: OPAQUE,
    }),
  ],
  [COMMON, described({ name: STRING, id: INT })],
  [ARRAY, described({ common: COMMON, item: INT, length: INT })],
  [SLICE, described({ common: COMMON, item: INT })],
  [STRUCT, described({ common: COMMON, fields: FIELDS })],
  [FIELDS, { kind: 'list', item: FIELD }],
  [FIELD, described({ name: STRING, id: INT })],
  [MAP, described({ common: COMMON, key: INT, item: INT })],
  [OPAQUE, described({ common: COMMON })],
]);

interface Description {
  readonly array: { readonly item: number } | null;
  readonly slice: { readonly item: number } | null;
  readonly struct: { readonly fields: readonly Field[] } | null;
  readonly map: { readonly key: number; readonly item: number } | null;
}

/** Types by the bytes that describe them, because every message repeats its descriptions. */
const knownTypes = new Map<string, Type>();

/** The descriptions with which recent streams began. A solution has one for each kind of message. */
const knownHeads: { readonly bytes: Uint8Array; readonly types: ReadonlyMap<number, Type> }[] = [];
const KEPT_HEADS = 32;
const NO_TYPES: ReadonlyMap<number, Type> = new Map();

class Reader {
  private readonly bytes: Buffer;
  private types = NO_TYPES;
  private at = 0;
  /** The bounds of the current message. */
  private start = 0;
  private end = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get isDone(): boolean {
    return this.at >= this.bytes.length;
  }

  /** Reads the next value, and the descriptions before it. */
  next(): unknown {
    return this.whole(this.at === 0 ? this.firstTypeId() : this.typeId());
  }

  private firstTypeId(): number {
    const head = knownHeads.find(({ bytes }) => this.continuesWith(bytes));
    if (head !== undefined) [this.types, this.at] = [head.types, head.bytes.length];
    const id = this.typeId();
    if (this.types !== (head?.types ?? NO_TYPES)) {
      const bytes = new Uint8Array(this.bytes.subarray(0, this.start));
      if (knownHeads.unshift({ bytes, types: this.types }) > KEPT_HEADS) knownHeads.pop();
    }
    return id;
  }

  private continuesWith(expected: Uint8Array): boolean {
    const { bytes, at } = this;
    const { length } = expected;
    // Most comparisons fail at once, which is not worth a call into Node.
    for (let i = 0; i < length && i < 16; i++) if (bytes[at + i] !== expected[i]) return false;
    return at + length <= bytes.length && bytes.compare(expected, 0, length, at, at + length) === 0;
  }

  private typeId(): number {
    for (;;) {
      if (this.at >= this.end) {
        this.start = this.at;
        this.end = this.uint() + this.at;
      }
      const id = this.int();
      if (id >= 0) return id;
      this.types = new Map(this.types).set(-id, this.describe());
      // Within an interface value, a description may be followed by the length of what comes next.
      if (this.at < this.end) this.uint();
    }
  }

  private describe(): Type {
    const key = this.bytes.toString('latin1', this.at, this.end);
    const known = knownTypes.get(key);
    if (known !== undefined) {
      this.at = this.end;
      return known;
    }
    const { array, slice, struct: record, map } = this.value(WIRE) as Description;
    const list = array ?? slice;
    let type: Type = { kind: 'opaque' };
    if (list !== null) type = { kind: 'list', item: list.item };
    else if (record !== null) type = struct(record.fields);
    else if (map !== null) type = { kind: 'map', key: map.key, item: map.item };
    if (this.at === this.end) knownTypes.set(key, type);
    return type;
  }

  /** A value that is not a struct is sent as the only field of one. */
  private whole(id: number): unknown {
    if (this.types.get(id)?.kind !== 'struct') this.uint();
    return this.value(id);
  }

  private value(id: number): unknown {
    switch (id) {
      case INT:
        return this.int();
      case BOOL:
        return this.uint() !== 0;
      case UINT:
        return this.uint();
      case FLOAT:
        return this.float();
      case COMPLEX:
        return [this.float(), this.float()];
      case BYTES:
        return new Uint8Array(this.bytes.subarray(this.skip(), this.at));
      case STRING:
        return this.bytes.toString('utf8', this.skip(), this.at);
      case INTERFACE: {
        if (this.skip() === this.at) return null;
        const inner = this.typeId();
        this.uint();
        return this.whole(inner);
      }
    }
    const type = this.typeOf(id);
    switch (type.kind) {
      case 'struct':
        return this.struct(type);
      case 'list':
        return this.list(type.item);
      case 'map': {
        const pairs: [string, unknown][] = [];
        for (let left = this.uint(); left > 0; left--) {
          const key = this.value(type.key);
          pairs.push([typeof key === 'string' ? key : JSON.stringify(key), this.value(type.item)]);
        }
        return Object.fromEntries(pairs);
      }
      case 'opaque':
        return this.value(BYTES);
    }
  }

  /** Long lists of structs share the items that they have in common, so nobody may change those. */
  private list(id: number): unknown[] {
    const count = this.uint();
    const { types, at: from } = this;
    const type = count < LONG_LIST ? undefined : types.get(id);
    const lists = type?.kind === 'struct' ? type.lists : null;
    const position =
      lists?.findIndex(({ items, bytes }) => items.length <= count && this.continuesWith(bytes)) ??
      -1;
    const [known] = position < 0 ? [] : lists!.splice(position, 1);
    const items = known?.items.slice() ?? [];
    this.at += known?.bytes.length ?? 0;
    while (items.length < count) items.push(this.value(id));
    // Items that describe further types cannot be skipped.
    if (lists !== null && this.types === types) {
      lists.unshift({ items, bytes: this.bytes.subarray(from, this.at) });
      if (lists.length > KEPT_LISTS) lists.pop();
    }
    return items;
  }

  private typeOf(id: number): Type {
    const type = this.types.get(id) ?? DESCRIPTIONS.get(id);
    if (type === undefined) throw new RangeError(`gob: type ${id} is not described`);
    return type;
  }

  private struct({ fields, create }: Extract<Type, { kind: 'struct' }>): object {
    const result = create() as Struct;
    // The stream gives the distance to the next field that it holds, and 0 at the end.
    let distance = this.uint();
    for (const { name, id } of fields) {
      if (--distance === 0) {
        result[name] = this.value(id);
        distance = this.uint();
      } else result[name] = this.zero(id);
    }
    return result;
  }

  private zero(id: number): unknown {
    if (id === INT || id === UINT || id === FLOAT) return 0;
    if (id === BOOL) return false;
    if (id === STRING) return '';
    if (id === BYTES) return new Uint8Array();
    return (this.types.get(id) ?? DESCRIPTIONS.get(id))?.kind === 'list' ? [] : null;
  }

  /** Skips a length and that many bytes. Returns where they start. */
  private skip(): number {
    const size = this.uint();
    this.at += size;
    return this.at - size;
  }

  private byte(): number {
    const byte = this.bytes[this.at++];
    if (byte === undefined) throw new RangeError('gob: the stream ends early');
    return byte;
  }

  /** Numbers beyond 2^53 are rounded. */
  private uint(): number {
    const first = this.byte();
    if (first < 128) return first;
    let value = 0;
    for (let left = 256 - first; left > 0; left--) value = value * 256 + this.byte();
    return value;
  }

  private int(): number {
    const doubled = this.uint();
    return (this.bytes[this.at - 1]! & 1) === 0 ? doubled / 2 : -(doubled + 1) / 2;
  }

  /** The bytes of a float are reversed, so that round numbers are short. */
  private float(): number {
    const start = this.at;
    this.uint();
    const digits = this.bytes.subarray(this.at - start === 1 ? start : start + 1, this.at);
    const padded = Buffer.alloc(8);
    padded.set(digits, 8 - digits.length);
    return padded.readDoubleLE();
  }
}

/** Returns the values of a gob stream, which must never change. Throws RangeError if it is not one. */
export function decodeGob(bytes: Uint8Array): readonly unknown[] {
  const reader = new Reader(bytes);
  const values: unknown[] = [];
  while (!reader.isDone) values.push(reader.next());
  return values;
}

function uint(value: number): number[] {
  if (value < 128) return [value];
  const digits: number[] = [];
  for (let rest = value; rest > 0; rest = Math.floor(rest / 256)) digits.unshift(rest % 256);
  return [256 - digits.length, ...digits];
}

function int(value: number): number[] {
  return uint(value < 0 ? -2 * value - 1 : 2 * value);
}

function sized(content: readonly number[]): number[] {
  return uint(content.length).concat(content);
}

function text(value: string): number[] {
  return sized([...Buffer.from(value)]);
}

function plain(command: LabCommand): number[] {
  return typeof command === 'number' ? [0, ...int(command)] : [0, ...text(command)];
}

/** Each snapshot repeats the commands of the one before, and runs repeat each other's. */
const encoded = new Map<LabCommand, readonly number[]>();
const MAX_ENCODED = 50_000;

function inInterface(command: LabCommand | null): readonly number[] {
  if (command === null) return [0];
  let bytes = encoded.get(command);
  if (bytes !== undefined) return bytes;
  const [name, id] = typeof command === 'number' ? ['int', INT] : ['string', STRING];
  bytes = [...text(name), ...int(id), ...sized(plain(command))];
  if (encoded.size === MAX_ENCODED) encoded.clear();
  encoded.set(command, bytes);
  return bytes;
}

function message(value: number): number[] {
  return sized([...int(INT), ...plain(value)]);
}

/** The first identifier that a stream may define. */
const LIST = 65;
/** Describes it as `[]interface{}`. */
const LIST_DESCRIPTION = sized(
  [int(-LIST), [2, 1, 2], int(LIST), [0, 1], int(INTERFACE), [0, 0]].flat(),
);

function valuesIn(data: Uint8Array): readonly unknown[] {
  try {
    return decodeGob(data);
  } catch {
    return [];
  }
}

/** The snapshots of the course's testers: an `int`, and since 2022 an `[]interface{}`. */
export const GOB_SNAPSHOTS: SnapshotFormat = {
  encode(index, commands) {
    if (commands === undefined) return Uint8Array.from(message(index));
    const items = commands.map(inInterface);
    const start = [...int(LIST), 0, ...uint(commands.length)];
    const size = items.reduce((sum, { length }) => sum + length, start.length);
    const head = message(index).concat(LIST_DESCRIPTION, uint(size), start);
    const data = new Uint8Array(head.length + size - start.length);
    let at = 0;
    for (const bytes of [head, ...items]) for (const byte of bytes) data[at++] = byte;
    return data;
  },
  decode(data) {
    const [index, commands = []] = valuesIn(data);
    return typeof index === 'number' && Array.isArray(commands) ? [index, commands] : null;
  },
};
