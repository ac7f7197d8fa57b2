/** The verdict and the report of lab runs, with one seed or many. */
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import type { LabOutcome } from '../../../campaign/kinds/lab/lab.ts';
import { labRunAt, labRunCount, labRunRange } from '../../../campaign/kinds/lab/runs.ts';
import { decide, type Verdict } from '../../../campaign/verdict.ts';
import { printable } from '../../../lib/errors.ts';
import type { CampaignReport, ReportedFailure } from '../../../project/config/reporter.ts';
import type { CheckResult } from '../../../sim/check/invariants/catalogue.ts';
import {
  commonFields,
  engineEvidence,
  subjectRows,
  type Circumstances,
} from '../../output/campaign.ts';
import { plural } from '../../output/format.ts';
import { suspectOf } from '../../output/violation.ts';
import { replayCommand, runCommand } from './failure.ts';
import { subjectUnderTest } from '../../../project/lab/subject.ts';

/** The checks are not evidence here, because each test has assertions of its own. */
export function decideLab(outcome: LabOutcome, end: Omit<Circumstances, 'work'>): Verdict {
  const { runs, failed, limited, spec } = outcome;
  const isEmptyShard = spec.shard !== undefined && labRunCount(spec) === 0n;
  return decide(
    { ...engineEvidence(outcome, end), runs, failed, limited, isEmptyShard },
    { input: 'seed', failed: ['FAILED', plural(failed, 'run')], passed: 'every run passed' },
  );
}

/** Empty if some runs are from a version that did not count checks. */
export function labChecks({ spec, sums }: LabOutcome): readonly CheckResult[] {
  if (sums.isUncounted === true) return [];
  return subjectUnderTest().without(spec.without).checkResults(sums);
}

export function labReport(
  outcome: LabOutcome,
  verdict: Verdict,
  title: string,
  end: Omit<Circumstances, 'work'>,
): CampaignReport {
  const { spec, tests, runs, failed, limited, repeats, events, hash, failures } = outcome;
  const subject = subjectUnderTest();
  const catalogue = labChecks(outcome);
  const seedOfRun = (index: number): string =>
    String(labRunAt(spec, labRunRange(spec).first + BigInt(index)).seed);
  return {
    ...commonFields(subject, verdict, outcome, subjectRows(subject, catalogue), end),
    scenario: 'lab',
    title,
    seeds:
      runs > 0 && end.missing === null ? { first: seedOfRun(0), last: seedOfRun(runs - 1) } : null,
    hash,
    counts: { runs, violations: failed, limits: limited, repeats, events },
    checks: tests.map(({ test: name, runs: times, failedSeeds = [] }) => {
      return { name, kind: 'lab', times, failedSeeds: failedSeeds.map(String) };
    }),
    unwatched: failures[0]?.run.unwatched ?? [],
    catalogue,
    excused: null,
    failures: failures.map((failure) => toReportedFailure(failure)),
    gaps: [],
  };
}

function toReportedFailure(failure: LabFailureReport): ReportedFailure {
  const { test, seed, run, artefact, without } = failure;
  const { report, events, hash, violation } = run;
  const id = { test: test.name, seed };
  const suspect = suspectOf(failure.diagnosis?.conflict ?? null);
  return {
    ...(suspect && { suspect }),
    property: test.name,
    kind: 'lab',
    ...(violation && { brokenCheck: violation.property }),
    statement: violation?.statement ?? `catches ${test.catches}`,
    source: violation?.source ?? 'the 6.824 lab',
    message: printable(report.failure ?? ''),
    seed: String(seed),
    regression: null,
    servers: test.servers,
    events,
    timeUs: Math.round(report.seconds * 1_000_000),
    hash,
    file: artefact,
    commands: { run: runCommand(id, without), replay: replayCommand(failure) },
    shrunk: null,
  };
}
