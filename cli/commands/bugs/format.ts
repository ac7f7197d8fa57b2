/** Formatting that the terminal report of `bugs` shares with the tables in the manual. */
import { BASELINE, type Cell, type StrategySummary } from '../../../campaign/kinds/bugs/summary.ts';
import type { TrialRequest, OracleSet } from '../../../campaign/kinds/bugs/trial.ts';
import type { Interval } from '../../../campaign/kinds/bugs/statistics.ts';
import { grouped, plural } from '../../output/format.ts';

export const ORACLE_NAMES: Readonly<Record<OracleSet, string>> = {
  all: 'all invariants',
  'end-to-end': 'end-to-end invariants',
};

/** `39 bugs, 10 trials each, up to 300,000 events per trial, 3..5 servers, series 1`. */
export function describeRequest(request: TrialRequest): string {
  const { bugs, repeat, cap, peersMin, peersMax, series } = request;
  const servers =
    peersMin === peersMax ? plural(peersMin, 'server') : `${peersMin}..${peersMax} servers`;
  return [
    plural(bugs.length, 'bug'),
    `${plural(repeat, 'trial')} each`,
    `up to ${grouped(cap)} events per trial`,
    servers,
    `series ${series}`,
  ].join(', ');
}

/**
 * Marks the cells with the lowest median or, if none has one, the lowest mean. Marks none if all
 * are equal.
 */
export function bestOf(cells: readonly (Cell | null)[]): readonly boolean[] {
  const found = cells.map((cell) => (cell === null || cell.found === 0 ? null : cell));
  const hasMedian = found.some((cell) => cell !== null && cell.medianEvents !== null);
  const values = found.map((cell) => {
    if (cell === null) return Infinity;
    return hasMedian ? (cell.medianEvents ?? Infinity) : cell.restrictedMean;
  });
  const least = Math.min(...values);
  const isChoice = values.some((each) => each !== least);
  return values.map((each) => isChoice && each === least);
}

/** `1,234 (10/10)`: the median events, and the successful trials out of all. */
export function formatCell(cell: Cell | null, cap: number): string {
  if (cell === null) return '-';
  const { medianEvents, found, hunts } = cell;
  const median = medianEvents === null ? `>${grouped(cap)}` : grouped(medianEvents);
  return `${median} (${found}/${hunts})`;
}

/** In whole numbers; `-` for none. */
export function rounded(value: number | null): string {
  return value === null ? '-' : grouped(Math.round(value));
}

/** The ratio to the baseline, which is 1 for the baseline itself. */
export function formatRatio({ strategy, ratio }: StrategySummary): string {
  if (strategy === BASELINE) return '1';
  return ratio === null ? '-' : ratio.mean.toFixed(2);
}

export function formatInterval({ low, high }: Interval): string {
  return `${low.toFixed(2)}..${high.toFixed(2)}`;
}
