/** The counts from which a campaign tells whether the peer has made progress. */
import type { TallyReport } from '../../../sim/coverage/tally.ts';

export interface ProgressCounts {
  readonly runs: number;
  readonly elections: number;
  /** Commands that were proposed to a leader. */
  readonly proposals: number;
  readonly committed: number;
  /** Runs that had to recover. */
  readonly recoveries: number;
}

export const NO_PROGRESS_COUNTS: ProgressCounts = {
  runs: 0,
  elections: 0,
  proposals: 0,
  committed: 0,
  recoveries: 0,
};

/** The progress in all runs of `totals`. */
export function progressCountsOf(
  totals: Readonly<Record<'runs' | 'committed' | 'judged' | 'legitimatelyStuck', number>> & {
    readonly tally: TallyReport;
  },
): ProgressCounts {
  const { runs, committed, judged, legitimatelyStuck, tally } = totals;
  const elections = tally.situations['leader-elected'];
  const proposals = tally.cells['leader propose'] ?? 0;
  return { runs, elections, proposals, committed, recoveries: judged - legitimatelyStuck };
}

/** Adds `b` to `a`, or subtracts it if `sign` is -1. */
export function addProgressCounts(a: ProgressCounts, b: ProgressCounts, sign = 1): ProgressCounts {
  if (b === NO_PROGRESS_COUNTS) return a;
  return {
    runs: a.runs + sign * b.runs,
    elections: a.elections + sign * b.elections,
    proposals: a.proposals + sign * b.proposals,
    committed: a.committed + sign * b.committed,
    recoveries: a.recoveries + sign * b.recoveries,
  };
}
