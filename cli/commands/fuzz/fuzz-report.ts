/** What a fuzz campaign came to, for reporters. */
import { rulesOf, checksOf, type Gaps } from '../../../campaign/coverage/gaps.ts';
import type { RegressionOutcome } from '../../../campaign/corpus/round.ts';
import type { FailureReport } from '../../../campaign/failures/failure.ts';
import { thisEngine } from '../../../project/files/version.ts';
import type { FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { seedsOf } from '../../../campaign/kinds/fuzz/runs.ts';
import {
  REPORT_FORMAT,
  REPORT_VERSION,
  type CampaignReport,
  type ReportedFailure,
  type ShrunkFailure,
} from '../../../project/config/reporter.ts';
import { originOf } from '../../../project/config/under-test.ts';
import { printable } from '../../../lib/errors.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { gapWords } from './report-gaps.ts';
import { headline } from './report.ts';
import { problemWords, verdictOf } from '../../report/campaign.ts';
import { commandLine, seedTarget } from '../../terminal/commands.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { shellQuote } from '../../terminal/format.ts';
import { excusedIn } from './excused.ts';

export interface FuzzEnd {
  readonly scenario: Scenario;
  readonly outcome: FuzzOutcome;
  readonly regressions: RegressionOutcome;
  readonly gaps: Gaps;
  readonly exitCode: ExitCode;
  /** Failures of the corpus and of the seeds, in order. */
  readonly failures: readonly FailureReport[];
  /** Of some of them, by their hashes. */
  readonly shrunk: ReadonlyMap<string, ShrunkFailure>;
  /** Further problems, in words. */
  readonly problems: readonly string[];
}

export function fuzzReport(end: FuzzEnd): CampaignReport {
  const { scenario, outcome, regressions, gaps, exitCode, failures, shrunk } = end;
  const { spec, lastSeed, totals, hash, furtherFailures, elapsedMs } = outcome;
  const { tally: _, lacks: _lacks, excusedSeed: _seed, evaluations, ...counts } = totals;
  const { invariants, unwatched } = rulesOf(scenario);
  const failed = totals.violations + regressions.totals.violations;
  const verdict = verdictOf({ runs: totals.runs, failed, limited: totals.limits }, outcome);
  return {
    format: REPORT_FORMAT,
    formatVersion: REPORT_VERSION,
    engine: thisEngine(),
    peer: originOf(scenario.peer),
    scenario: scenario.name,
    title: headline(outcome, scenario),
    seeds:
      lastSeed === null ? null : { first: String(seedsOf(spec).first), last: String(lastSeed) },
    verdict: exitCode === ExitCode.Untested ? 'untested' : verdict,
    exitCode,
    hash,
    counts: { ...counts, regressions: regressions.totals.replayed },
    checks: invariants.map(({ name, kind }) => ({ name, kind, times: evaluations[name] ?? 0 })),
    unwatched,
    catalogue: checksOf(scenario, totals),
    excused: excusedIn(outcome, scenario) ?? null,
    failures: failures.map((failure) => reported(failure, shrunk.get(failure.result.hash) ?? null)),
    furtherFailures,
    problems: [...problemWords(outcome), ...end.problems],
    gaps: gapWords(gaps, scenario),
    elapsedMs,
  };
}

function reported(failure: FailureReport, shrunk: ShrunkFailure | null): ReportedFailure {
  const { violation, seed, regression, peers, result, artefact, scenario, schedule } = failure;
  const { property, kind, message } = violation;
  const { statement, source } = violation;
  // Who reads it elsewhere has the code, but not the file.
  const isDrawn = regression === undefined || artefact === null;
  const target = isDrawn ? seedTarget(seed, scenario, schedule.config) : shellQuote(artefact);
  return {
    property,
    kind,
    statement,
    source,
    message: printable(message),
    seed: String(seed),
    regression: regression ?? null,
    servers: peers,
    events: result.events,
    timeUs: result.simulatedUs,
    hash: result.hash,
    file: artefact,
    commands: {
      replay: commandLine(`replay ${target}`),
      shrink: commandLine(`shrink ${target}`),
      step: commandLine(`step ${target} --at-cause`),
      explore: commandLine(`explore ${target}`),
    },
    shrunk,
  };
}
