/**
 * Writes a value as text, in order to compare or to print it. The text is JSON wherever JSON loses
 * nothing, and otherwise looks like `Map{1:Set{2n}}`.
 *
 * Values are compared by content:
 *
 * - The order in which keys or elements were inserted into an object, a Map or a Set does not matter,
 *   except in the states of a model.
 * - `-0` equals `0`.
 * - Methods are ignored, and so are fields that are not enumerable or have a symbol as their key.
 * - The result of a client's operation also equals a copy that has gone through JSON. So `{ a: undefined }`
 *   equals `{}`, and a Date equals its text. However, a Map never equals `{}`, and `NaN` never equals
 *   `null`.
 * - In the states that a hosted class reports, the names of classes are ignored, because a snapshot may
 *   turn an instance into a plain object.
 */
import { safely } from '../errors.ts';
import {
  classesOf,
  classNameOf,
  hasToJson,
  mayHideContent,
  whileReading,
  withoutClass,
} from './instances.ts';
import { isCode, isObject, kindOf, partsOf, pathTo, tagOf, ValueError } from './values.ts';
import type { Kind, Part } from './values.ts';

interface Style {
  /** Which orders of insertion are ignored: none, that of fields, or also those of Maps and Sets. */
  readonly sorts: 'nothing' | 'fields' | 'all';
  /** Whether undefined counts. Otherwise it is omitted as a field and null elsewhere, as in JSON. */
  readonly keepsUndefined?: true;
  /** Whether classes are dropped, and `toJSON` replaces an object, as in JSON. */
  readonly isLoose?: true;
  /** Whether a loose text still names the classes that have no `toJSON`. */
  readonly keepsNames?: true;
  /** For a state: whether a function, or an instance that may hide content, counts as opaque. */
  readonly isOpaque?: () => boolean;
  /** Returns the text of a part that cannot be read. Without it, such a part is refused. */
  readonly opaque?: (found: string, part: unknown) => string;
}

/**
 * Returns a text that two values share only if their fields are equal, in any order of insertion. It
 * ignores functions and symbols; see hidden-content.ts. Throws ValueError, with a path that starts at
 * `name`, for a cycle or a revoked proxy.
 */
export function exactKey(value: unknown, name = 'value'): string {
  return write(value, name, { sorts: 'all', keepsUndefined: true }, new Set());
}

/** Like {@link exactKey}, but treats undefined as JSON does. */
export function answerKey(answer: unknown): string {
  return write(answer, 'answer', { sorts: 'all' }, new Set());
}

/** Like {@link answerKey}, but also drops classes and applies `toJSON`, as a transport does. */
export function looseKey(value: unknown, name = 'value'): string {
  return write(value, name, { sorts: 'all', isLoose: true }, new Set());
}

/** Like {@link looseKey}, for a transport that keeps the names of classes. */
export function namedKey(answer: unknown): string {
  return write(answer, 'answer', { sorts: 'all', isLoose: true, keepsNames: true }, new Set());
}

/**
 * Identifies a state of a model. Merging different states gives a wrong verdict, whereas separating
 * equal ones only costs time. So the order of a Map or a Set counts, because it may be a queue, and
 * a part that may hide content equals only itself.
 */
export function stateKey(state: unknown, sorts: 'nothing' | 'fields' = 'nothing'): string {
  const style: Style = { sorts, keepsUndefined: true, opaque: identityOf, isOpaque: () => true };
  return write(state, '', style, new Set());
}

/** Like {@link stateKey}, but goes by the fields alone. `mayHide` says whether there may be more. */
export function visibleKey(
  state: unknown,
  sorts: 'nothing' | 'fields' = 'nothing',
): { readonly text: string; readonly mayHide: boolean } {
  let mayHide = false;
  const isOpaque = (): boolean => {
    mayHide = true;
    return false;
  };
  const style: Style = { sorts, keepsUndefined: true, opaque: identityOf, isOpaque };
  return { text: write(state, '', style, new Set()), mayHide };
}

/**
 * Whether `toJSON` stands for an object's content in a digest. Its fields do if they determine that
 * result, because `toJSON` may omit some of them, or list a Map in the order of insertion.
 */
export function isReadAsJson(value: object, kind = kindOf(value)): boolean {
  if (!hasToJson(value) || kind === 'bytes') return false;
  const copy = withoutClass(value, kind);
  if (kind === 'instance' && (Symbol.iterator in value || Object.keys(copy).length === 0))
    return true;
  Object.setPrototypeOf(copy, Object.getPrototypeOf(value) as object);
  const text = jsonTextOf(value);
  return text !== null && text !== jsonTextOf(copy);
}

function jsonTextOf(value: object): string | null {
  return safely(null, () => whileReading(() => looseKey((value as Date).toJSON())));
}

/** Formats any value for a report, without refusing it. */
export function shownText(value: unknown, sorts: Style['sorts'] = 'nothing'): string {
  if (typeof value === 'string') return JSON.stringify(value);
  return write(
    value,
    '',
    { sorts, isLoose: true, keepsNames: true, opaque: (found) => `<${found}>` },
    new Set(),
  );
}

const identities = { objects: new WeakMap<object, number>(), symbols: new Map<unknown, number>() };
/** The numbers have equal lengths, so that an estimate of memory does not depend on earlier checks. */
let nextIdentity = 1e12;

function identityOf(_found: string, part: unknown): string {
  const known = typeof part === 'symbol' ? identities.symbols : identities.objects;
  return `#${known.getOrInsertComputed(part as object, () => nextIdentity++)}`;
}

/** `open` holds the objects that contain `value`. */
function write(value: unknown, path: string, style: Style, open: Set<unknown>): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (isCode(value)) {
    const isMerged = typeof value === 'function' && style.isOpaque?.() === false;
    return isMerged ? 'function' : (style.opaque?.(`a ${typeof value}`, value) ?? 'null');
  }
  if (!isObject(value)) return String(value);
  const content = open.has(value) ? 'a cycle' : read(value, style);
  if (typeof content === 'string') {
    if (style.opaque === undefined) throw new ValueError(path, content);
    return style.opaque(content, value);
  }
  const { kind, name, parts, json } = content;
  open.add(value);
  const text = json === undefined ? '' : write(json, path, style, open);
  const isList = kind === 'list' || kind === 'bytes';
  const items: string[] = [];
  for (const [key, child] of parts ?? []) {
    const at = style.opaque === undefined ? pathTo(path, key) : '';
    const item = style.keepsUndefined ? child : (child ?? null);
    if (isList) items.push(write(item, at, style, open));
    else if (kind === 'Set' && child === true) items.push(write(key, at, style, open));
    else if (child !== undefined || kind === 'Map' || style.keepsUndefined)
      items.push(`${write(key, at, style, open)}:${write(item, at, style, open)}`);
  }
  open.delete(value);
  if (style.sorts === 'all' && (kind === 'Map' || kind === 'Set')) items.sort();
  const body = parts === undefined ? '' : isList ? `[${items.join()}]` : `{${items.join()}}`;
  return name + (style.isLoose || text === '' ? text : `(${text})`) + body;
}

interface Content {
  readonly kind: Kind;
  /** The name of the type, where it counts. */
  readonly name: string;
  readonly parts?: readonly Part[];
  /** The result of `toJSON`. */
  readonly json?: unknown;
}

/** Returns the content of an object, or says why it cannot be read. */
function read(value: object, style: Style): Content | string {
  try {
    const kind = kindOf(value);
    if (style.opaque === identityOf && hasUnlistedFields(value, kind)) return 'unlisted fields';
    const hasJson = hasToJson(value);
    if (style.isOpaque && mayHideContent(value, classesOf(value, kind)) && style.isOpaque())
      return 'an instance';
    if (kind === 'record' || kind === 'instance') return readFields(value, kind, style);
    if (hasJson && style.isLoose) return { kind, name: '', json: value.toJSON() };
    const json = hasJson && isReadAsJson(value, kind) ? value.toJSON() : undefined;
    return { kind, name: kind === 'list' ? '' : tagOf(value), parts: partsOf(value, kind), json };
  } catch (error) {
    return isRevoked(value)
      ? 'a revoked proxy (with Immer, return `current(draft)`)'
      : `an object that throws when it is read (${String(error)})`;
  }
}

function readFields(
  value: object,
  kind: Kind,
  { isLoose, keepsNames, sorts, opaque }: Style,
): Content {
  // A report names a class too, because two answers may differ in nothing else.
  const isNamed = !isLoose || (keepsNames && !('toJSON' in value));
  const name = kind === 'instance' && isNamed ? classNameOf(value) : '';
  let parts = partsOf(value, kind);
  if (opaque === undefined) parts = parts.filter(([, child]) => !isCode(child));
  // A class may define its methods as fields. A report omits them, as it does the other methods.
  else if (kind === 'instance' && isLoose)
    parts = parts.filter(([, child]) => typeof child !== 'function');
  // Going through an object puts integer keys in numeric order.
  if (sorts !== 'nothing' && parts.length > 1)
    parts = Object.entries(Object.fromEntries(parts.sort(([a], [b]) => (a! < b! ? -1 : 1))));
  const { toJSON } = value as { readonly toJSON?: unknown };
  const json: unknown = typeof toJSON === 'function' ? toJSON.call(value) : undefined;
  if (json === undefined || json === value) return { kind, name, parts };
  // The fields of a library's collection depend on how it was built.
  if (isLoose || Symbol.iterator in value) return { kind, name, json };
  return { kind, name, json, parts: parts.filter(([, child]) => typeof child !== 'function') };
}

/** Whether an object has fields that `partsOf` omits: those of a list, and those that are not enumerable. */
function hasUnlistedFields(value: object, kind: Kind): boolean {
  if (kind === 'list') return Object.keys(value).length > (value as unknown[]).length;
  if (kind !== 'record' && kind !== 'instance') return false;
  return Reflect.ownKeys(value).length > Object.keys(value).length;
}

function isRevoked(value: object): boolean {
  try {
    kindOf(value);
    return false;
  } catch {
    return true;
  }
}
