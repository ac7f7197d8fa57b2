/** `raft-sim lab` with a range of seeds: a campaign over worker threads, and a table of what it came to. */
import { workersFor } from '../../../campaign/engine/chunk.ts';
import type { Progress } from '../../../campaign/engine/kind.ts';
import { labPart, labPartState } from '../../../campaign/journal/lab-part.ts';
import { isOver, writeResult } from '../../../campaign/journal/result.ts';
import { runLabCampaign, type LabOutcome } from '../../../campaign/kinds/lab/lab.ts';
import {
  labPartOf,
  labRunAt,
  labRunCount,
  type LabSpec,
} from '../../../campaign/kinds/lab/runs.ts';
import type { LabSubject } from '../../../project/config/lab-subject.ts';
import { problemWords, verdictOf } from '../../report/campaign.ts';
import { missingProblems } from '../../report/missing.ts';
import type { Reporters } from '../../reporters/reporters.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { formatDuration, grouped, plural, rateWords } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { underWatch, type Display } from '../../terminal/watch.ts';
import { labReport, type LabEnd } from './lab-report.ts';
import { headline, printLabFailure, printLabSummary, labChecksOf } from './report.ts';

export interface LabManyOptions {
  readonly subject: LabSubject;
  readonly spec: LabSpec;
  readonly jobs: number;
  readonly maxFailures: number;
  /** Where files of failures go; null: nowhere. */
  readonly failures: string | null;
  /** Where the result is kept; null: nowhere. */
  readonly results: string | null;
}

/** Returns the exit code. */
export async function labMany(
  terminal: Terminal,
  options: LabManyOptions,
  reporters: Reporters,
): Promise<ExitCode> {
  const { spec, subject, maxFailures, failures, results } = options;
  const count = labRunCount(spec);
  const jobs = workersFor(count, options.jobs);
  const display: Display<Progress> = { share: ({ done }) => done / Number(count), describe };
  return underWatch(terminal, display, async (watch) => {
    const outcome = await runLabCampaign(
      { spec, subject, jobs, maxFailures, failuresDirectory: failures },
      {
        ...watch,
        onFailure(report): void {
          watch.pause();
          printLabFailure(reporters.console, report);
        },
      },
    );
    watch.pause();
    if (results !== null && isOver(outcome)) {
      const request = { ...spec, maxFailures };
      const state = labPartState(outcome);
      writeResult(results, labPart, { peer: subject, request, state });
    }
    return concludeLab(outcome, reporters, plural(jobs, 'worker'), null);
  });
}

/** Prints and tells what runs came to, wherever they were done. `missing`: parts without a result, in words. */
export async function concludeLab(
  outcome: LabOutcome,
  reporters: Reporters,
  work: string,
  missing: string | null,
): Promise<ExitCode> {
  const exitCode = printLabSummary(reporters.console, outcome, { work, missing });
  return reporters.conclude(labReport(endOf(outcome, exitCode, missing)), exitCode);
}

/** The seeds of the first and the last run; null if there was none, or if some are missing between them. */
function seedsOf({ spec, runs }: LabOutcome, missing: string | null): LabEnd['seeds'] {
  if (runs === 0 || missing !== null) return null;
  const { first } = labPartOf(spec);
  const last = labRunAt(spec, first + BigInt(runs) - 1n);
  return { first: labRunAt(spec, first).seed, last: last.seed };
}

function endOf(outcome: LabOutcome, exitCode: ExitCode, missing: string | null): LabEnd {
  const { tests, runs, failed, limited, repeats, events, hash, failures } = outcome;
  return {
    title: headline(outcome),
    seeds: seedsOf(outcome, missing),
    verdict: exitCode === ExitCode.Untested ? 'untested' : verdictOf(outcome, outcome),
    exitCode,
    hash,
    counts: { runs, violations: failed, limits: limited, repeats, events },
    tests,
    catalogue: labChecksOf(outcome),
    failures,
    furtherFailures: outcome.furtherFailures,
    problems: [...problemWords(outcome), ...missingProblems(missing)],
    elapsedMs: outcome.elapsedMs,
  };
}

function describe(progress: Progress, elapsedMs: number): string {
  return [
    rateWords(progress, 'runs', elapsedMs),
    `${formatDuration(progress.simulatedUs / 1_000)} simulated`,
    `${grouped(progress.found)} failures`,
  ].join(', ');
}
