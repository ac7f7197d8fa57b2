/**
 * Reads one level of a user's object for display. The printer, the copier and the debuggers' comparison all
 * see a value through its shape, so they agree on what it holds.
 */
import { safely } from '../../errors.ts';
import { bytesOf, isObject, kindOf, tagOf, type Part } from '../values.ts';

/** Says how much of the user's code a display may run. By default it runs only the traps of a proxy. */
export interface Reader {
  readonly callsGetters?: boolean;
  /** Whether a path names the members of a Set by position, as it does in hosted code. */
  readonly listsSets?: boolean;
  readonly callsToJson?: (value: object) => boolean;
  /** Returns what to show in place of an object that must not be read. */
  readonly replaces?: (value: object) => Shape | undefined;
  readonly privateParts?: (instance: object) => readonly Part[];
}

export class Shape {
  /** The name of the type, or the whole text of a leaf. */
  readonly name: string;
  readonly kind: 'leaf' | 'list' | 'Set' | 'Map' | 'fields';
  /** A list may be long, so its parts are read on demand. The members of a Set are keys. */
  readonly parts: () => Iterable<Part>;
  /** The length of a list, or what a predicate compares in place of a leaf. */
  readonly value: number | string | undefined;

  constructor(name: string, kind: Shape['kind'], parts: Shape['parts'], value?: Shape['value']) {
    this.name = name;
    this.kind = kind;
    this.parts = parts;
    this.value = value;
  }
}

/** A leaf is printed as `text`. Whatever is not known or not read has a text in angle brackets. */
export function leaf(text: string, value?: Shape['value']): Shape {
  return new Shape(text, 'leaf', () => [], value);
}

/** The name of the part that stands for private fields which were not read. */
export const UNREAD_NAME = '#…';

const UNREADABLE = leaf('<unreadable>');
const GETTER = leaf('<getter>');
const THROWS = leaf('<throws>');

/** Whether nothing is known of a value, not even that it exists. */
export function isUnread(shape: Shape): boolean {
  return shape === UNREADABLE || shape === GETTER || shape === THROWS;
}

/** The prototypes of the objects that a host lends to the user's code. Their fields are not shown. */
export const hostPrototypes = new WeakSet<object>();

export function shapeOf(value: object, reader: Reader): Shape {
  try {
    return reader.replaces?.(value) ?? (value instanceof Shape ? value : read(value, reader));
  } catch {
    return UNREADABLE;
  }
}

function read(value: object, reader: Reader): Shape {
  // A class may compute its tag in a getter.
  const isComputed =
    reader.callsGetters !== true &&
    !ArrayBuffer.isView(value) &&
    inherited(value, Symbol.toStringTag)?.get !== undefined;
  const kind = isComputed && !Array.isArray(value) ? 'instance' : kindOf(value);
  if (kind === 'list') return listShape(value as unknown[], reader);
  const tag = isComputed ? 'Object' : tagOf(value);
  if (kind === 'bytes') {
    const items = 'length' in value ? (value as Uint8Array) : bytesOf(value);
    return new Shape(tag, 'list', () => Uint8Array.prototype.entries.call(items), items.length);
  }
  const builtIn = kind === 'instance' ? builtInLeaf(value, tag, reader) : undefined;
  if (builtIn !== undefined) return builtIn;
  let parts = keysOf(value, tag).map((key): Part => [key, memberOf(value, key, reader)]);
  if (kind === 'Map' || kind === 'Set') return collectionShape(value, kind, parts, reader);
  const constructor: unknown = kind === 'instance' && inherited(value, 'constructor')?.value;
  const given: unknown = constructor && Object.getOwnPropertyDescriptor(constructor, 'name')?.value;
  let name = typeof given === 'string' && given !== 'Object' ? given : '';
  if (kind === 'instance') parts.push(...(reader.privateParts?.(value) ?? []));
  if (tag === 'Error') {
    name += `(${JSON.stringify(inherited(value, 'message')?.value)})`;
    if (parts.length === 0) return leaf(name);
  }
  // The fields of a library's collection depend on how it was built.
  if (reader.callsToJson?.(value) === true)
    parts = [
      ['toJSON', safely(THROWS, () => (value as Date).toJSON())],
      ...(Symbol.iterator in value ? [] : parts),
    ];
  // Such an instance keeps its content where nothing can read it, as a WeakMap does.
  if (kind === 'instance' && parts.length === 0) return leaf(`${name}{…}`);
  return new Shape(name, 'fields', () => parts);
}

function keysOf(value: object, tag: string): PropertyKey[] {
  // V8 caches only this list of keys.
  if (tag !== 'Error' && Object.getOwnPropertySymbols(value).length === 0)
    return Object.keys(value);
  return Reflect.ownKeys(value).filter(
    (key) =>
      Object.prototype.propertyIsEnumerable.call(value, key) ||
      (tag === 'Error' && key === 'cause'),
  );
}

function builtInLeaf(value: object, tag: string, reader: Reader): Shape | undefined {
  if (tag === 'Date') {
    // oxlint-disable-next-line no-restricted-globals -- this reads no clock
    const time = new Date(Date.prototype.getTime.call(value)).toJSON() ?? 'invalid';
    return leaf(`Date(${time})`, time);
  }
  if (tag === 'RegExp') return leaf(RegExp.prototype.toString.call(value));
  if (hostPrototypes.has(Object.getPrototypeOf(value) as object)) return leaf('<simulated>');
  // Only hosted code has the simulator's promises and timers, whose fields are not the user's.
  if (reader.callsGetters === true && Object.keys(value).length > 0) return undefined;
  if (typeof inherited(value, 'then')?.value === 'function') return leaf('<promise>');
  return typeof inherited(value, 'hasRef')?.value === 'function' ? leaf('<timer>') : undefined;
}

function listShape(list: readonly unknown[], reader: Reader): Shape {
  function* parts(): Generator<Part> {
    for (let at = 0; at < list.length; at++) yield [at, memberOf(list, at, reader)];
    for (const name of namedFieldsOf(list)) yield [name, memberOf(list, name, reader)];
  }
  return new Shape('', 'list', parts, list.length);
}

/** An array lists its other fields after its indices. */
export function namedFieldsOf(list: readonly unknown[]): string[] {
  const keys = Object.keys(list);
  return keys.slice(keys.findLastIndex((key) => /^\d+$/.test(key)) + 1);
}

function collectionShape(
  collection: object,
  kind: 'Map' | 'Set',
  fields: readonly Part[],
  reader: Reader,
): Shape {
  const entries = (): Iterable<Part> =>
    kind === 'Map'
      ? Map.prototype.entries.call(collection)
      : Set.prototype.entries.call(collection);
  // A proxy of a Map, or an imitation, can list its items only with its own code.
  const isImitated = safely(THROWS, entries) instanceof Shape;
  if (isImitated && reader.callsGetters !== true) return leaf(`${kind}{…}`);
  const imitated = isImitated && [...(collection as Map<unknown, unknown>).entries()];
  if (kind === 'Set' && reader.listsSets === true) {
    const members = Array.from(imitated || entries(), ([member], at): Part => [at, member]);
    return new Shape(kind, 'list', () => [...members, ...fields], members.length);
  }
  function* parts(): Generator<Part> {
    for (const [key, item] of imitated || entries()) yield [key, kind === 'Set' || item];
    yield* fields;
  }
  return new Shape(kind, kind, parts);
}

function memberOf(owner: object, key: PropertyKey, { callsGetters }: Reader): unknown {
  if (callsGetters === true && typeof key !== 'symbol')
    return safely(THROWS, () => Reflect.get(owner, key));
  const found = Object.getOwnPropertyDescriptor(owner, key);
  // Hosts and libraries keep their machinery under symbols.
  if (typeof key === 'symbol' && isObject(found?.value)) return leaf('…');
  return found?.get === undefined ? found?.value : GETTER;
}

function inherited(value: unknown, key: PropertyKey): PropertyDescriptor | undefined {
  if (!isObject(value)) return undefined;
  return (
    Object.getOwnPropertyDescriptor(value, key) ?? inherited(Object.getPrototypeOf(value), key)
  );
}
