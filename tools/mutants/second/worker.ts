/** A child process that tests peers as a user's property does, and reports each run to its parent. */
import { copyFileSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { NothingProven, runs, type SimulatedRun } from '../../../api/property/index.ts';
import type { Peer } from '../../../contract/peer.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { tokenOf } from '../../../sim/random/seed-token.ts';

export interface Job {
  /** An ES module that exports the peer as `second`, or the class as `Raft`. */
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

/** A worker for classes gets a folder as its argument, in which it puts each class beside its adapter. */
async function peerOf(code: string): Promise<Peer> {
  const [parent] = process.argv.slice(2);
  if (parent === undefined) {
    const url = `data:text/javascript,${encodeURIComponent(code)}`;
    return ((await import(url)) as { second: Peer }).second;
  }
  const folder = mkdtempSync(join(parent, 'class-'));
  const entry = join(folder, 'adapter.ts');
  copyFileSync('tools/mutants/class/adapter.ts', entry);
  writeFileSync(join(folder, 'raft.ts'), code);
  const { hostRaft } = await import('../../../host/index.ts');
  return hostRaft({ name: 'class', entry, acknowledges: 'committed', showsLog: true });
}

async function work({ code, scenario, seed, skipped, count }: Job): Promise<void> {
  const untested = ['reads', 'membership changes', 'claims'] as const;
  try {
    const property = fc.property(
      runs(await peerOf(code), { scenario, failures: null, untested }),
      async (run) => {
        const report = reportOf(run);
        await send(report);
        return typeof report === 'string';
      },
    );
    // The predicate has sent any failure, so no reporter is needed.
    await fc.assert(property, {
      seed,
      path: String(skipped),
      numRuns: count,
      endOnFailure: true,
      noDefaultPlugins: true,
    });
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
