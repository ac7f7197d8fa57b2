/** The worker side of `crash-points`: tries a batch of crash points. */
import { subjectNamed } from '../../../project/config/under-test.ts';
import { identityOf } from '../../../record/cause/identity.ts';
import type { CrashPoint } from '../../../search/crash-points/find.ts';
import { CrashTrials, type CrashFinding } from '../../../search/crash-points/trials.ts';
import {
  addCheckCounts,
  NO_CHECK_COUNTS,
  type CheckCounts,
} from '../../../sim/check/invariants/catalogue.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { identityDigest } from '../../engine/failure-log.ts';
import type { JobKind, LimitNote } from '../../engine/kind.ts';
import { beginRun } from '../../watchdog/status.ts';

/** A finding with the digest of its identity. */
export type DistinctFinding = CrashFinding & { readonly identity?: string | undefined };

export interface CrashTotals {
  /** How many points were tried. */
  readonly tried: number;
  readonly runs: number;
  readonly events: number;
  /** Runs that were cut short by a limit. */
  readonly limited: number;
  /** Explains the first violation that was withheld, if one was. */
  readonly withheld?: string | undefined;
  /** Absent if some runs are from a version that did not count checks. */
  readonly checks?: CheckCounts | undefined;
}

export const NO_CRASHES = { tried: 0, runs: 0, events: 0, limited: 0, checks: NO_CHECK_COUNTS };

export function addCrashTotals(a: CrashTotals, b: CrashTotals): CrashTotals {
  return {
    tried: a.tried + b.tried,
    runs: a.runs + b.runs,
    events: a.events + b.events,
    limited: a.limited + b.limited,
    withheld: a.withheld ?? b.withheld,
    checks: a.checks && b.checks && addCheckCounts(a.checks, b.checks),
  };
}

/** Plain data, sent back by the worker. */
export interface CrashResult extends CrashTotals {
  /** The first failure of each identity, in the order of the points. */
  readonly findings: readonly DistinctFinding[];
  /** The number of duplicates. */
  readonly further: number;
  /** Why the job was cut short, if a point hung. The points from it on count as limits. */
  readonly lost?: readonly LimitNote[];
}

/** The specification is the run as applicable decisions. A job is points sorted by position. */
export const crashPointJobs: JobKind<Schedule, readonly CrashPoint[], CrashResult> = {
  name: 'crash-points',
  sourceOf: (points) => `crash points from decision ${points[0]!.position} on`,
  run(base, points) {
    const { peer } = subjectNamed(base.scenario);
    const trials = new CrashTrials(peer, base);
    const firsts = new Map<string, DistinctFinding>();
    let totals: CrashTotals = NO_CRASHES;
    let found = 0;
    for (const [index, point] of points.entries()) {
      beginRun(index);
      const { limits, findings, ...more } = trials.try(point);
      totals = addCrashTotals(totals, { ...more, tried: 1, limited: limits });
      found += findings.length;
      for (const finding of findings) {
        const { schedule, violation } = finding;
        const run = { violation, events: schedule.decisions!.length };
        const identity = identityDigest(identityOf(peer, schedule, run));
        if (!firsts.has(identity)) firsts.set(identity, { ...finding, identity });
      }
    }
    const findings = [...firsts.values()];
    const further = found - findings.length;
    return { ...totals, checks: trials.checkCounts(), findings, further };
  },
  // The findings before a point that hangs must survive it.
  recovery: {
    idAt: () => ({ seed: 0n }),
    omit: (points, index) => points.slice(0, index),
    merge: ({ length }, result, lost) => {
      return { ...result, tried: length, limited: result.limited + length - result.tried, lost };
    },
  },
};
