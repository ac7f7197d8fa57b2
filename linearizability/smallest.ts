/**
 * Shrinks a non-linearizable history to a few operations. It makes only removals that cannot turn a
 * linearizable history into a violation: a suffix of the history, read-only operations, and values
 * together with all their writers and readers.
 */
import { check, type Limits, type Part } from './check.ts';
import { textOf, type Model, type Operation } from './model/operation.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** The budget of each attempt. An attempt that exceeds it counts as failed. */
const ATTEMPT_LIMITS: Limits = { steps: 1_000_000, places: 1_000_000 };

/**
 * Shrinks `part`, which must not be linearizable. Returns the remaining operations in order of
 * invocation. Throws RaftSimError E_USAGE if an argument has the wrong type.
 */
export function smallest(model: Model, part: Part): readonly Operation[] {
  argumentsOf('smallest').object('model', model, 'apply').object('part', part, 'operations');
  const { operations } = part;
  const isIllegal = (some: readonly Operation[]): boolean =>
    check(model, some, ATTEMPT_LIMITS).verdict === 'not-linearizable';
  const withoutReads = (some: readonly Operation[]): readonly Operation[] => {
    const silent = some.filter(({ input, output }) => model.changes?.(input, output) === false);
    const alone = silent.map((each) => new Set([each]));
    return withoutGroups(alone, some, isIllegal);
  };
  const left = withoutReads(shortestPrefix(operations, isIllegal));
  return withoutReads(withoutGroups(groupsByValue(model, left), left, isIllegal));
}

type IsIllegal = (operations: readonly Operation[]) => boolean;

/** Returns the shortest prefix of the history that is not linearizable. */
function shortestPrefix(
  operations: readonly Operation[],
  isIllegal: IsIllegal,
): readonly Operation[] {
  const ends = operations.map(({ ended }) => ended).filter((ended) => ended !== Infinity);
  ends.sort((a, b) => a - b);
  let low = 0;
  let high = ends.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isIllegal(upTo(operations, ends[middle]!))) high = middle;
    else low = middle + 1;
  }
  const found = upTo(operations, ends[low]!);
  return isIllegal(found) ? found : operations;
}

/** Cuts the history at `time`. Operations that were still running become unanswered. */
function upTo(operations: readonly Operation[], time: number): readonly Operation[] {
  return operations
    .filter(({ began }) => began < time)
    .map((each) => (each.ended <= time ? each : { ...each, ended: Infinity, output: undefined }));
}

type Group = ReadonlySet<Operation>;

/** The limit for comparing values pairwise, which takes quadratic time. */
const MAX_COMPARED_VALUES = 2_000;

/** Groups operations that share values, transitively. Empty if any may involve every value. */
function groupsByValue(model: Model, operations: readonly Operation[]): readonly Group[] {
  /** A union-find forest over the values. */
  const parents = new Map<string, string>();
  const rootOf = (value: string): string => {
    let root = value;
    while (parents.has(root)) root = parents.get(root)!;
    return root;
  };
  const values = operations.map(({ input, output }) => model.values?.(input, output) ?? null);
  const unite = (a: unknown, b: unknown): void => {
    const [first, other] = [rootOf(textOf(a)), rootOf(textOf(b))];
    if (other !== first) parents.set(other, first);
  };
  const all = new Set<unknown>();
  for (const each of values) {
    if (each === null) return [];
    for (const value of each) {
      unite(each[0], value);
      all.add(value);
    }
  }
  if (model.contains !== undefined) {
    if (all.size > MAX_COMPARED_VALUES) return [];
    for (const value of all) {
      for (const part of all) if (model.contains(value, part)) unite(value, part);
    }
  }
  const groups = new Map<string, Set<Operation>>();
  operations.forEach((operation, i) => {
    const [value] = values[i]!;
    const root = rootOf(textOf(value ?? null));
    const group = groups.get(root);
    if (group === undefined) groups.set(root, new Set([operation]));
    else group.add(operation);
  });
  return [...groups.values()];
}

/** Removes as many groups as possible, trying halves, then quarters, down to single groups. */
function withoutGroups(
  groups: readonly Group[],
  operations: readonly Operation[],
  isIllegal: IsIllegal,
): readonly Operation[] {
  let kept = groups;
  let left = operations;
  for (
    let size = Math.ceil(groups.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let at = 0; at < kept.length;) {
      const gone = new Set(kept.slice(at, at + size).flatMap((group) => [...group]));
      const rest = left.filter((each) => !gone.has(each));
      if (isIllegal(rest)) {
        left = rest;
        kept = kept.filter((_, i) => i < at || i >= at + size);
      } else at += size;
    }
  }
  return left;
}
