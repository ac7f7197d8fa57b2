/**
 * Shrinks a non-linearizable history to a few operations. It makes only removals that cannot turn a
 * linearizable history into a violation: a suffix of the history, read-only operations, and values
 * together with all their writers and readers.
 */
import { decide, type Part } from './check.ts';
import { textOf, type Model, type Operation } from './model/operation.ts';
import { isRegister, type RegisterInput } from './model/register.ts';

/** The steps of one attempt, plus some for each operation. An attempt that needs more has failed. */
const ATTEMPT_STEPS = 1_000_000;
const ATTEMPT_STEPS_PER_OPERATION = 10;

/** The steps of one pass over the history, in the same way. After that, the next pass starts. */
const PASS_STEPS = 4_000_000;
const PASS_STEPS_PER_OPERATION = 200;

/** What preparing one operation for an attempt costs, in steps. */
const SETUP_STEPS = 5;

/**
 * Shrinks `part`, which must not be linearizable. Returns the remaining operations in order of
 * invocation. Throws RaftSimError E_USAGE if an argument has the wrong type.
 */
export function smallest(model: Model, part: Part): readonly Operation[] {
  const { operations } = part;
  const newPass = (): IsIllegal => budgetedCheck(model, operations.length);
  const withoutReads = (some: readonly Operation[]): readonly Operation[] => {
    const silent = some.filter(({ input, output }) => model.changes?.(input, output) === false);
    return withoutGroups(
      silent.map((each) => [each]),
      some,
      newPass(),
    );
  };
  const left = withoutReads(shortestPrefix(operations, newPass()));
  return withoutReads(withoutGroups(groupsByValue(model, left), left, newPass()));
}

/** Returns null once the budget is spent. */
type IsIllegal = (operations: readonly Operation[]) => boolean | null;

function budgetedCheck(model: Model, size: number): IsIllegal {
  let stepsLeft = PASS_STEPS + PASS_STEPS_PER_OPERATION * size;
  return (some) => {
    if (stepsLeft <= 0) return null;
    const limit = ATTEMPT_STEPS + ATTEMPT_STEPS_PER_OPERATION * some.length;
    const { verdict, steps } = decide(model, some, { steps: limit, places: limit }, true);
    stepsLeft -= steps + SETUP_STEPS * some.length;
    return verdict === 'not-linearizable';
  };
}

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
    if (isIllegal(upTo(operations, ends[middle]!)) === true) high = middle;
    else low = middle + 1;
  }
  // The prefix at `high` has been shown to be illegal, unless it is the whole history.
  const found = upTo(operations, ends[high]!);
  return high < ends.length - 1 || isIllegal(found) === true ? found : operations;
}

/** Cuts the history at `time`. Operations that were still running become unanswered. */
export function upTo(operations: readonly Operation[], time: number): readonly Operation[] {
  return operations
    .filter(({ began }) => began < time)
    .map((each) => (each.ended <= time ? each : { ...each, ended: Infinity, output: undefined }));
}

type Group = readonly Operation[];

/** The limit for comparing values pairwise, which takes quadratic time. */
const MAX_COMPARED_VALUES = 2_000;

/** Groups operations that share values, transitively. Empty if any may involve every value. */
function groupsByValue(model: Model, operations: readonly Operation[]): readonly Group[] {
  /** A union-find forest over the values. */
  const parents = new Map<string, string>();
  const rootOf = (value: string): string => {
    let root = value;
    while (parents.has(root)) root = parents.get(root)!;
    for (let each = value; each !== root;) {
      const parent = parents.get(each)!;
      parents.set(each, root);
      each = parent;
    }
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
  const contains = containmentOf(model, operations);
  if (contains !== null) {
    if (all.size > MAX_COMPARED_VALUES) return [];
    for (const value of all) {
      for (const part of all) if (value !== part && contains(value, part)) unite(value, part);
    }
  }
  return [...Map.groupBy(operations, (_, i) => rootOf(textOf(values[i]![0] ?? null))).values()];
}

/** Returns the test whether one value may derive from another; null if none can. */
function containmentOf(
  model: Model,
  operations: readonly Operation[],
): ((value: unknown, part: unknown) => boolean) | null {
  if (!isRegister(model)) return model.contains?.bind(model) ?? null;
  const inputs = operations.map(({ input }) => input as RegisterInput);
  if (!inputs.some(({ f }) => f === 'append')) return null;
  const written = new Set(
    inputs.flatMap((input) =>
      input.f === 'write' ? [input.value] : input.f === 'cas' ? [input.to] : [],
    ),
  );
  // Writing anything but a string clears the register for the next append.
  return (value, part) =>
    typeof value === 'string' &&
    (typeof part === 'string' ? value.includes(part) : written.has(part));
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
      const gone = new Set(kept.slice(at, at + size).flat());
      const rest = left.filter((each) => !gone.has(each));
      const isStillIllegal = isIllegal(rest);
      if (isStillIllegal === null) return left;
      if (isStillIllegal) {
        left = rest;
        kept = kept.filter((_, i) => i < at || i >= at + size);
      } else at += size;
    }
  }
  return left;
}
