/** Reports a finished or merged fuzz campaign: on the console, as pages, and to reporters. */
import type { RegressionOutcome } from '../../../campaign/corpus/round.ts';
import { findGaps, checksOf, rulesOf, type Gaps } from '../../../campaign/coverage/gaps.ts';
import { catchUserError } from '../../../campaign/engine/errors.ts';
import { confirmFailure, type FailureReport } from '../../../campaign/failures/failure.ts';
import type { ShrinkHost } from '../../../campaign/failures/rerun.ts';
import { reproduceFailure } from '../../../campaign/kinds/fuzz/definition.ts';
import {
  EMPTY_STATE,
  type FuzzOutcome,
  type FailureNote,
} from '../../../campaign/kinds/fuzz/fuzz.ts';
import { seedsOf, type FuzzSpec } from '../../../campaign/kinds/fuzz/runs.ts';
import { printable } from '../../../lib/errors.ts';
import {
  describeExcused,
  describeKnown,
  REPORT_FORMAT,
  REPORT_VERSION,
  type ShrunkFailure,
  type CampaignReport,
  type ReportedFailure,
} from '../../../project/config/reporter.ts';
import { originOf } from '../../../project/config/under-test.ts';
import { commitUnderTest } from '../../../project/files/commit.ts';
import { thisEngine } from '../../../project/files/recorded-run.ts';
import { summariseChecks } from '../../../record/format/checks.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { Reporters } from '../../options/reporters.ts';
import { missingProblems, describeProblems, campaignVerdict } from '../../output/campaign.ts';
import { commandLine, seedTarget } from '../../output/command-lines.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { formatDuration, grouped, isTimed, shellQuote } from '../../output/format.ts';
import type { Pages } from '../../output/page-code.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { printCounterexamples } from './failure.ts';
import { writeFuzzReport, type IndexHead } from './pages.ts';
import { Shrinker } from './shrinker.ts';
import {
  printEndedByRegressions,
  describeCoverage,
  fuzzExitCode,
  fuzzVerdict,
  headline,
  printSummary,
  findExcused,
  findKnown,
  countRuns,
  describeGaps,
} from './summary.ts';

export interface FuzzConclusion {
  readonly scenario: Scenario;
  readonly spec: FuzzSpec;
  /** Null if failing regressions ended the campaign before its first seed. */
  readonly outcome: FuzzOutcome | null;
  readonly regressions: RegressionOutcome;
  /** The failures that this process has announced. */
  readonly reports: readonly FailureReport[];
  /** Failures found before the campaign was resumed. Their files are in `directory`. */
  readonly earlier: readonly FailureNote[];
  readonly directory: string;
  readonly work: string;
  readonly strict: boolean;
  readonly verbose: boolean;
  /** False: print no shrunk counterexamples. */
  readonly shrink?: boolean;
  readonly journal: string | null;
  /** Null if no report pages are wanted. */
  readonly pages: Pages | null;
  /** Names the shards that have no result. Null if none is missing. */
  readonly missing: string | null;
  /** Whether running the same command again continues after these seeds (`--since`). */
  readonly continuesHistory?: boolean;
}

/** Failures that are shrunk for reporters. Each takes a few seconds. */
const MAX_SHRUNK_FOR_REPORTERS = 5;

/** Prints and writes all reports. Returns the exit code. */
export async function concludeFuzz(
  end: FuzzConclusion,
  reporters: Reporters,
  host: ShrinkHost,
): Promise<ExitCode> {
  const { scenario, spec, directory, regressions, reports, earlier, pages, missing } = end;
  const outcome = end.outcome ?? emptyOutcome(end);
  const gaps = findGaps(scenario, outcome.totals, regressions.totals);
  const terminal = wrapping(reporters.console);
  const shrinker = new Shrinker(scenario, host);
  if (reporters.hasConsole && reports.length > 0) {
    const options = { shrinker, shrink: end.shrink !== false, verbose: end.verbose };
    await printCounterexamples(terminal, reports, options);
  }
  const exitCode = print(end, terminal, gaps);
  if (pages === null && reporters.areNone) return exitCode;
  const resumed = earlier.map((note) => reproduceFailure(scenario, spec, note, directory));
  for (const report of resumed) await catchUserError(confirmFailure(scenario, report));
  const failures = [...resumed, ...reports];
  if (pages !== null) {
    const head = buildIndexHead(end, outcome, exitCode);
    await writeFuzzReport(terminal, { pages, reports: failures, head }, shrinker);
  }
  if (reporters.areNone) return exitCode;
  const wantsShrunk = reporters.wantStories && end.shrink !== false;
  const shrunk = new Map<string, ShrunkFailure>();
  for (const failure of wantsShrunk ? failures.slice(0, MAX_SHRUNK_FOR_REPORTERS) : []) {
    const small = await shrinker.shrinkForReporters(failure);
    if (small !== null) shrunk.set(failure.result.hash, small);
  }
  const problems = missingProblems(missing);
  const input = { scenario, outcome, regressions, gaps, exitCode, failures, shrunk, problems };
  return reporters.conclude(fuzzReport(input), exitCode);
}

function print(end: FuzzConclusion, terminal: Terminal, gaps: Gaps): ExitCode {
  const { scenario, outcome, regressions, strict, missing } = end;
  if (outcome === null) return printEndedByRegressions(terminal, regressions, scenario, end.spec);
  printSummary(terminal, outcome, { ...end, gaps });
  const code = fuzzExitCode(outcome, regressions.totals, gaps, strict);
  return code === ExitCode.Pass && missing !== null ? ExitCode.Untested : code;
}

function buildIndexHead(end: FuzzConclusion, outcome: FuzzOutcome, exitCode: ExitCode): IndexHead {
  const { scenario, regressions, work, missing } = end;
  const { totals, hash, elapsedMs } = outcome;
  const { events, simulatedUs } = totals;
  const time = isTimed(events, simulatedUs)
    ? ` in ${formatDuration(simulatedUs / 1_000)} of cluster time`
    : '';
  const excused = findExcused(outcome, scenario);
  const facts: [string, string | undefined][] = [
    ['Peer', scenario.peer.name],
    ['Commit', commitUnderTest()],
    ['Date', new Date().toISOString().slice(0, 16).replace('T', ' ') + ' UTC'],
    ['Events', grouped(events) + time],
    ['Reached', describeCoverage(totals, scenario)],
    ['Checks', summariseChecks(checksOf(scenario, totals))],
    ['Excused', excused == null ? undefined : describeExcused(excused)],
    ...findKnown(outcome).map((known): [string, string] => ['Known', describeKnown(known)]),
    ['Hash', hash],
    ['Took', `${formatDuration(elapsedMs)} with ${work}`],
    ['Missing', missing ?? undefined],
  ];
  return {
    title: headline(outcome, scenario),
    hasPassed: exitCode === ExitCode.Pass,
    verdict: fuzzVerdict(outcome, regressions.totals, exitCode === ExitCode.Untested)[1],
    facts: facts.flatMap(([name, text]) => (text === undefined ? [] : [[name, text] as const])),
  };
}

function emptyOutcome({ spec, regressions }: FuzzConclusion): FuzzOutcome {
  const { lastSeed, totals, digest, found, furtherFailures, limits, elapsedMs } = EMPTY_STATE;
  return {
    spec,
    lastSeed,
    totals,
    hash: digest.slice(0, 16),
    found,
    failures: [],
    furtherFailures,
    limits,
    divergences: [],
    error: regressions.error,
    endedBy: 'failures',
    elapsedMs,
  };
}

/** The input of the report that reporters get. */
interface FuzzReportInput {
  readonly scenario: Scenario;
  readonly outcome: FuzzOutcome;
  readonly regressions: RegressionOutcome;
  readonly gaps: Gaps;
  readonly exitCode: ExitCode;
  /** Failures of the corpus and of the seeds, in order. */
  readonly failures: readonly FailureReport[];
  /** The failures that were shrunk, by the hash of the original run. */
  readonly shrunk: ReadonlyMap<string, ShrunkFailure>;
  /** Further problems, as sentences. */
  readonly problems: readonly string[];
}

function fuzzReport(end: FuzzReportInput): CampaignReport {
  const { scenario, outcome, regressions, gaps, exitCode, failures, shrunk } = end;
  const { spec, lastSeed, totals, hash, furtherFailures, elapsedMs } = outcome;
  const { tally: _, lacks: _lacks, excusedSeed: _seed, evaluations, ...counts } = totals;
  const { invariants, unwatched } = rulesOf(scenario);
  const failed = countRuns(outcome, regressions.totals).failed;
  const verdict = campaignVerdict({ runs: totals.runs, failed, limited: totals.limits }, outcome);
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
    excused: findExcused(outcome, scenario) ?? null,
    known: findKnown(outcome),
    failures: failures.map((failure) =>
      toReportedFailure(failure, shrunk.get(failure.result.hash) ?? null),
    ),
    furtherFailures,
    problems: [...describeProblems(outcome), ...end.problems],
    gaps: describeGaps(gaps, scenario),
    elapsedMs,
  };
}

function toReportedFailure(failure: FailureReport, shrunk: ShrunkFailure | null): ReportedFailure {
  const { violation, seed, regression, peers, result, artefact, scenario, schedule } = failure;
  const { property, kind, message } = violation;
  const { statement, source } = violation;
  // Prefer the seed: the reader of a CI report has the code, but not the file.
  const isGenerated = regression === undefined || artefact === null;
  const target = isGenerated ? seedTarget(seed, scenario, schedule.config) : shellQuote(artefact);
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
