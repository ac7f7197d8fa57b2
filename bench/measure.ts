/**
 * Times benchmark cases. They are interleaved over several rounds, so that other load on the
 * machine affects them equally.
 */

export interface Case {
  readonly name: string;
  /** Does the work once. Returns the number of events and a checksum of the work. */
  readonly run: () => { readonly events: number; readonly checksum: string };
}

export interface Measurement {
  readonly name: string;
  /** The median over the rounds. `min` and `max` are in the same unit. */
  readonly nsPerEvent: number;
  readonly min: number;
  readonly max: number;
  readonly events: number;
  readonly checksum: string;
}

/** Measures `rounds` rounds after one warm-up round. Throws Error if a checksum changes. */
export function measure(cases: readonly Case[], rounds: number): Measurement[] {
  const times = cases.map((): number[] => []);
  const first = cases.map(({ run }) => run());
  for (let round = 0; round < rounds; round++) {
    cases.forEach(({ name, run }, i) => {
      const start = performance.now();
      const { events, checksum } = run();
      times[i]!.push(((performance.now() - start) * 1e6) / events);
      if (checksum !== first[i]!.checksum)
        throw new Error(`${name}: ${checksum} after ${first[i]!.checksum}`);
    });
  }
  return cases.map(({ name }, i) => {
    const sorted = times[i]!.slice().sort((a, b) => a - b);
    return {
      name,
      nsPerEvent: sorted[Math.floor(sorted.length / 2)]!,
      min: sorted[0]!,
      max: sorted[sorted.length - 1]!,
      ...first[i]!,
    };
  });
}

/** Formats one row of a Markdown table, with the speed of `measurement` relative to `base`. */
export function row(measurement: Measurement, base: Measurement, target: string): string {
  // Use the fastest rounds: changes in the machine's speed distort medians, but rarely minima.
  const ratio = base.min / measurement.min;
  const rate = Math.round(1e9 / measurement.min).toLocaleString('en');
  const span = `${measurement.min.toFixed(0)}..${measurement.max.toFixed(0)}`;
  return `| ${measurement.name} | ${measurement.nsPerEvent.toFixed(0)} (${span}) | ${rate} | ${ratio.toFixed(2)} | ${target} | ${measurement.events} | ${measurement.checksum} |`;
}

export const HEADER =
  '| measure | ns/event, median (min..max) | events/s, best | ratio to R0, best | target | events | hash |\n| --- | --- | --- | --- | --- | --- | --- |';
