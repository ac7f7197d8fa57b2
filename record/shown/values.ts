/** How the stepper, the page, the editor and reports print a value, and name its parts. */
import { printValue, type PrintStyle } from '../../lib/values/display/print.ts';
import { Shape, shapeOf, type Reader } from '../../lib/values/display/shape.ts';
import { privateReader } from '../../lib/values/display/inspector.ts';
import { hasToJson } from '../../lib/values/instances.ts';
import { isObject, isPlain, kindOf } from '../../lib/values/values.ts';
import { isEntry, isLog, isShownAsJson, textOf } from '../../sim/node/values.ts';
import { valueAt, type Path } from '../paths.ts';
import { inferred, isInferredLog } from './inferred.ts';

const TEXT_WIDTH = 200;
/** The width at which a value is printed in full. Parts that are shared many times must not exhaust the heap. */
export const WHOLE = 10_000_000;

/** A display reads in this way the values that cannot change: a pure peer's states, messages, and copies. */
export const SHOWN: PrintStyle = {
  callsGetters: true,
  callsToJson: isShownAsJson,
  privateParts: (instance) => privateReader(true)(instance),
  describe(value) {
    if (!isOfRaft(value)) return undefined;
    return isInferredLog(value) ? inferred(value).name : textOf(value);
  },
};

/** Whether a value may be a command, a log or an entry, and their notation loses nothing of it. */
export function isOfRaft(value: unknown): boolean {
  if (!isObject(value)) return typeof value === 'number' && value > 0;
  try {
    if (isLog(value)) return true;
    if (kindOf(value) !== 'record' || !isEntry(value)) return false;
    if (value.kind === 'config') return isPlain(value);
    return value.kind === 'noop'
      ? value.command === undefined
      : ['number', 'string'].includes(typeof value.command);
  } catch {
    // A getter of the user's has thrown, which the general printer shows.
    return false;
  }
}

/** Matches the strings that would read as another value without their quotes. */
const NEEDS_QUOTES =
  /^(?:[^a-z#]|\w+[([{]|(?:null|undefined|true|false|NaN|Infinity|nothing|none|c\d+\.\d+|)$)|\s$|\n/i;

/** Prints a value on one line of about `width` characters. A string has quotes only where it needs them. */
export function show(value: unknown, width = TEXT_WIDTH): string {
  const isBare = typeof value === 'string' && value.length <= width && !NEEDS_QUOTES.test(value);
  return isBare ? value : printValue(value, width, SHOWN);
}

/** Prints a value on several lines, for the page. A long field leaves room for the others. */
export function showIndented(
  value: unknown,
  width: number,
  {
    texts = new WeakMap(),
    describe = () => undefined,
  }: Pick<PrintStyle, 'texts' | 'describe'> = {},
  parents: readonly unknown[] = [],
): string {
  const style = { ...SHOWN, texts, describe, callsToJson: hasToJson, isIndented: true, share: 0.9 };
  return printValue(value, width, style, parents);
}

/** Returns the parts of an object by the names that they have in a path. */
export function namedParts(value: object, reader: Reader = SHOWN): Map<string, unknown> {
  const { kind, parts } = shapeOf(value, reader);
  const named = new Map<string, unknown>();
  for (const [key, item] of parts()) {
    const isValue = kind === 'Set' || (kind === 'Map' && typeof key !== 'number');
    const name = !isValue
      ? String(key)
      : isObject(key)
        ? printValue(key, WHOLE, reader)
        : show(key, WHOLE);
    // Two objects in a Set may look the same.
    named.set(named.has(name) ? `${name}#${named.size}` : name, item);
  }
  return named;
}

/** Returns the part at `path`, or undefined. A key may contain dots, and needs quotes only beside an equal number. */
export function partAt(value: unknown, path: Path, reader: Reader = SHOWN): unknown {
  if (path.length === 0 || (value instanceof Shape && value.name.startsWith('<'))) return value;
  if (!isObject(value)) return undefined;
  if (isInferredLog(value)) {
    const part = valueAt(value, path);
    return part === undefined ? undefined : inferred(part);
  }
  for (let count = 1; count <= path.length; count++) {
    const child = childOf(value, path.slice(0, count).join('.'), reader);
    const found = child === undefined ? undefined : partAt(child, path.slice(count), reader);
    if (found !== undefined) return found;
  }
  return undefined;
}

function childOf(value: object, name: string, reader: Reader): unknown {
  const mayRead = reader.callsGetters === true && !(value instanceof Shape);
  const isDirect =
    Array.isArray(value) || (mayRead && (isLog(value) || Object.hasOwn(value, name)));
  if (isDirect) return valueAt(value, [name]);
  const parts = namedParts(value, reader);
  const key = [name, JSON.stringify(name), `${name}n`, name.replace(/^"(.*)"$/, '$1')].find(
    (each) => parts.has(each),
  );
  if (key !== undefined) return parts.get(key);
  return mayRead ? valueAt(value, [name]) : undefined;
}
