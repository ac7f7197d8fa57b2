/** Copies a value that will change, so that it can be displayed later. The copy has the same shape. */
import { isLongList, commonPrefix } from '../arrays.ts';
import { isObject, type Part } from '../values.ts';
import { leaf, Shape, shapeOf, type Reader, namedFieldsOf, UNREAD_NAME } from './shape.ts';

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
    if (Number(length) > (name === '' || name === 'Set' ? maxItems : MAX_ELEMENTS))
      return leaf(`${name}[… ${length} in all]`);
    if (isLongList(value) && (maxItems < Infinity || namedFieldsOf(value).length === 0)) {
      return copyLongList(value, copyPart);
    }
    const own = [...shape.parts()];
    if (own.length > maxItems) return leaf(`${name}{… ${own.length} in all}`);
    const parts = own.map(([key, item]): Part => [copyPart(key), copyPart(item)]);
    const last = lastCopies.get(value);
    if (last?.name === name && areSame(last.parts, parts)) return last.made;
    const made = assemble(shape, parts);
    const isRecord = name === '' && kind === 'fields';
    if (isRecord && own.every(([key, item]) => typeof key === 'string' && !isObject(item)))
      flatCopies.set(value, { names: Object.keys(made), record: made as Record<string, unknown> });
    else lastCopies.set(value, { name, parts, made });
    return made;
  }

  return copy(root, 0);
}

function assemble({ name, kind, value: length }: Shape, parts: readonly Part[]): object {
  if (name !== '') return new Shape(name, kind, () => parts, length);
  const record = Object.fromEntries(parts as [PropertyKey, unknown][]);
  return kind === 'list' ? Object.assign([], record) : record;
}

/** The last copy of each other object. If a step leaves it unchanged, nothing compares or prints it again. */
const lastCopies = new WeakMap<object, { name: string; parts: readonly Part[]; made: object }>();

function areSame(before: readonly Part[], after: readonly Part[]): boolean {
  return (
    before.length === after.length &&
    before.every(
      ([key, item], at) =>
        Object.is(key, after[at]![0]) && Object.is(item, after[at]![1]) && key !== UNREAD_NAME,
    )
  );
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
