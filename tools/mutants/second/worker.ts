/** A child process that tests peers as a user's property does, and reports each run to its parent. */
import * as fc from 'fast-check';
import { NothingProven, runs, type SimulatedRun } from '../../../api/property/index.ts';
import type { Peer } from '../../../contract/peer.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { tokenOf } from '../../../sim/random/seed-token.ts';

export interface Job {
  /** An ES module that exports the peer as `second`. */
  readonly code: string;
  readonly scenario: string;
  /** The seed of fast-check, which draws the seed of each run. */
  readonly seed: number;
  /** The number of runs to skip, and the number to do after them. */
  readonly skipped: number;
  readonly count: number;
}

export interface Failure {
  readonly check: string;
  readonly kind: string;
  /** The argument of `raft-sim replay`. It is empty if the run has no result. */
  readonly replay: string;
}

/** The outcome of one run. A failure ends the job. */
export type Report = 'passed' | 'stuck' | Failure;

function reportOf(run: SimulatedRun): Report {
  if (run.verdict === 'pass') return run.recovery === 'legitimately stuck' ? 'stuck' : 'passed';
  const replay = tokenOf(run.schedule);
  if (run.violation === null) return { check: 'limit', kind: run.limit!.code, replay };
  return { check: run.violation.property, kind: run.violation.code, replay };
}

/** Resolves once the report has left, so that it arrives even if the next run hangs. */
function send(report: Report): Promise<unknown> {
  return new Promise((sent) => process.send!(report, sent));
}

async function work({ code, scenario, seed, skipped, count }: Job): Promise<void> {
  const { second } = (await import(`data:text/javascript,${encodeURIComponent(code)}`)) as {
    second: Peer;
  };
  const untested = ['reads', 'membership changes', 'claims'] as const;
  const property = fc.asyncProperty(
    runs(second, { scenario, failures: null, untested }),
    async (run) => {
      const report = reportOf(run);
      await send(report);
      return typeof report === 'string';
    },
  );
  try {
    await fc.check(property, { seed, path: String(skipped), numRuns: count, endOnFailure: true });
  } catch (error) {
    // These errors fail a user's property too.
    if (error instanceof NothingProven)
      await send({ check: 'error', kind: 'NothingProven', replay: '' });
    else if (error instanceof RaftSimError)
      await send({ check: 'error', kind: error.code, replay: '' });
    else throw error;
  }
}

process.on('message', (job: Job) => void work(job));
