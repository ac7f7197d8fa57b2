/**
 * The values of a history file as plain data. Two values mean the same exactly if `textOf` gives the
 * same text for them.
 *
 * What JSON can express stands for itself. Everything else is an object with one field whose name
 * starts with `$`. A map with such a key is wrapped as well, so the two cannot be confused.
 */
import { textOf } from './operation.ts';

export type Wrapped =
  | { readonly $keyword: string }
  | { readonly $symbol: string }
  | { readonly $character: string }
  /** A number that a JavaScript number would round. */
  | { readonly $number: string }
  | { readonly $set: readonly unknown[] }
  | { readonly $map: readonly Entry[] }
  | { readonly $tagged: readonly [tag: string, value: unknown] };

export type Entry = readonly [key: unknown, value: unknown];

const DECIMAL = /^([+-]?)([0-9]+)(?:\.([0-9]*))?(?:[eE]([+-]?[0-9]{1,15}))?$/;

/** Returns the value of a decimal numeral. `1`, `1.0` and `10e-1` are the same number. */
export function exactNumber(numeral: string): number | Wrapped {
  const exact = normalise(numeral);
  const rounded = Number(numeral);
  // Adding 0 turns -0 into 0.
  return normalise(String(rounded)) === exact ? rounded + 0 : { $number: exact };
}

function normalise(numeral: string): string {
  const [, sign, whole, fraction = '', power = '0'] = DECIMAL.exec(numeral) ?? [];
  if (whole === undefined) return numeral;
  const all = whole + fraction;
  const start = all.search(/[1-9]/);
  if (start < 0) return '0';
  let end = all.length;
  while (all[end - 1] === '0') end--;
  const digits = (sign === '-' ? '-' : '') + all.slice(start, end);
  const exponent = Number(power) + whole.length - end;
  if (exponent >= 0 && exponent <= 40) return digits + '0'.repeat(exponent);
  if (exponent > 0 || -exponent >= end - start) return `${digits}e${exponent}`;
  return `${digits.slice(0, exponent)}.${digits.slice(exponent)}`;
}

export function setOf(members: readonly unknown[]): Wrapped {
  return { $set: sortedByText(members, (member) => member) };
}

/** Returns null if a key occurs twice. */
export function mapOf(entries: readonly Entry[]): object | null {
  const sorted = sortedByText(entries, ([key]) => key);
  if (sorted.length < entries.length) return null;
  const isPlain = entries.every(([key]) => typeof key === 'string' && !key.startsWith('$'));
  return isPlain ? Object.fromEntries(entries as readonly [string, unknown][]) : { $map: sorted };
}

/** Sorts items by the text of their keys, and keeps one item for each key. */
function sortedByText<T>(items: readonly T[], keyOf: (item: T) => unknown): readonly T[] {
  if (items.length < 2) return items;
  const byText = new Map(items.map((item) => [textOf(keyOf(item)), item]));
  return [...byText.keys()].sort().map((text) => byText.get(text)!);
}

export function isWrapped(value: unknown): value is Wrapped {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  for (const name in value) return name.startsWith('$');
  return false;
}

/** The text of a keyword, a symbol or a string, without a leading colon; otherwise null. */
export function nameOf(value: unknown): string | null {
  if (typeof value === 'string') return value.startsWith(':') ? value.slice(1) : value;
  if (!isWrapped(value)) return null;
  return '$keyword' in value ? value.$keyword : '$symbol' in value ? value.$symbol : null;
}

/** Formats a value in EDN. */
export function formatValue(value: unknown): string {
  if (value === null || value === undefined) return 'nil';
  if (typeof value !== 'object') return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(formatValue).join(' ')}]`;
  if (!isWrapped(value)) return formatEntries(Object.entries(value));
  if ('$keyword' in value) return `:${value.$keyword}`;
  if ('$symbol' in value) return value.$symbol;
  if ('$character' in value) return `\\${value.$character}`;
  if ('$number' in value) return value.$number;
  if ('$set' in value) return `#{${value.$set.map(formatValue).join(' ')}}`;
  if ('$map' in value) return formatEntries(value.$map);
  return `#${value.$tagged[0]} ${formatValue(value.$tagged[1])}`;
}

function formatEntries(entries: readonly Entry[]): string {
  return `{${entries.map((entry) => entry.map(formatValue).join(' ')).join(', ')}}`;
}

/** Formats a value in at most `width` characters. A longer one loses its middle. */
export function briefValue(value: unknown, width = 40): string {
  return abridge(formatValue(value), width);
}

/** Cuts the middle out of a text longer than `width`. Appends show at its end, so that is kept. */
export function abridge(text: string, width: number): string {
  if (text.length <= width) return text;
  const head = Math.floor((width - 3) / 3);
  return `${text.slice(0, head)}...${text.slice(head + 3 - width)}`;
}

/** The nearest JSON value: keywords become strings, sets become lists, and tags are dropped. */
export function approximate(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(approximate);
  if (!isWrapped(value)) return approximateEntries(Object.entries(value));
  if ('$set' in value) return value.$set.map(approximate);
  if ('$map' in value) return approximateEntries(value.$map);
  return '$tagged' in value ? approximate(value.$tagged[1]) : Object.values(value)[0];
}

function approximateEntries(entries: readonly Entry[]): object {
  return Object.fromEntries(
    entries.map(([key, value]) => {
      const name = approximate(key);
      return [typeof name === 'string' ? name : textOf(name), approximate(value)];
    }),
  );
}
