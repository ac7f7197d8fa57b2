/** Compares two values for display. It reads them as they are printed, but compares all that they hold. */
import { commonPrefix, isLongList } from '../../lib/arrays.ts';
import {
  shapeOf,
  leaf,
  namedFieldsOf,
  UNREAD_NAME,
  type Shape,
} from '../../lib/values/display/shape.ts';
import { isObject, type Part } from '../../lib/values/values.ts';
import { isLog, textOf } from '../../sim/node/values.ts';
import { diff, joinPath, type Difference, type DiffOptions, type TextDifference } from '../diff.ts';
import { isOfRaft, namedParts, show, SHOWN } from './values.ts';
import { inferred, isInferredLog } from './inferred.ts';

/** A difference below this level is listed as one of its ancestor at this level. */
const LISTED_DEPTH = 10;
/** Below this level, two objects differ unless they are identical. */
const COMPARED_DEPTH = 250;

/** Further changes in a typed array are listed as one difference of the whole. */
const LISTED_ELEMENTS = 32;

interface Options extends Pick<DiffOptions, 'skips' | 'compacted'> {
  /** Whether to ignore the named fields of long lists, which are slow to find. */
  readonly isQuick?: boolean;
  /** It is called for each instance whose private fields were not read, and may have changed. */
  readonly onUnread?: (() => void) | undefined;
}

/** Yields the innermost parts that differ, in the order of the fields. */
export function differences(
  before: unknown,
  after: unknown,
  options: Options = {},
): Generator<Difference> {
  return new Comparison(options).of(before, after, '', 0);
}

export function differs(before: unknown, after: unknown): boolean {
  return differences(before, after, { compacted: true }).next().done !== true;
}

/** Prints both sides. Null stands for a part that does not exist. */
export function asTexts({ path, before, after }: Difference): TextDifference {
  const [old, now] = [before, after].map((each) => (each === undefined ? null : show(each)));
  if (old !== now || typeof before !== 'string' || typeof after !== 'string' || before === after)
    return { path, before: old ?? null, after: now ?? null };
  const from = commonPrefix(before.split(''), after.split('')) - 20;
  return { path, before: `…${show(before.slice(from))}`, after: `…${show(after.slice(from))}` };
}

class Comparison {
  private readonly options: Options;
  /** The pairs that have been compared or entered, so that cycles end and shared parts are read once. */
  private readonly seen = new Map<object, { readonly after: object; hasChanged: boolean }>();

  constructor(options: Options) {
    this.options = options;
  }

  *of(before: unknown, after: unknown, path: string, depth: number): Generator<Difference> {
    if (Object.is(before, after) || this.options.skips?.(path, before, after) === true) return;
    const whole = { path, before, after };
    if (!isObject(before) || !isObject(after) || depth > COMPARED_DEPTH) {
      // A replay makes its functions and symbols anew.
      const isRemade =
        ['function', 'symbol'].includes(typeof before) && show(before) === show(after);
      if (!isRemade) yield whole;
      return;
    }
    const earlier = this.seen.get(before);
    if (earlier?.after === after) {
      if (earlier.hasChanged) yield whole;
      return;
    }
    const pair = { after, hasChanged: false };
    this.seen.set(before, pair);
    const areOfRaft = isOfRaft(before) && isOfRaft(after);
    if (areOfRaft && isLog(before) && isLog(after)) {
      pair.hasChanged = yield* this.ofLogs(before, after, path);
      return;
    }
    const parts = this.ofParts(before, after, path, depth);
    if (!areOfRaft && depth < LISTED_DEPTH) pair.hasChanged = yield* parts;
    else if ((pair.hasChanged = parts.next().done !== true)) yield whole;
  }

  private *ofLogs(before: object, after: object, path: string): Generator<Difference, boolean> {
    const { leaves } = diff(before, after, { compacted: this.options.compacted === true });
    for (const each of leaves) {
      const [old, now] = [each.before, each.after].map((it) => {
        if (it !== undefined && isInferredLog(after)) return inferred(it);
        return isObject(it) ? leaf(textOf(it)) : it;
      });
      yield { path: joinPath(path, each.path), before: old, after: now };
    }
    return leaves.length > 0;
  }

  /** Returns whether it has yielded anything. */
  private *ofParts(
    before: object,
    after: object,
    path: string,
    depth: number,
  ): Generator<Difference, boolean> {
    const [was, is] = [shapeOf(before, SHOWN), shapeOf(after, SHOWN)];
    if (was.name === is.name && was.kind === is.kind) {
      const [old, now] =
        isLongList(before) && isLongList(after)
          ? withoutCommonStart(before, after, this.options)
          : withoutCommonParts(was, is);
      if (old.has(UNREAD_NAME) || now.has(UNREAD_NAME)) {
        this.options.onUnread?.();
        for (const side of [old, now])
          for (const name of side.keys()) if (name.startsWith('#')) side.delete(name);
      }
      const isRaw = was.kind === 'list' && was.name !== '';
      const names = new Set([...old.keys(), ...now.keys()]);
      let changes = 0;
      for (const name of names) {
        if (Object.is(old.get(name), now.get(name))) continue;
        for (const each of this.of(old.get(name), now.get(name), joinPath(path, name), depth + 1)) {
          const isLast = ++changes > LISTED_ELEMENTS && isRaw;
          yield isLast ? { path, before, after } : each;
          if (isLast) return true;
        }
      }
      // A part that is undefined may have come or gone, and a Map may be a queue.
      const hasOrder =
        was.kind === 'fields' || commonPrefix([...old.keys()], [...now.keys()]) === names.size;
      const hasNames = old.size === names.size && now.size === names.size;
      if (changes > 0 || (hasOrder && hasNames)) return changes > 0;
    }
    yield { path, before, after };
    return true;
  }
}

/** Two states mostly have the same fields, few of which differ. Only those need their names. */
function withoutCommonParts(was: Shape, is: Shape): [Map<string, unknown>, Map<string, unknown>] {
  if (was.kind !== 'fields' && was.kind !== 'list') return [namedParts(was), namedParts(is)];
  const [before, after] = [[...was.parts()], [...is.parts()]];
  const isAligned = ([key]: Part, at: number): boolean =>
    key === after[at]![0] && key !== UNREAD_NAME && typeof key !== 'symbol';
  if (before.length !== after.length || !before.every(isAligned))
    return [namedParts(was), namedParts(is)];
  const [old, now] = [new Map<string, unknown>(), new Map<string, unknown>()];
  before.forEach(([key, item], at) => {
    if (Object.is(item, after[at]![1])) return;
    old.set(String(key), item);
    now.set(String(key), after[at]![1]);
  });
  return [old, now];
}

/** Two states share most entries of a long log, which must cost almost nothing. */
function withoutCommonStart(
  before: readonly unknown[],
  after: readonly unknown[],
  { isQuick }: Options,
): [Map<string, unknown>, Map<string, unknown>] {
  const [old, now] = [[...before], [...after]];
  const from = commonPrefix(old, now);
  const rest = (items: unknown[], list: readonly unknown[]): Map<string, unknown> =>
    new Map([
      ...items.slice(from).map((item, at) => [String(from + at), item] as const),
      ...(isQuick === true ? [] : namedFieldsOf(list)).map(
        (name) => [name, list[name as never]] as const,
      ),
    ]);
  return [rest(old, before), rest(now, after)];
}
