/** Chooses the weights of the mix that are expected to find the most bugs. */
import { LARGE, MIX, SIZE_WEIGHTS, type KindName } from '../../scenarios/adaptive/mix.ts';
import type { Journal } from './journal.ts';

/** A bug should be found within ten CPU seconds, also in a Raft that is ten or a hundred times as slow as the measured one. */
const BUDGETS = [10, 1, 0.1];

/** So many imagined finds are spread evenly over a bug's cells, because one lucky find says little about its cell. */
const SMOOTHING = 0.5;

/** The share of its cell's runs that an imagined bug fails. */
const IMAGINED_CHANCE = 0.5;

/** The fitted weights of each column add up to this. */
const TOTAL = 1_000;

const SIZES = ['small', 'large'] as const;
const NAMES = Object.keys(MIX) as KindName[];
const FITTED = NAMES.slice(0, NAMES.indexOf('left behind'));
const FITTED_CELLS = SIZES.flatMap((size) => FITTED.map((name) => `${size} ${name}`));

/** The weight of each cell, such as `small traffic`, and of `small` and `large` themselves. */
export type Weights = Readonly<Record<string, number>>;

interface Cell {
  readonly name: string;
  /** The chance that one run fails, and its CPU seconds. */
  readonly chance: number;
  readonly seconds: number;
}

/** The cells of a bug's small clusters, and those of its large ones. */
export type Estimate = readonly (readonly Cell[])[];

export const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const isFitted = ({ name }: Cell): boolean => FITTED_CELLS.includes(name);

/** A bug without a find says nothing. Few runs say little about a cell's cost, so each bug only scales that of all. */
export function estimatesOf(journal: Journal, smoothing = SMOOTHING): Estimate[] {
  const recorded = [...journal.values()].filter((tallies) => tallies !== null);
  const costOf = (cell: string): number => {
    const all = recorded.flatMap((tallies) => tallies[cell] ?? []);
    return sum(all.map(({ seconds }) => seconds)) / sum(all.map(({ runs }) => runs));
  };
  return recorded.flatMap((tallies) => {
    const measured = Object.entries(tallies)
      .filter(([, { runs }]) => runs > 0)
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
    const all = sum(measured.map(([, { finds }]) => finds));
    if (all === 0) return [];
    const scale =
      sum(measured.map(([, { seconds }]) => seconds)) /
      sum(measured.map(([name, { runs }]) => runs * costOf(name)));
    const cells = measured.map(([name, { runs, finds }]) => ({
      name,
      chance: (((finds + smoothing / measured.length) / runs) * all) / (all + smoothing),
      seconds: scale * costOf(name),
    }));
    const bySize = SIZES.map((size) => cells.filter(({ name }) => name.startsWith(size)));
    return bySize.some(({ length }) => length === 0) ? [] : [bySize];
  });
}

/** The expected failing seeds per CPU second. */
export function rateOf(bug: Estimate, weights: Weights): number {
  let [finds, seconds] = [0, 0];
  for (const [at, cells] of bug.entries()) {
    const scale = weights[SIZES[at]!]! / sum(cells.map(({ name }) => weights[name]!));
    for (const cell of cells) {
      finds += scale * weights[cell.name]! * cell.chance;
      seconds += scale * weights[cell.name]! * cell.seconds;
    }
  }
  return finds / seconds;
}

/** The expected number of bugs that are found within a budget. */
export function expectedFinds(
  bugs: readonly Estimate[],
  weights: Weights,
  budgets = BUDGETS,
): number {
  const rates = bugs.map((bug) => rateOf(bug, weights));
  const within = (seconds: number): number =>
    sum(rates.map((rate) => 1 - Math.exp(-rate * seconds)));
  return sum(budgets.map(within)) / budgets.length;
}

function normalised(weights: Weights): Weights {
  const result = { ...weights };
  const groups = [SIZES, ...SIZES.map((size) => FITTED.map((name) => `${size} ${name}`))];
  for (const group of groups) {
    const total = sum(group.map((name) => weights[name]!));
    for (const name of group) result[name] = (TOTAL * weights[name]!) / total;
  }
  return result;
}

export const CURRENT: Weights = {
  small: sum(SIZE_WEIGHTS.slice(0, LARGE - 1)),
  large: sum(SIZE_WEIGHTS.slice(LARGE - 1)),
  ...Object.fromEntries(
    NAMES.flatMap((name) => SIZES.map((size, at) => [`${size} ${name}`, MIX[name][at]])),
  ),
};

/**
 * Without these, the fit drops each cell that no known bug needs, and then misses bugs that it has not seen. Each is a
 * bug that only one cell finds, in a peer of ordinary cost that every fitted kind suits.
 */
function imaginedBugs(bugs: readonly Estimate[]): Estimate[] {
  const fitted = bugs.map((bug) => bug.map((cells) => cells.filter(isFitted)));
  const most = Math.max(...fitted.map((bug) => bug.flat().length));
  const complete = fitted
    .filter((bug) => bug.flat().length === most)
    .toSorted((a, b) => a[0]![0]!.seconds - b[0]![0]!.seconds);
  const model = complete[complete.length >> 1]!;
  return model
    .flat()
    .map((only) =>
      model.map((cells) =>
        cells.map((cell) => ({ ...cell, chance: cell === only ? IMAGINED_CHANCE : 0 })),
      ),
    );
}

/** Starts from equal weights, and changes one at a time while that helps, in ever smaller steps. */
export function fit(known: readonly Estimate[]): Weights {
  const bugs = [...known, ...imaginedBugs(known)];
  const free = ['large', ...FITTED_CELLS];
  const equal = Object.fromEntries(['small', ...free].map((name) => [name, 1]));
  let best = normalised({ ...CURRENT, ...equal });
  let score = expectedFinds(bugs, best);
  for (const step of [2, 2, 2, 2, 1.5, 1.5, 1.5, 1.2, 1.2, 1.1]) {
    for (const name of free) {
      for (const factor of [step, 1 / step]) {
        const tried = normalised({ ...best, [name]: best[name]! * factor });
        const triedScore = expectedFinds(bugs, tried);
        if (triedScore > score) [best, score] = [tried, triedScore];
      }
    }
  }
  return best;
}

/** Returns the fitted rows of the table, and what they promise for the bugs that they were fitted to. */
export function describeFit(journal: Journal): string[] {
  const bugs = estimatesOf(journal);
  const best = fit(bugs);
  const row = (name: string): string =>
    SIZES.map((size) => Math.round(best[`${size} ${name}`]!)).join(', ');
  return [
    ...FITTED.map((name) => `'${name}': [${row(name)}],`),
    `${Math.round((100 * best['large']!) / TOTAL)}% of the clusters should be large.`,
    `Expected finds among ${bugs.length} bugs (in-sample): ${expectedFinds(bugs, best).toFixed(1)}, and ${expectedFinds(bugs, CURRENT).toFixed(1)} with the present weights.`,
  ];
}
