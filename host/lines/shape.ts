/**
 * Shapes of JSON values. A shape validates a parsed value, converts it to the contract's type, and
 * describes itself as JSON Schema, so the published schema cannot differ from what the host accepts.
 *
 * Every step of a program passes through here, so values are converted in place, and the path of an
 * error is built only while it propagates.
 */
import { NONE, type PeerId } from '../../contract/index.ts';
import { isRecord } from '../../lib/arguments.ts';
import { closest, describeValue } from '../../lib/errors.ts';

export type JsonSchema = Readonly<Record<string, unknown>>;

export interface Shape<T> {
  /** Returns the converted value, and may modify `value`. Throws {@link ShapeError}. */
  readonly read: (value: unknown) => T;
  readonly schema: JsonSchema;
}

/** A field that may be omitted. */
interface Optional<T> extends Shape<T> {
  readonly isOptional: true;
}

/** Thrown for a value that is valid JSON but has the wrong shape. */
export class ShapeError extends Error {
  /** The location in the reply, such as `effects[0].dest`; empty for the whole reply. */
  path: string;
  readonly found: string;
  readonly wanted: string;

  constructor(path: string, found: string, wanted: string) {
    super(wanted);
    this.path = path;
    this.found = found;
    this.wanted = wanted;
  }
}

/** Throws ShapeError. */
export function reject(value: unknown, wanted: string, path = ''): never {
  throw new ShapeError(path, describeValue(value), wanted);
}

/** Prepends `step`, a field name or `[index]`, to the path of a ShapeError. */
function within(step: string, error: unknown): unknown {
  if (error instanceof ShapeError) {
    const { path } = error;
    error.path = path === '' || path.startsWith('[') ? step + path : `${step}.${path}`;
  }
  return error;
}

export const anything: Shape<unknown> = { read: (value) => value, schema: {} };

export const count: Shape<number> = {
  read: (value) =>
    Number.isSafeInteger(value) && (value as number) >= 0
      ? (value as number)
      : reject(value, 'an integer from 0 to 2^53 - 1'),
  schema: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
};

export const text: Shape<string> = {
  read: (value) => (typeof value === 'string' ? value : reject(value, 'a string')),
  schema: { type: 'string' },
};

export const flag: Shape<boolean> = {
  read: (value) => (typeof value === 'boolean' ? value : reject(value, 'true or false')),
  schema: { type: 'boolean' },
};

const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

export const base64: Shape<Uint8Array> = {
  read: (value) =>
    typeof value === 'string' && value.length % 4 === 0 && BASE64.test(value)
      ? Uint8Array.fromBase64(value)
      : reject(value, 'bytes in base64, with padding'),
  schema: { type: 'string', pattern: BASE64.source, contentEncoding: 'base64' },
};

export function oneOf<const T extends string>(names: readonly T[]): Shape<T> {
  return {
    read: (value) =>
      names.includes(value as T) ? (value as T) : reject(value, `one of ${names.join(', ')}`),
    schema: { enum: names },
  };
}

const SERVER = /^n[1-9][0-9]{0,5}$/;

/** Returns the ID of a server name such as `n2`, or NONE if it is not one. */
function serverId(name: unknown): PeerId {
  return typeof name === 'string' && SERVER.test(name) ? Number(name.slice(1)) : NONE;
}

export function serverName(id: PeerId): string | null {
  return id === NONE ? null : `n${id}`;
}

export const server: Shape<PeerId> = named('server', {
  read: (name) => serverId(name) || reject(name, 'a server\'s name, such as "n2"'),
  schema: { type: 'string', pattern: SERVER.source },
});

export const serverOrNone: Shape<PeerId> = {
  read: (name) =>
    name === null
      ? NONE
      : serverId(name) || reject(name, 'a server\'s name, such as "n2", or null'),
  schema: nullable(server).schema,
};

export function optional<T>(shape: Shape<T>): Optional<T> {
  return { ...shape, isOptional: true };
}

export function nullable<T>({ read, schema }: Shape<T>): Shape<T | null> {
  return {
    read: (value) => (value === null ? null : read(value)),
    schema: { anyOf: [schema, { type: 'null' }] },
  };
}

/** Gives a shape a name, under which the published schema defines it once. */
export function named<T>(title: string, { read, schema }: Shape<T>): Shape<T> {
  return { read, schema: { title, ...schema } };
}

/** Converts a value after it has been read. `constraints` describe what `convert` rejects. */
export function converted<T, U>(
  { read, schema }: Shape<T>,
  convert: (value: T) => U,
  constraints: JsonSchema = {},
): Shape<U> {
  return { read: (value) => convert(read(value)), schema: { ...schema, ...constraints } };
}

export function list<T>({ read, schema }: Shape<T>): Shape<T[]> {
  return {
    read(value) {
      if (!Array.isArray(value)) reject(value, 'a list');
      let i = 0;
      try {
        for (; i < value.length; i++) value[i] = read(value[i]);
      } catch (error) {
        throw within(`[${i}]`, error);
      }
      return value as T[];
    },
    schema: { type: 'array', items: schema },
  };
}

/** An object with any keys of the shape `key`, read as a list of pairs. */
export function pairs<K, V>(key: Shape<K>, item: Shape<V>): Shape<(readonly [K, V])[]> {
  return {
    read(value) {
      if (!isRecord(value)) reject(value, 'an object');
      return Object.keys(value).map((name) => {
        try {
          return [key.read(name), item.read((value as Fields)[name])];
        } catch (error) {
          throw within(name, error);
        }
      });
    },
    schema: { type: 'object', propertyNames: key.schema, additionalProperties: item.schema },
  };
}

type Fields = Record<string, unknown>;
type FieldShapes = Readonly<Record<string, Shape<unknown>>>;
export type ValueOf<S> = S extends Shape<infer T> ? T : never;
type RecordOf<F extends FieldShapes> = {
  -readonly [K in keyof F as F[K] extends Optional<unknown> ? never : K]: ValueOf<F[K]>;
} & {
  -readonly [K in keyof F as F[K] extends Optional<unknown> ? K : never]?: ValueOf<F[K]>;
};

/** An object with these fields and no others. */
export function record<F extends FieldShapes>(shapes: F): Shape<RecordOf<F>> {
  const names = Object.keys(shapes);
  const required = names.filter((name) => !('isOptional' in shapes[name]!));
  const fields = new Map(
    names.map((name) => [name, { read: shapes[name]!.read, weight: +required.includes(name) }]),
  );
  return {
    read(value) {
      if (!isRecord(value)) reject(value, 'an object');
      const given = value as Fields;
      let present = 0;
      for (const name in given) {
        const field = fields.get(name);
        if (field === undefined) throw unknownField(name, names);
        present += field.weight;
        try {
          const before = given[name];
          const after = field.read(before);
          if (after !== before) given[name] = after;
        } catch (error) {
          throw within(name, error);
        }
      }
      if (present === required.length) return value as RecordOf<F>;
      const missing = required.find((name) => !Object.hasOwn(given, name))!;
      try {
        shapes[missing]!.read(undefined);
      } catch (error) {
        throw within(missing, error);
      }
      return reject(undefined, 'a value', missing);
    },
    schema: {
      type: 'object',
      properties: Object.fromEntries(names.map((name) => [name, shapes[name]!.schema])),
      ...(required.length === 0 ? {} : { required }),
      additionalProperties: false,
    },
  };
}

function unknownField(name: string, known: readonly string[]): ShapeError {
  return new ShapeError(name, 'an unknown field', expectedName(name, known));
}

function expectedName(name: unknown, known: readonly string[]): string {
  const guess = typeof name === 'string' ? closest(name, known) : undefined;
  return `one of ${known.join(', ')}${guess === undefined ? '' : ` (did you mean '${guess}'?)`}`;
}

/** The field of a record that selects its variant; see {@link variants}. */
export function tag<const T extends string>(name: T): Shape<T> {
  return { read: () => name, schema: { const: name } };
}

/** One of several records, selected by the field `key`. If that is omitted, it is `implied`. */
export function variants<V extends FieldShapes>(
  key: string,
  shapes: V,
  implied?: keyof V & string,
): Shape<ValueOf<V[keyof V]>> {
  const byName = new Map<unknown, Shape<unknown>>(Object.entries(shapes));
  if (implied !== undefined) byName.set(undefined, shapes[implied]!);
  return {
    read(value) {
      if (!isRecord(value)) reject(value, 'an object');
      const name = (value as Fields)[key];
      const shape = byName.get(name) ?? reject(name, expectedName(name, Object.keys(shapes)), key);
      return shape.read(value) as ValueOf<V[keyof V]>;
    },
    schema: { oneOf: Object.values(shapes).map(({ schema }) => schema) },
  };
}
