/** Compares what the default scenarios of two checkouts have found. */
import { familyOf, isSetAside } from './bugs.ts';
import { sum } from './fit.ts';
import type { Journal } from './journal.ts';
import type { Tally } from './worker.ts';

interface Pair {
  readonly name: string;
  readonly old: Tally;
  readonly now: Tally;
}

const BUDGET_SECONDS = 10;

const isFound = ({ first = Infinity }: Tally): boolean => first <= BUDGET_SECONDS;

/** Half a find more keeps a bug in the mean that only one side has found. */
const rateOf = ({ finds, seconds }: Tally): number => (finds + 0.5) / seconds;

/** The geometric mean of the ratios of failing seeds per CPU second, with its 95% interval over the bugs. */
function describeRatio(pairs: readonly Pair[]): string {
  const logs = pairs.map(({ old, now }) => Math.log(rateOf(now) / rateOf(old)));
  const mean = sum(logs) / logs.length;
  const variance = sum(logs.map((each) => (each - mean) ** 2)) / (logs.length - 1);
  const margin = 1.96 * Math.sqrt(variance / logs.length);
  const [low, middle, high] = [-margin, 0, margin].map((by) => Math.exp(mean + by).toFixed(2));
  return `${middle} (${low} to ${high}), ${pairs.length} bugs`;
}

/** A bug that hangs on either side, or that one side lacks, is only counted. */
export function describeComparison(before: Journal, after: Journal): string[] {
  const pairs = [...after].flatMap(([name, tallies]): Pair | [] => {
    const [old, now] = [before.get(name)?.['default'], tallies?.['default']];
    return old && now ? { name, old, now } : [];
  });
  const setAside = pairs.filter(
    ({ name, old, now }) => isSetAside(name) && old.finds + now.finds > 0,
  );
  const families = [...new Set(setAside.map(({ name }) => familyOf(name)))];
  const count = (side: 'old' | 'now'): number => pairs.filter((it) => isFound(it[side])).length;
  const onlyBy = (side: 'old' | 'now', other: 'old' | 'now'): string[] =>
    pairs.flatMap((it) => (isFound(it[side]) && !isFound(it[other]) ? `  ${it.name}` : []));
  return [
    `${pairs.length} of ${after.size} bugs were measured on both sides.`,
    `Failing seeds per CPU second of the bugs that were set aside, new to old: ${describeRatio(setAside)}`,
    ...families.map(
      (family) =>
        `  ${family}: ${describeRatio(setAside.filter(({ name }) => familyOf(name) === family))}`,
    ),
    `Found within ${BUDGET_SECONDS} CPU seconds: ${count('old')} by the old, and ${count('now')} by the new.`,
    'Only by the old:',
    ...onlyBy('old', 'now'),
    'Only by the new:',
    ...onlyBy('now', 'old'),
  ];
}
