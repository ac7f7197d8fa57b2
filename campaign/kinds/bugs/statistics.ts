/**
 * Estimates and tests for trials that are censored at a cap. The average used is the restricted
 * mean: events up to the bug or up to the cap, whichever came first. Averaging only the successful
 * trials would reward a strategy for giving up on the hard ones.
 */
import { Sequence } from '../../../sim/random/choose.ts';

export interface Interval {
  readonly low: number;
  readonly high: number;
}

/** The standard normal quantile for two-sided 95 %. */
const Z = 1.959963984540054;

const RESAMPLES = 2_000;

/** Fixed, so that reports are reproducible. */
const RESAMPLING_SEED = { high: 0, low: 20_260_101 };

/** NaN for an empty list. */
export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** The values must be positive. NaN for an empty list. */
export function geometricMean(values: readonly number[]): number {
  return Math.exp(mean(values.map((value) => Math.log(value))));
}

/**
 * The number of events by which at least half of the trials had found the bug; null if fewer ever
 * did. With a common cap, this is the Kaplan-Meier median. `found` holds the events of the
 * successful trials.
 */
export function censoredMedian(found: readonly number[], trials: number): number | null {
  const half = Math.ceil(trials / 2);
  return found.toSorted((a, b) => a - b)[half - 1] ?? null;
}

/** Wilson's 95 % interval for `found` successes in at least one trial. */
export function wilson(found: number, trials: number): Interval {
  const share = found / trials;
  const z2 = (Z * Z) / trials;
  const centre = share + z2 / 2;
  const reach = Z * Math.sqrt((share * (1 - share)) / trials + z2 / (4 * trials));
  // The formula gives 0 and 1 at the extremes only up to rounding.
  const low = found === 0 ? 0 : (centre - reach) / (1 + z2);
  const high = found === trials ? 1 : (centre + reach) / (1 + z2);
  return { low, high };
}

/** The bootstrap's 95 % percentile interval of the mean of at least one value. Deterministic. */
export function meanInterval(values: readonly number[]): Interval {
  const sequence = new Sequence(RESAMPLING_SEED, 'bootstrap');
  const means = Array.from({ length: RESAMPLES }, () => {
    let sum = 0;
    for (let i = 0; i < values.length; i++) sum += values[sequence.int(0, values.length - 1)]!;
    return sum / values.length;
  }).sort((a, b) => a - b);
  return { low: quantile(means, 0.025), high: quantile(means, 0.975) };
}

/** The same interval for the geometric mean of positive values. */
export function geometricMeanInterval(values: readonly number[]): Interval {
  const { low, high } = meanInterval(values.map((value) => Math.log(value)));
  return { low: Math.exp(low), high: Math.exp(high) };
}

/** Interpolates linearly, the default of most statistics packages (type 7). */
function quantile(sorted: readonly number[], share: number): number {
  const at = share * (sorted.length - 1);
  const below = Math.floor(at);
  const value = sorted[below]!;
  return value + (at - below) * ((sorted[below + 1] ?? value) - value);
}

// Rank tests follow. Censored trials tie with each other and rank after all successful ones. No
// maintained package computes the Mann-Whitney test exactly in the presence of ties.

/** The largest combined sample for which the exact distribution is computed. */
const EXACT_UP_TO = 60;

/**
 * Vargha and Delaney's A12: the probability that a value of `a` is smaller than one of `b`, with
 * ties counting half. 0.5 means no difference. Neither list may be empty.
 */
export function varghaDelaney(a: readonly number[], b: readonly number[]): number {
  let halves = 0;
  for (const x of a) for (const y of b) halves += x < y ? 2 : x === y ? 1 : 0;
  return halves / (2 * a.length * b.length);
}

/**
 * The two-sided p-value of the Mann-Whitney test. Up to 60 values in total it is exact, given the
 * ties (Streitberg and Röhmel's shift algorithm). Beyond that it uses the normal approximation with
 * corrections for ties and continuity.
 */
export function mannWhitney(a: readonly number[], b: readonly number[]): number {
  const ranks = doubledRanks([...a, ...b]);
  const sum = total(ranks.slice(0, a.length));
  // Twice the expected rank sum, as all ranks are doubled.
  const distance = Math.abs(sum - a.length * (ranks.length + 1));
  return ranks.length <= EXACT_UP_TO
    ? exact(ranks, a.length, distance)
    : approximate(ranks, a.length, distance);
}

/** Holm's correction for multiple tests. Returns the adjusted p-values in the order given. */
export function holm(values: readonly number[]): number[] {
  const order = values.map((_, i) => i).sort((i, j) => values[i]! - values[j]!);
  const corrected = Array.from(values);
  let least = 0;
  order.forEach((at, place) => {
    least = Math.max(least, Math.min(1, (values.length - place) * values[at]!));
    corrected[at] = least;
  });
  return corrected;
}

/**
 * Twice the one-based rank of each value. Ties share their mean rank; doubled, it is an integer.
 */
function doubledRanks(values: readonly number[]): number[] {
  const sorted = values.toSorted((a, b) => a - b);
  const ranks = new Map<number, number>();
  for (let first = 0; first < sorted.length;) {
    let next = first + 1;
    while (sorted[next] === sorted[first]) next++;
    ranks.set(sorted[first]!, first + 1 + next);
    first = next;
  }
  return values.map((value) => ranks.get(value)!);
}

/**
 * The share of all choices of `size` ranks whose sum lies at least `distance` from the expected
 * one.
 */
function exact(ranks: readonly number[], size: number, distance: number): number {
  const most = total(ranks);
  // ways[k][s]: choices of k ranks with sum s.
  const ways = Array.from({ length: size + 1 }, () => new Float64Array(most + 1));
  ways[0]![0] = 1;
  let reached = 0;
  ranks.forEach((rank, i) => {
    reached += rank;
    for (let k = Math.min(size, i + 1); k > 0; k--) {
      const from = ways[k - 1]!;
      const to = ways[k]!;
      for (let sum = reached; sum >= rank; sum--) to[sum]! += from[sum - rank]!;
    }
  });
  const expected = size * (ranks.length + 1);
  let all = 0;
  let extreme = 0;
  ways[size]!.forEach((count, sum) => {
    all += count;
    if (Math.abs(sum - expected) >= distance) extreme += count;
  });
  return extreme / all;
}

function approximate(ranks: readonly number[], size: number, distance: number): number {
  const all = ranks.length;
  const mid = all + 1;
  // The variance of a sum sampled without replacement. The ranks already account for ties.
  const spread = total(ranks.map((rank) => (rank - mid) ** 2)) / (all - 1);
  const variance = (spread * size * (all - size)) / all;
  // The continuity correction is half a rank, doubled like the ranks.
  return variance === 0 ? 1 : normalTails(Math.max(0, distance - 1) / Math.sqrt(variance));
}

/**
 * P(|Z| >= z) for a standard normal Z and z >= 0. Uses `erfcc` from Numerical Recipes, whose
 * relative error is below 1.2e-7 everywhere.
 */
function normalTails(z: number): number {
  const x = z / Math.SQRT2;
  const t = 1 / (1 + x / 2);
  const sum = ERFC.reduceRight((rest, factor) => factor + t * rest, 0);
  return Math.min(1, t * Math.exp(-x * x + sum));
}

const ERFC = [
  -1.26551223, 1.00002368, 0.37409196, 0.09678418, -0.18628806, 0.27886807, -1.13520398, 1.48851587,
  -0.82215223, 0.17087277,
];

function total(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}
