/**
 * An upper bound on the failure rate that is valid for all numbers of runs at once. A history is
 * inspected every morning, and a fixed-sample bound would be wrong more often with each inspection.
 *
 * This is a confidence sequence by the method of mixtures (Robbins 1970; Howard, Ramdas, McAuliffe,
 * Sekhon 2021). A gambler bets at fair odds against "a fraction p of all runs fails". If that is
 * true, the probability that the wealth ever reaches 1/ERROR times the stake is at most ERROR
 * (Ville 1939), so every p at which it does is rejected. Most of the stake is on no run failing,
 * which keeps the bound without failures close to the fixed-sample 3/n. The rest is spread over all
 * rates, favouring small ones.
 */

/** The probability that the bound is ever wrong. */
export const ERROR = 0.05;

/** The fraction of the stake on "no run fails". The rest is spread as Beta(SMALL, 1). */
const ON_NONE = 0.9;
const SMALL = 0.1;

const STEPS = 100;

/**
 * The largest failure rate consistent with `failures` in `runs`. The runs must be independent, as
 * those of different seeds are.
 */
export function failureBound(failures: number, runs: number): number {
  if (runs === 0) return 1;
  const passes = runs - failures;
  const spread = Math.log(1 - ON_NONE) + logBeta(SMALL + failures, 1 + passes) - logBeta(SMALL, 1);
  const won = failures === 0 ? Math.log(ON_NONE + Math.exp(spread)) : spread;
  // A rate is rejected if its likelihood is below ERROR times that of the mixture.
  const isAllowed = (share: number): boolean =>
    (failures === 0 ? 0 : failures * Math.log(share)) +
      (passes === 0 ? 0 : passes * Math.log1p(-share)) >
    Math.log(ERROR) + won;
  let [low, high] = [failures / runs, 1];
  for (let step = 0; step < STEPS; step++) {
    const middle = (low + high) / 2;
    if (isAllowed(middle)) low = middle;
    else high = middle;
  }
  return high;
}

function logBeta(a: number, b: number): number {
  return logGamma(a) + logGamma(b) - logGamma(a + b);
}

/** Stirling's series, after shifting the argument to where the series is accurate. */
function logGamma(value: number): number {
  let x = value;
  let before = 0;
  for (; x < 10; x++) before -= Math.log(x);
  const square = x * x;
  const series = (1 / 12 - (1 / 360 - 1 / 1_260 / square) / square) / x;
  return before + (x - 0.5) * Math.log(x) - x + 0.5 * Math.log(2 * Math.PI) + series;
}
