/**
 * Copies a value that will change, so that it can be displayed later. The copy has the same shape.
 *
 * A typed array of over 4,096 elements keeps only its length.
 */
import { isLongList } from '../../arrays.ts';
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
      flatCopies.set(value, {
        names: Object.keys(made),
        values: own.map(([, item]) => item),
        isFixed: Object.isFrozen(value) && own.every(([key]) => isStored(value, key as string)),
        made,
      });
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
        Object.is(key, after[at]![0]) && isSameCopy(item, after[at]![1]) && key !== UNREAD_NAME,
    )
  );
}

/** Each reading of a timer, a promise or a date makes a new leaf. */
function isSameCopy(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  const areLeaves =
    a instanceof Shape && b instanceof Shape && a.kind === 'leaf' && b.kind === 'leaf';
  return areLeaves && a.name === b.name;
}

/** The last copy of a record that holds no object. */
interface FlatCopy {
  readonly names: readonly string[];
  readonly values: readonly unknown[];
  /** Whether the record is frozen, and has neither a getter nor a private field. */
  readonly isFixed: boolean;
  readonly made: object;
}

/** The steps of a run share their log entries through this map. */
const flatCopies = new WeakMap<object, FlatCopy>();

function isStored(record: object, name: string): boolean {
  return 'value' in (Object.getOwnPropertyDescriptor(record, name) ?? {});
}

function isUnchanged(value: object, { names, values }: FlatCopy): boolean {
  let count = 0;
  for (const name in value) {
    if (name !== names[count] || !Object.is(value[name as never], values[count++])) return false;
  }
  return count === names.length;
}

function unchangedCopy(value: object): object | undefined {
  const last = flatCopies.get(value);
  return last !== undefined && isUnchanged(value, last) ? last.made : undefined;
}

/** The last copy of each long list, with the items from which it was made. */
const listCopies = new WeakMap<
  object,
  { readonly items: unknown[]; readonly flats: (FlatCopy | undefined)[]; readonly made: unknown[] }
>();

/** Returns the last copy if nothing has changed. Any item may change in place, so each is read again. */
function copyLongList(list: readonly unknown[], copyPart: (part: unknown) => unknown): unknown[] {
  const { items = [], flats = [], made: last = [] } = listCopies.get(list) ?? {};
  // The private fields of an item may lead to another copy of this list, which must not see a half-updated entry.
  listCopies.delete(list);
  const { length } = list;
  let made = last.length === length ? last : last.slice(0, length);
  flats.length = Math.min(flats.length, length);
  for (let at = 0; at < length; at++) {
    const item = list[at];
    const flat = flats[at];
    if (
      flat !== undefined &&
      Object.is(item, items[at]) &&
      (flat.isFixed || isUnchanged(item as object, flat))
    )
      continue;
    const copy = copyPart(item);
    const found = flatCopies.get(item as object);
    items[at] = item;
    flats[at] = found?.made === copy ? found : undefined;
    if (made === last && !Object.is(copy, last[at])) made = [...last];
    if (made !== last) made[at] = copy;
  }
  listCopies.set(list, { items, flats, made });
  return made;
}
