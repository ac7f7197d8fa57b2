/** `raft-sim fuzz`: replays the regressions, runs the seeds and reports the result. */
import {
  CORPUS_DIRECTORY,
  readRegressions,
  regressionsFor,
  watchedRegression,
  type Regression,
} from '../../../campaign/corpus/regressions.ts';
import { workersFor } from '../../../campaign/engine/chunk.ts';
import type { Progress } from '../../../campaign/engine/kind.ts';
import { formatSeeds } from '../../../campaign/engine/seed-set.ts';
import { MAX_SEED } from '../../../campaign/engine/seeds.ts';
import { corpusDigest, type CampaignRequest } from '../../../campaign/kinds/fuzz/definition.ts';
import { FuzzJournal, type ResumableCampaign } from '../../../campaign/kinds/fuzz/journal.ts';
import { runFuzz } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { runCount } from '../../../campaign/kinds/fuzz/runs.ts';
import { printable, type RaftSimError } from '../../../lib/errors.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { RuleChoice } from '../../../sim/schedule/config.ts';
import { usageError } from '../../options/parse.ts';
import { Reporters, type ReporterChoice } from '../../options/reporters.ts';
import { printSince, type Since } from '../../options/since.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { formatDuration, grouped, plural, describeRate } from '../../output/format.ts';
import type { Pages } from '../../output/page-code.ts';
import type { Terminal } from '../../output/terminal.ts';
import { withProgress, type Display } from '../../output/watch.ts';
import { conductFuzz, type FuzzCampaign } from './conclude.ts';

export interface FuzzOptions {
  readonly scenario: Scenario;
  readonly request: CampaignRequest;
  readonly jobs: number;
  readonly failures: string;
  /** Null if no report pages are wanted. */
  readonly report: Pages | null;
  /** The directory of regressions. Undefined means the default directory, if it exists. */
  readonly regressions: string | undefined;
  /** Undefined means the default reporters. */
  readonly reporters: readonly ReporterChoice[] | undefined;
  /** Whether to print the original runs of failures, and all tables. */
  readonly verbose: boolean;
  /** Whether to print shrunk counterexamples. */
  readonly shrink: boolean;
  /** Whether the journal is kept for `merge` when the campaign has finished. */
  readonly isResult: boolean;
  /** The campaign to resume, or null for a new one. */
  readonly resumed: ResumableCampaign | null;
  /** The history whose seeds this campaign continues, if any. */
  readonly since: Since | null;
}

/**
 * Runs the campaign and returns the exit code. Throws RaftSimError if a regression is malformed, or
 * if the corpus has changed since a resumed campaign started.
 */
export async function fuzz(terminal: Terminal, options: FuzzOptions): Promise<ExitCode> {
  const { scenario, request, resumed } = options;
  const { spec, timeMs, maxFailures, strict } = request;
  const from = resumed?.state;
  const corpus = loadCorpus(scenario, options.regressions, spec.rules);
  if (resumed !== null) requireCorpus(corpus, resumed.corpus, options.regressions);
  const jobs = workersFor(runCount(spec), options.jobs);
  const display: Display<Progress> = {
    share({ done }, elapsedMs) {
      const runs = (from?.totals.runs ?? 0) + done;
      const bySeeds = spec.lastSeed === MAX_SEED ? 0 : runs / Number(runCount(spec));
      const spentMs = (from?.elapsedMs ?? 0) + elapsedMs;
      return Math.max(bySeeds, timeMs === null ? 0 : spentMs / timeMs);
    },
    describe,
  };
  const reporters = new Reporters(terminal, options.reporters);
  return withProgress(terminal, display, async (watch) => {
    const { failures: failuresDirectory } = options;
    if (resumed !== null) printResumed(terminal, resumed);
    else if (options.since !== null) printSince(terminal, options.since);
    const journal = new FuzzJournal({
      directory: failuresDirectory,
      scenario,
      request,
      corpus: corpus.digest,
      resumed,
      isResult: options.isResult,
      nowMs: watch.nowMs,
      onError: (error) => printUnwritten(terminal, error),
    });
    // In a sharded campaign, `merge` replays the regressions and applies --strict.
    const isWhole = spec.shard === undefined;
    const campaign: FuzzCampaign = {
      scenario,
      spec,
      regressions: isWhole ? corpus.regressions : [],
      maxFailures,
      earlier: from?.found ?? [],
      failuresDirectory,
      work: plural(jobs, 'worker'),
      strict: strict && isWhole,
      verbose: options.verbose,
      shrink: options.shrink,
      pages: options.report,
      missing: null,
      continuesHistory: options.since !== null,
      async seeds(left, onFailure) {
        const outcome = await runFuzz(
          { spec, scenario, jobs, timeMs, maxFailures: left, failuresDirectory, from, journal },
          { ...watch, onFailure },
        );
        watch.pause();
        const kept = journal.conclude(outcome.endedBy);
        return { outcome, journal: kept, isUnwritten: journal.isUnwritten };
      },
    };
    return conductFuzz(campaign, reporters, watch);
  });
}

export function printResumed(
  terminal: Terminal,
  { request, state, ...rest }: ResumableCampaign,
): void {
  const { scenario, firstSeed } = request.spec;
  const seeds = formatSeeds(request.spec, { first: firstSeed, last: state.lastSeed! });
  const failures = plural(state.found.length, 'failure');
  terminal.err(
    `raft-sim: resuming ${printable(rest.journalName)}: scenario ${scenario}, seeds ${seeds} are done, with ${failures} found`,
  );
}

function printUnwritten(terminal: Terminal, error: RaftSimError): void {
  terminal.err(
    `raft-sim: the journal was not written (${error.code}), so this campaign cannot be resumed if it is interrupted: ${error.message}`,
  );
}

function describe(progress: Progress, elapsedMs: number): string {
  return [
    describeRate(progress, 'seeds', elapsedMs),
    `${formatDuration(progress.simulatedUs / 1_000)} simulated`,
    `${grouped(progress.faultsApplied)} faults applied`,
    `${grouped(progress.found)} failures`,
  ].join(', ');
}

/** The regressions that a campaign replays before its seeds. */
export interface Corpus {
  readonly regressions: readonly Regression[];
  readonly digest: string;
}

/**
 * Reads the regressions for `scenario` from `directory`, or else from the default directory if it
 * exists. Throws RaftSimError if a file is malformed.
 */
export function loadCorpus(
  scenario: Scenario,
  directory: string | undefined,
  rules: RuleChoice = {},
): Corpus {
  const all = readRegressions(directory ?? CORPUS_DIRECTORY, directory === undefined);
  const regressions = regressionsFor(scenario, all).map((each) => watchedRegression(each, rules));
  return { regressions, digest: corpusDigest(regressions) };
}

/**
 * Throws RaftSimError E_USAGE unless the corpus has the digest `before`. The outcome includes what
 * the corpus found, so it must not change during a campaign.
 */
export function requireCorpus({ digest }: Corpus, before: string, directory?: string): void {
  if (digest === before) return;
  const expected = 'the regressions that the campaign started with';
  const found = directory ?? CORPUS_DIRECTORY;
  throw usageError(`${found} does not hold ${expected}`, {
    source: '--regressions',
    found,
    expected,
  });
}
