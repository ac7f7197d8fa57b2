/** Repeats measurements in turn, so that a change in the machine's speed affects all alike. */

/** Calls each function once per round, and returns the results by function. */
export function alternate<T>(measures: readonly (() => T)[], rounds: number): T[][] {
  const results = measures.map((): T[] => []);
  for (let round = 0; round < rounds; round++) {
    measures.forEach((measure, i) => results[i]!.push(measure()));
  }
  return results;
}

/** The middle value, or the upper of the two. `values` must not be empty. */
export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1]!;
}

/** Formats the median and the range of the ratios of the same round, as in "1.50 (1.41..1.62)". */
export function ratios(numerators: readonly number[], denominators: readonly number[]): string {
  const all = numerators.map((value, round) => value / denominators[round]!);
  const [middle, min, max] = [median(all), Math.min(...all), Math.max(...all)];
  return `${middle.toFixed(2)} (${min.toFixed(2)}..${max.toFixed(2)})`;
}
