/**
 * Summarises trials per bug and strategy, and compares each strategy with the baseline. The
 * summaries are written by `bugs --json`, so their field names are fixed.
 */
import type { PlantedBug } from '../../../scenarios/bugs/index.ts';
import { hashName } from '../../../sim/random/mix.ts';
import { sum } from '../../engine/sum.ts';
import {
  geometricMean,
  mean,
  meanInterval,
  censoredMedian,
  wilson,
  holm,
  mannWhitney,
  varghaDelaney,
  geometricMeanInterval,
  type Interval,
} from './statistics.ts';
import type { TrialRequest, OracleSet, Trial } from './trial.ts';

/** One bug with one strategy. */
export interface Cell {
  readonly hunts: number;
  readonly found: number;
  /** The 95 % interval of the probability of finding the bug before the cap. */
  readonly foundInterval: Interval;
  /** Null if the median is above the cap. */
  readonly medianEvents: number | null;
  readonly restrictedMean: number;
  readonly restrictedMeanInterval: Interval;
  /** Means over all trials, including those that gave up. */
  readonly runs: number;
  readonly seconds: number;
  /** How often each invariant was the first to be violated. */
  readonly properties: Readonly<Record<string, number>>;
  /** Null for the baseline itself, or if it was not measured. */
  readonly comparison: BaselineComparison | null;
}

/** One strategy over all bugs. */
export interface StrategySummary {
  readonly strategy: string;
  readonly hunts: number;
  readonly found: number;
  /** Bugs found at least once. */
  readonly bugsFound: number;
  /** The geometric mean of the restricted means; null without trials. */
  readonly geometricMean: number | null;
  /** Null where {@link Cell.comparison} is, or if the half has no bugs. */
  readonly ratio: Ratio | null;
  readonly ratioTuning: Ratio | null;
  readonly ratioHeldOut: Ratio | null;
  /** Bugs for which it needs fewer or more events with a corrected p below 0.05. */
  readonly better: readonly string[];
  readonly worse: readonly string[];
  /** Totals over all trials. */
  readonly events: number;
  readonly runs: number;
  readonly limited: number;
  readonly seconds: number;
}

export interface BugSummary {
  readonly bug: string;
  readonly isHeldOut: boolean;
  readonly isDifficult: boolean;
  /** In the order of the strategies; null where no trial completed. */
  readonly cells: readonly (Cell | null)[];
}

/** The measurements for one oracle set. */
export interface OracleSummary {
  readonly oracles: OracleSet;
  readonly bugs: readonly BugSummary[];
  readonly strategies: readonly StrategySummary[];
  /**
   * The geometric mean of each bug's best restricted mean: a lower bound for any choice among these
   * strategies. Null without trials.
   */
  readonly bestPerBug: number | null;
  /** Bugs that no strategy found. */
  readonly neverFound: readonly string[];
}

/** One summary for each oracle set. Deterministic except for seconds. */
export function summariseTrials(request: TrialRequest, trials: readonly Trial[]): OracleSummary[] {
  return request.oracles.map((oracles) => {
    const those = trials.filter((each) => each.oracles === oracles);
    return { oracles, ...summariseTable(request, those) };
  });
}

function summariseTable(
  { bugs, strategies }: TrialRequest,
  trials: readonly Trial[],
): Omit<OracleSummary, 'oracles'> {
  // By strategy and bug.
  const sorted = strategies.map((strategy) => {
    const own = trials.filter((each) => each.strategy === strategy);
    return bugs.map((bug) => own.filter((each) => each.bug === bug));
  });
  const base = sorted[strategies.indexOf(BASELINE)];
  const columns = sorted.map((own) => {
    const comparisons = base === undefined || own === base ? [] : compareAll(own, base);
    return own.map((each, i) =>
      each.length === 0 ? null : summariseCell(each, comparisons[i] ?? null),
    );
  });
  const rows = bugs.map((bug, i) => ({
    bug,
    isHeldOut: isHeldOut({ name: bug }),
    isDifficult: DIFFICULT.includes(bug),
    cells: columns.map((column) => column[i]!),
  }));
  const measured = rows.filter(({ cells }) => cells.some((cell) => cell !== null));
  const best = measured.map(({ cells }) =>
    Math.min(...cells.flatMap((cell) => cell?.restrictedMean ?? [])),
  );
  return {
    bugs: rows,
    strategies: strategies.map((strategy, i) =>
      summariseStrategy(strategy, rows, i, sorted[i]!.flat()),
    ),
    bestPerBug: best.length === 0 ? null : geometricMean(best),
    neverFound: measured
      .filter(({ cells }) => cells.every((cell) => cell === null || cell.found === 0))
      .map(({ bug }) => bug),
  };
}

function summariseCell(trials: readonly Trial[], comparison: BaselineComparison | null): Cell {
  const found = trials.flatMap(({ caught, events }) => (caught === null ? [] : events));
  const properties: Record<string, number> = {};
  for (const { property } of trials.flatMap(({ caught }) => caught ?? [])) {
    properties[property] = (properties[property] ?? 0) + 1;
  }
  return {
    hunts: trials.length,
    found: found.length,
    foundInterval: wilson(found.length, trials.length),
    medianEvents: censoredMedian(found, trials.length),
    restrictedMean: restrictedMean(trials),
    restrictedMeanInterval: meanInterval(trials.map(({ events }) => events)),
    runs: mean(trials.map(({ runs }) => runs)),
    seconds: mean(trials.map(({ seconds }) => seconds)),
    properties,
    comparison,
  };
}

/** Summarises the strategy in column `at`, given all its trials. */
function summariseStrategy(
  strategy: string,
  rows: readonly BugSummary[],
  at: number,
  trials: readonly Trial[],
): StrategySummary {
  const cells = rows.flatMap(({ cells: each }) => each[at] ?? []);
  const compared = rows.flatMap((row) => {
    const comparison = row.cells[at]?.comparison ?? null;
    return comparison === null ? [] : { ...row, comparison };
  });
  const ratioOver = (those: typeof compared): Ratio | null =>
    overallRatio(those.map(({ comparison }) => comparison));
  const tending = (to: 'better' | 'worse'): string[] =>
    compared.filter(({ comparison }) => tendency(comparison) === to).map(({ bug }) => bug);
  return {
    strategy,
    hunts: trials.length,
    found: trials.filter(({ caught }) => caught !== null).length,
    bugsFound: cells.filter(({ found }) => found > 0).length,
    geometricMean: cells.length === 0 ? null : geometricMean(cells.map((c) => c.restrictedMean)),
    ratio: ratioOver(compared),
    ratioTuning: ratioOver(compared.filter((row) => !row.isHeldOut)),
    ratioHeldOut: ratioOver(compared.filter((row) => row.isHeldOut)),
    better: tending('better'),
    worse: tending('worse'),
    events: sum(trials, ({ events }) => events),
    runs: sum(trials, ({ runs }) => runs),
    limited: sum(trials, ({ limited }) => limited),
    seconds: sum(trials, ({ seconds }) => seconds),
  };
}

/** The strategy that the others are compared with, if it was measured. */
export const BASELINE = 'uniform';

/** The significance level for corrected p-values. */
const SIGNIFICANT = 0.05;

/** A strategy compared with the baseline on one bug. */
export interface BaselineComparison {
  /** Restricted mean divided by the baseline's: below 1 is better. */
  readonly ratio: number;
  /** The probability that a trial needs fewer events than one of the baseline (A12). */
  readonly fewerEvents: number;
  /** Two-sided Mann-Whitney p-values: raw, and corrected for the number of bugs (Holm). */
  readonly p: number;
  readonly pCorrected: number;
}

/**
 * The geometric mean over bugs of {@link Comparison.ratio}. A bug that neither finds counts as 1.
 */
export interface Ratio {
  readonly bugs: number;
  readonly mean: number;
  /** Bootstrap over bugs. */
  readonly interval: Interval;
}

type TrialCost = Pick<Trial, 'caught' | 'events'>;

/** Compares a strategy's trials with the baseline's, per bug; null where either has none. */
function compareAll(
  trials: readonly (readonly TrialCost[])[],
  base: readonly (readonly TrialCost[])[],
): (BaselineComparison | null)[] {
  const pairs = trials.map((own, i) => ({ own, other: base[i]! }));
  const isMeasured = ({ own, other }: (typeof pairs)[number]): boolean =>
    own.length > 0 && other.length > 0;
  const measured = pairs.filter(isMeasured);
  const values = measured.map(({ own, other }) => mannWhitney(ranked(own), ranked(other)));
  const corrected = holm(values);
  let at = 0;
  return pairs.map((pair) => {
    if (!isMeasured(pair)) return null;
    const { own, other } = pair;
    return {
      ratio: restrictedMean(own) / restrictedMean(other),
      fewerEvents: varghaDelaney(ranked(own), ranked(other)),
      p: values[at]!,
      pCorrected: corrected[at++]!,
    };
  });
}

/** Mean events up to the bug or up to the cap, whichever came first. */
export function restrictedMean(trials: readonly TrialCost[]): number {
  return mean(trials.map(({ events }) => events));
}

/** Aggregates the comparisons of several bugs; null if there are none. */
function overallRatio(comparisons: readonly BaselineComparison[]): Ratio | null {
  if (comparisons.length === 0) return null;
  const ratios = comparisons.map(({ ratio }) => ratio);
  return {
    bugs: ratios.length,
    mean: geometricMean(ratios),
    interval: geometricMeanInterval(ratios),
  };
}

/** Whether the strategy needs fewer or more events; null if the difference is not significant. */
function tendency({ pCorrected, fewerEvents }: BaselineComparison): 'better' | 'worse' | null {
  if (pCorrected >= SIGNIFICANT) return null;
  return fewerEvents > 0.5 ? 'better' : 'worse';
}

/** A trial that gave up must rank after one that found the bug with its very last event. */
function ranked(trials: readonly TrialCost[]): number[] {
  return trials.map(({ caught, events }) => (caught === null ? Infinity : events));
}

/**
 * Whether the bug is in the held-out half, which must not be used to tune strategies. The split
 * hashes the name, so adding or removing bugs does not move others.
 */
export function isHeldOut({ name }: Pick<PlantedBug, 'name'>): boolean {
  return (hashName(name) & 1) === 1;
}

/** Bugs that random schedules rarely found, in experiments that predate the current strategies. */
export const DIFFICULT: readonly string[] = [
  'reply-of-any-term',
  'term-not-saved',
  'snapshot-drops-suffix',
  'commit-by-counting',
];
