/** `raft-sim merge`: the report of a campaign whose parts were done elsewhere, as one machine would have printed it. */
import type { Command } from 'commander';
import { replayRegressions } from '../../../campaign/corpus/round.ts';
import type { FailureReport } from '../../../campaign/failures/failure.ts';
import type { PartName, PartKind } from '../../../campaign/journal/campaign-kind.ts';
import {
  findResults,
  kindOfResult,
  mergeResults,
  type CheckFirst,
  type Merged,
} from '../../../campaign/journal/merge.ts';
import { huntsOutcome, huntsPart } from '../../../campaign/kinds/bugs/definition.ts';
import {
  crashPlacesOf,
  type CrashFailure,
} from '../../../campaign/kinds/crash-points/crash-points.ts';
import {
  crashedRun,
  crashFailureAt,
  crashPart,
} from '../../../campaign/kinds/crash-points/definition.ts';
import {
  checkFuzz,
  fuzzPart,
  coveragePart,
  type CampaignRequest,
} from '../../../campaign/kinds/fuzz/definition.ts';
import {
  failureOf,
  noteOf,
  type FuzzOutcome,
  type FuzzState,
} from '../../../campaign/kinds/fuzz/fuzz.ts';
import { isStoredCampaign } from '../../../campaign/kinds/fuzz/legacy.ts';
import { registeredScenario } from '../../../campaign/kinds/fuzz/runs.ts';
import { labFailureAt, labPart, requireSubject } from '../../../campaign/kinds/lab/definition.ts';
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import { labTotalsOf } from '../../../campaign/kinds/lab/lab.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { watchedBy } from '../../../scenarios/recipes/watched.ts';
import { filled } from '../../options/filled.ts';
import { outputDirectory, outputFile } from '../../options/output.ts';
import { usage } from '../../options/parse.ts';
import { missingWords } from '../../report/missing.ts';
import { pagesOf } from '../../report/page-code.ts';
import { reporterOption, Reporters, type ReporterChoice } from '../../reporters/reporters.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import { grouped, invocation, plural } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { underWatch, type Display, type Watch } from '../../terminal/watch.ts';
import { checkPage } from '../bugs/page.ts';
import { concludeHunts } from '../bugs/report.ts';
import { checkFiles, reportCoverage } from '../coverage/report.ts';
import { unwatchedIn } from '../crash-points/crash-points.ts';
import { concludeCrashSearch, printCrashFailure } from '../crash-points/report.ts';
import { conclude, type FuzzConclusion } from '../fuzz/conclude.ts';
import { corpusFor, requireCorpus } from '../fuzz/corpus.ts';
import { printFailure } from '../fuzz/report-failure.ts';
import { reportStored } from '../fuzz/stored.ts';
import { concludeLab } from '../lab/many.ts';
import { printLabFailure } from '../lab/report.ts';

const HELP = filled(`
Machines that share a campaign do one part each, with the same command but for --shard. merge sees which command has left the
--results, and adds them up: report, hash and exit code are those of one machine that has done all of it, as are the first seeds
of all failures. Only times and speeds differ. Regressions are replayed here, and --strict is judged here, on the whole.

If a part is missing, or was killed, the report names it, and the exit code is 6 unless something has failed. The same command
does it again; of 'fuzz' and 'coverage' it goes on where the part was killed.

Examples
  ${invocation()} fuzz --seeds 1..1000000 --shard 3/16   on the third of sixteen machines; writes results/
  ${invocation()} lab --seeds 1..1000 --shard auto       where the variables of Slurm or of a CI service say which part
  ${invocation()} merge results`);

/** For each kind of campaign who merges it, and the options that it takes. */
const MERGERS: Readonly<Record<PartName, readonly [Merger, ...(keyof MergeFlags)[]]>> = {
  fuzz: [mergeFuzz, 'report', 'regressions', 'strict', 'verbose', 'reporter'],
  coverage: [mergeCoverage, 'strict', 'html', 'json'],
  lab: [mergeLab, 'reporter'],
  bugs: [mergeBugs, 'json', 'update'],
  'crash-points': [mergeCrashPoints],
};

/** Work that is done sooner needs no display. */
const QUIET_MS = 2_000;

/** Adds the command to `program`. */
export function addMergeCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('merge')
    .description('add up the results of a campaign whose parts ran elsewhere')
    .argument('<results...>', 'directories or files that --results has written')
    .option(
      '--report <directory>',
      'fuzz: directory for pages of failures, to open in a browser',
      outputDirectory('--report'),
    )
    .option('--no-code', "fuzz: leave the peer's code out of these pages")
    .option('--regressions <directory>', 'fuzz: directory of schedules to replay first')
    .option('--strict', 'fuzz, coverage: fail if something that should have been tested was not')
    .option(
      '--verbose',
      'fuzz: also print how often each fault, situation and invariant had its turn',
    )
    .option('--html <file>', 'coverage: also write the tables to this file', outputFile('--html'))
    .option(
      '--json <file>',
      'coverage, bugs: also write all of it to this file',
      outputFile('--json'),
    )
    .option('--update', 'bugs: write the tables into docs/bug-finding.md')
    .addOption(reporterOption())
    .addHelpText('after', HELP)
    .action(async (results: readonly string[], flags: MergeFlags, command: Command) => {
      const files = findResults(results);
      const kind = kindOfResult(files[0]!);
      const [merge, ...taken] = MERGERS[kind];
      for (const { long, name } of givenIn(command)) {
        if (!taken.includes(name)) throw usage(long, `results of ${kind}`, whoTakes(name));
      }
      const display: Display<MergeProgress> = {
        share: ({ done, all }) => done / all,
        describe: ({ done, all, of }) => `${grouped(done)} of ${grouped(all)} ${of}`,
        quietMs: QUIET_MS,
      };
      finish(
        await underWatch(terminal, display, (watch) => merge({ terminal, files, flags, watch })),
      );
    });
}

/** The options on the command line that not every kind takes. */
function givenIn(
  command: Command,
): readonly { readonly long: string; readonly name: keyof MergeFlags }[] {
  const all = Object.values(MERGERS).flatMap(([, ...names]) => names);
  return [...new Set(all)]
    .filter((name) => command.getOptionValueSource(name) === 'cli')
    .map((name) => ({ long: `--${name}`, name }));
}

function whoTakes(option: keyof MergeFlags): string {
  const kinds = Object.entries(MERGERS).filter(([, [, ...names]]) => names.includes(option));
  return `those of ${kinds.map(([name]) => name).join(' or ')}`;
}

/** What `merge` is asked for, whatever kind of campaign has left the results. */

export interface MergeFlags {
  readonly report?: string;
  readonly code?: boolean;
  readonly regressions?: string;
  readonly strict?: true;
  readonly verbose?: true;
  readonly reporter?: readonly ReporterChoice[];
  readonly json?: string;
  readonly html?: string;
  readonly update?: true;
}

export interface MergeProgress {
  readonly done: number;
  readonly all: number;
  /** What is counted: `results`, `failures`. */
  readonly of: string;
}

export interface MergeRequest {
  readonly terminal: Terminal;
  /** The results, of which there is one at least. */
  readonly files: readonly string[];
  readonly flags: MergeFlags;
  readonly watch: Watch<MergeProgress>;
}

/** Prints what the results come to. Returns the exit code; throws RaftSimError if a file is bad, or of another campaign. */
export type Merger = (request: MergeRequest) => Promise<ExitCode>;

/** Adds the results up under watch. Throws what `mergeResults` throws. */
export function merged<Q, S>(
  { files, watch }: MergeRequest,
  kind: PartKind<Q, S>,
  check?: CheckFirst<Q, S>,
): Merged<Q, S> {
  const all = files.length;
  return mergeResults(kind, files, check, (done) => watch.onProgress({ done, all, of: 'results' }));
}

/** Looks into one failure after the other, each of which is run again. */
export async function lookInto<F>(
  { watch }: MergeRequest,
  failures: readonly F[],
  look: (failure: F) => Promise<void> | void,
): Promise<void> {
  const all = failures.length;
  for (const [done, failure] of failures.entries()) {
    watch.onProgress({ done, all, of: 'failures' });
    await look(failure);
  }
}

/** Merges the results of `fuzz`. */

async function mergeFuzz(asked: MergeRequest): Promise<ExitCode> {
  const { terminal, files, flags, watch } = asked;
  if (isStoredCampaign(files[0]!)) return reportStored(terminal, files, flags);
  const sum = merged(asked, fuzzPart, checkFuzz);
  const { request, state, basis, parts } = sum;
  const { spec, maxFailures } = request;
  const scenario = watchedBy(registeredScenario(spec.scenario), spec.rules ?? {});
  const corpus = corpusFor(scenario, flags.regressions, spec.rules);
  requireCorpus(corpus, basis['corpus'] ?? '', flags.regressions);
  const reporters = new Reporters(terminal, flags.reporter);
  const reports: FailureReport[] = [];
  const onFailure = (report: FailureReport): void => {
    watch.pause();
    printFailure(reporters.console, report);
    reports.push(report);
  };
  const failuresDirectory = state.found[0]?.directory ?? 'failures';
  const first = await replayRegressions(
    { scenario, regressions: corpus.regressions, maxFailures, failuresDirectory },
    { ...watch, onFailure },
  );
  const isOver = first.error !== null || first.failures.length >= maxFailures;
  await lookInto(asked, isOver ? [] : state.found, ({ seed, directory = '.' }) =>
    onFailure(failureOf(scenario, spec, seed, directory)),
  );
  watch.pause();
  const end: FuzzConclusion = {
    scenario,
    spec,
    outcome: isOver ? null : fuzzOutcomeOf(sum, reports),
    regressions: first,
    reports,
    earlier: [],
    directory: failuresDirectory,
    work: plural(parts, 'part'),
    strict: request.strict || flags.strict === true,
    verbose: flags.verbose === true,
    journal: null,
    pages: pagesOf(flags),
    missing: missingWords(sum),
  };
  return conclude(end, reporters, { ...watch, onProgress() {} });
}

/** As one machine would have come to it. */
export function fuzzOutcomeOf(
  { request, state, parts, missing }: Merged<CampaignRequest, FuzzState>,
  failures: readonly FailureReport[],
): FuzzOutcome {
  const { lastSeed, totals, digest, furtherFailures, limits, elapsedMs } = state;
  return {
    spec: request.spec,
    lastSeed: missing.length === 0 ? lastSeed : null,
    totals,
    hash: digest.slice(0, 16),
    found: failures.map((report) => noteOf(report)),
    failures,
    furtherFailures,
    limits,
    divergences: [],
    error: null,
    endedBy: 'done',
    elapsedMs,
    parts: { done: parts - missing.length, count: parts },
  };
}

/** Merges the results of `coverage`. */

async function mergeCoverage(asked: MergeRequest): Promise<ExitCode> {
  const { terminal, flags, watch } = asked;
  const { html, json } = flags;
  checkFiles(flags);
  const sum = merged(asked, coveragePart, checkFuzz);
  const { spec, strict } = sum.request;
  const scenario = watchedBy(registeredScenario(spec.scenario), spec.rules ?? {});
  const failures: FailureReport[] = [];
  await lookInto(asked, sum.state.found, ({ seed, directory = '.' }) => {
    failures.push(failureOf(scenario, spec, seed, directory));
  });
  watch.pause();
  return reportCoverage(terminal, fuzzOutcomeOf(sum, failures), {
    scenario,
    strict: strict || flags.strict === true,
    missing: missingWords(sum),
    html,
    json,
  });
}

/** Merges the results of `lab`. */

async function mergeLab(asked: MergeRequest): Promise<ExitCode> {
  const { terminal, flags, watch } = asked;
  const sum = merged(asked, labPart, requireSubject);
  const { maxFailures: _, ...spec } = sum.request;
  const { sums, found, limits, elapsedMs } = sum.state;
  const totals = labTotalsOf(spec, sums);
  const reporters = new Reporters(terminal, flags.reporter);
  const failures: LabFailureReport[] = [];
  await lookInto(asked, found, async (note) => {
    const report = await labFailureAt(note, spec.without);
    watch.pause();
    printLabFailure(reporters.console, report);
    failures.push(report);
  });
  watch.pause();
  const outcome = {
    ...totals,
    spec,
    sums,
    failures,
    furtherFailures: totals.failed - failures.length,
    limits,
    divergences: [],
    error: null,
    endedBy: 'done',
    elapsedMs,
  } as const;
  return concludeLab(outcome, reporters, plural(sum.parts, 'part'), missingWords(sum));
}

/** Merges the results of `bugs`. */

function mergeBugs(asked: MergeRequest): Promise<ExitCode> {
  const { terminal, flags, watch } = asked;
  const { json, update } = flags;
  if (update === true) checkPage();
  const sum = merged(asked, huntsPart);
  const { bugs } = sum.request;
  if (update === true && bugs.length < PLANTED_BUGS.length) {
    throw usage('--update', `results of ${bugs.join(' ')}`, 'those of all planted bugs');
  }
  watch.pause();
  return Promise.resolve(
    concludeHunts(terminal, huntsOutcome(sum.request, sum.state), {
      work: plural(sum.parts, 'part'),
      missing: missingWords(sum),
      json,
      update: update === true,
    }),
  );
}

/** Merges the results of `crash-points`. */

async function mergeCrashPoints(asked: MergeRequest): Promise<ExitCode> {
  const { terminal, watch } = asked;
  const sum = merged(asked, crashPart);
  const { source, maxDecisions, limit } = sum.request;
  const run = crashedRun(sum.request);
  const places = crashPlacesOf({ ...run, maxDecisions: maxDecisions ?? undefined, limit });
  const failures: CrashFailure[] = [];
  await lookInto(asked, sum.state.found, (note) => {
    const failure = crashFailureAt(places, { ...run, source }, note);
    watch.pause();
    printCrashFailure(terminal, failure, source);
    failures.push(failure);
  });
  watch.pause();
  const { found: _, failed, elapsedMs, ...totals } = sum.state;
  const search = {
    ...places,
    ...totals,
    failures,
    furtherFailures: failed - failures.length,
    limits: [],
    divergences: [],
    error: null,
    endedBy: 'done',
    elapsedMs,
  } as const;
  return concludeCrashSearch(terminal, search, {
    source,
    unwatched: unwatchedIn(run),
    elapsedMs,
    missing: missingWords(sum),
  });
}
