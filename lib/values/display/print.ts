/**
 * Prints a value for display, such as `Box{votes: Set{1, 2}, log: [7, "7", … 90 in all]}`.
 *
 * `…` stands for an omitted rest, and `Name{…}` keeps its content where nothing can read it, as in a
 * WeakMap. `<getter>`, `<promise>` and `<cycle>` are parts that are not read. The getters and `toJSON` of a
 * hosted class never run. `diff` and `why` compare whole values, even where a line is abridged.
 */
import { isObject, type Part } from '../values.ts';
import { shapeOf, type Reader, type Shape } from './shape.ts';

export interface PrintStyle extends Reader {
  /** The share of the remaining width that one item may take. Default: all of it. */
  readonly share?: number;
  /** Whether a value that does not fit on a line gets one line for each part. */
  readonly isIndented?: boolean;
  /** It keeps the complete texts of objects, for a caller that prints many states with shared parts. */
  readonly texts?: WeakMap<object, string>;
  /** Returns the text of a value that has a notation of its own. */
  readonly describe?: (value: unknown, parents: readonly unknown[]) => string | undefined;
}

const MIN_STRING = 24;
export const MAX_DEPTH = 50;
const LINE_WIDTH = 40;
/** So short a list of numbers, such as one of servers, takes less space than its abbreviation. */
const SHORT_LIST = 7;

/** Returns about `width` characters. `…` stands for the rest. `parents` are the objects that contain the value. */
export function printValue(
  value: unknown,
  width: number,
  style: PrintStyle,
  parents: readonly unknown[] = [],
): string {
  const described = style.describe?.(value, parents);
  if (described !== undefined) return described;
  if (!isObject(value)) return printPrimitive(value, Math.max(width, MIN_STRING));
  if (parents.includes(value)) return '<cycle>';
  if (parents.length > MAX_DEPTH) return '…';
  const known = style.texts?.get(value);
  if (known !== undefined && known.length <= width) return known;
  const shape = shapeOf(value, style);
  const { name, kind } = shape;
  if (kind === 'leaf') return name;
  const items = printParts(shape, isShortList(shape) ? Infinity : width, style, [
    ...parents,
    value,
  ]);
  let body = items.join(', ');
  if (style.isIndented === true && body.length > LINE_WIDTH)
    body = `\n  ${items.join(',\n').replaceAll('\n', '\n  ')}\n`;
  const text = kind === 'list' ? `${name}[${body}]` : `${name}{${body}}`;
  if (style.texts !== undefined && !/…|<cycle>/.test(text)) style.texts.set(value, text);
  return text;
}

function printPrimitive(value: unknown, width: number): string {
  if (typeof value === 'string')
    return JSON.stringify(value.slice(0, width)) + (value.length > width ? '…' : '');
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function') return '<function>';
  return Object.is(value, -0) ? '-0' : String(value);
}

function isShortList({ kind, value: length, parts }: Shape): boolean {
  return (
    kind === 'list' &&
    Number(length) <= SHORT_LIST &&
    [...parts()].every(([, item]) => typeof item === 'number')
  );
}

function printParts(
  { kind, parts, value: length }: Shape,
  width: number,
  style: PrintStyle,
  parents: readonly unknown[],
): string[] {
  const printPart = ([key, item]: Part, left: number): string => {
    if (kind === 'list' && typeof key === 'number') return printValue(item, left, style, parents);
    const isCollection = kind === 'Map' || kind === 'Set';
    const name = isCollection ? printValue(key, left, style, parents) : String(key);
    if (kind === 'Set' && item === true) return name;
    return `${name}: ${printValue(item, left - name.length, style, parents)}`;
  };
  const items: string[] = [];
  let left = width;
  for (const part of parts()) {
    if (left <= 4) return [...items, kind === 'list' ? `… ${length} in all` : '…'];
    items.push(printPart(part, left * (style.share ?? 1)));
    left -= items.at(-1)!.length + ', '.length;
  }
  return items;
}
