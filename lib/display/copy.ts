/** Copies a value that will change, so that it can be displayed later. The copy has the same shape. */
import { isLongList, commonPrefix } from '../arrays.ts';
import { isObject, type Part } from '../values.ts';
import { leaf, Shape, shapeOf, type Reader, namedFieldsOf } from './shape.ts';

export interface CopyStyle extends Reader {
  /** Returns what stands for an object that needs no copy, or that has a copier of its own. */
  readonly keeps?: (value: object, depth: number) => object | undefined;
  /** Of a collection with more items, only their number is kept. By default there is no limit. */
  readonly maxItems?: number | undefined;
}

const MAX_DEPTH = 200;
/** A longer typed array is raw memory. */
const MAX_ELEMENTS = 4_096;
const FUNCTION = leaf('<function>');
const CYCLE = leaf('<cycle>');

/** If `root` is a part of `owner`, a reference back to that owner is not followed. */
export function copyForDisplay(root: unknown, style: CopyStyle, owner?: unknown): unknown {
  const copies = new Map<unknown, unknown>(owner === root ? [] : [[owner, CYCLE]]);
  const { maxItems = Infinity } = style;

  function copy(value: unknown, depth: number): unknown {
    if (typeof value === 'function') return FUNCTION;
    if (!isObject(value)) return value;
    const known = unchangedCopy(value) ?? copies.get(value) ?? style.keeps?.(value, depth);
    if (known !== undefined) return known;
    if (depth > MAX_DEPTH) return leaf('<too deep>');
    copies.set(value, CYCLE);
    const made = copyParts(value, (part) => copy(part, depth + 1));
    copies.set(value, made);
    return made;
  }

  function copyParts(value: object, copyPart: (part: unknown) => unknown): object {
    const shape = shapeOf(value, style);
    const { name, kind, value: length } = shape;
    if (kind === 'leaf') return shape;
    if (Number(length) > (name === '' ? maxItems : MAX_ELEMENTS))
      return leaf(`${name}[… ${length} in all]`);
    if (isLongList(value) && (maxItems < Infinity || namedFieldsOf(value).length === 0)) {
      return copyLongList(value, copyPart);
    }
    const own = [...shape.parts()];
    if (own.length > maxItems) return leaf(`${name}{… ${own.length} in all}`);
    const parts = own.map(([key, item]): Part => [copyPart(key), copyPart(item)]);
    if (name !== '') return new Shape(name, kind, () => parts, length);
    const record = Object.fromEntries(parts as [PropertyKey, unknown][]);
    if (kind === 'list') return Object.assign([], record);
    if (own.every(([key, item]) => typeof key === 'string' && !isObject(item)))
      flatCopies.set(value, { names: Object.keys(record), record });
    return record;
  }

  return copy(root, 0);
}

/** The frozen records at the start of each long list, and their copies. */
const fixedStarts = new WeakMap<object, { items: unknown[]; copies: unknown[] }>();

function copyLongList(list: readonly unknown[], copyPart: (part: unknown) => unknown): unknown[] {
  const fixed = fixedStarts.get(list) ?? { items: [], copies: [] };
  fixed.items.length = commonPrefix(list, fixed.items);
  const copies = fixed.copies.slice(0, fixed.items.length);
  // V8 has no fast iterator for an array of another realm.
  for (let at = copies.length; at < list.length; at++) {
    const item = list[at];
    copies.push(copyPart(item));
    if (fixed.items.length === at && flatCopies.has(item as object) && Object.isFrozen(item))
      fixed.items.push(item);
  }
  fixedStarts.set(list, { items: fixed.items, copies });
  return copies;
}

/** The last copy of each record that holds no object. The steps of a run thus share their log entries. */
const flatCopies = new WeakMap<object, { names: string[]; record: Record<string, unknown> }>();

function unchangedCopy(value: object): object | undefined {
  const last = flatCopies.get(value);
  if (last === undefined) return undefined;
  let count = 0;
  for (const name in value) {
    if (name !== last.names[count++] || !Object.is(value[name as never], last.record[name]))
      return undefined;
  }
  return count === last.names.length ? last.record : undefined;
}
