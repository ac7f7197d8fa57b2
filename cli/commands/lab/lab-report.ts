/** Converts the results of lab runs to the report that reporters receive. */
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import { thisEngine } from '../../../project/files/recorded-run.ts';
import {
  REPORT_FORMAT,
  REPORT_VERSION,
  type CampaignReport,
  type ReportedFailure,
} from '../../../project/config/reporter.ts';
import { originOf, subjectUnderTest } from '../../../project/config/under-test.ts';
import { printable } from '../../../lib/errors.ts';
import { commandLine, ruleOptions } from '../../output/command-lines.ts';
import { replayCommand } from './failure.ts';
import type { CheckResult } from '../../../sim/check/invariants/catalogue.ts';

/** The results that single-seed runs and campaigns have in common. */
export interface LabResults extends Pick<
  CampaignReport,
  'title' | 'verdict' | 'exitCode' | 'hash' | 'furtherFailures' | 'problems' | 'elapsedMs'
> {
  readonly seeds: { readonly first: bigint; readonly last: bigint } | null;
  readonly counts: CampaignReport['counts'];
  /** How often each test has run. */
  readonly tests: readonly { readonly test: string; readonly runs: number }[];
  readonly catalogue: readonly CheckResult[];
  readonly failures: readonly LabFailureReport[];
}

export function toCampaignReport({ seeds, tests, failures, ...end }: LabResults): CampaignReport {
  return {
    format: REPORT_FORMAT,
    formatVersion: REPORT_VERSION,
    engine: thisEngine(),
    peer: originOf(subjectUnderTest()),
    scenario: 'lab',
    seeds: seeds === null ? null : { first: String(seeds.first), last: String(seeds.last) },
    checks: tests.map(({ test: name, runs }) => ({ name, kind: 'lab', times: runs })),
    unwatched: failures[0]?.run.unwatched ?? [],
    excused: null,
    gaps: [],
    ...end,
    failures: failures.map((failure) => toReportedFailure(failure)),
  };
}

function toReportedFailure({
  test,
  seed,
  run,
  artefact,
  without = [],
}: LabFailureReport): ReportedFailure {
  const { report, events, hash, violation } = run;
  const { name, catches, servers } = test;
  const file = commandLine(`lab ${name} --seeds ${seed}${ruleOptions({ without })}`);
  return {
    property: name,
    kind: 'lab',
    ...(violation && { brokenCheck: violation.property }),
    statement: violation?.statement ?? `catches ${catches}`,
    source: violation?.source ?? 'the 6.824 lab',
    message: printable(report.failure ?? ''),
    seed: String(seed),
    regression: null,
    servers,
    events,
    timeUs: Math.round(report.seconds * 1_000_000),
    hash,
    file: artefact,
    commands: { run: file, replay: replayCommand({ test: name, seed }, without) },
    shrunk: null,
  };
}
