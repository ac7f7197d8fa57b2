/** `lab` for a directory's own Go tests: turns the options into a new or a resumed campaign. */
import { basename, dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { catchUserError } from '../../../../campaign/engine/errors.ts';
import { type Progress, NO_PROGRESS } from '../../../../campaign/engine/kind.ts';
import { formatSeeds } from '../../../../campaign/engine/seed-set.ts';
import { MAX_SEED } from '../../../../campaign/engine/seeds.ts';
import type { JournalFile } from '../../../../campaign/journal/campaign-kind.ts';
import {
  checkEngine,
  divergedError,
  requireSameInputs,
} from '../../../../campaign/journal/compatibility.ts';
import {
  discardJournal,
  findInterrupted,
  readIdle,
  reasonToRestart,
  reserveResult,
  takeOver,
} from '../../../../campaign/journal/resume.ts';
import { isEarlierJournal } from '../../../../campaign/journal/stored-result.ts';
import { JournalWriter } from '../../../../campaign/journal/writer.ts';
import { MAX_FAILURES } from '../../../../campaign/kinds/fuzz/definition.ts';
import { labRunCount, type LabRunId } from '../../../../campaign/kinds/lab/runs.ts';
import {
  OWN_TESTS,
  ownTestsKind,
  sumOfTests,
  type OwnTestsRequest,
  type OwnTestsState,
  type TestFailureReport,
} from '../../../../campaign/kinds/lab/own-tests/definition.ts';
import { runOwnTests } from '../../../../campaign/kinds/lab/own-tests/own-tests.ts';
import {
  explainFailure,
  isMeasure,
  runTest,
  type TestBuild,
} from '../../../../lab/native/index.ts';
import { abridge } from '../../../../lib/arrays.ts';
import { didYouMean, printable, RaftSimError } from '../../../../lib/errors.ts';
import { checkTrace, type LabFlags } from '../../../options/lab-flags.ts';
import { reportStored } from '../../fuzz/stored.ts';
import { givenOptions, toSeedSet, usage } from '../../../options/parse.ts';
import { Reporters } from '../../../options/reporters.ts';
import { givenFailures, printRestart, resultsDirectory } from '../../../options/shard.ts';
import { printInputGap, printUnwritten } from '../../../output/campaign.ts';
import type { ExitCode } from '../../../output/exit-codes.ts';
import { grouped, plural } from '../../../output/format.ts';
import { showStage } from '../../../output/progress.ts';
import type { Terminal } from '../../../output/terminal.ts';
import { withProgress, type Display } from '../../../output/watch.ts';
import { allowOnly, buildOwnTests } from './prepare.ts';
import { traceTest } from './replay.ts';
import { concludeOwnTests, printExplanation, printTestFailure } from './report.ts';

const TRACE_OPTIONS = ['--own-tests', '--seeds', '--race', '--trace'];
const OPTIONS = [
  ...TRACE_OPTIONS,
  '--time',
  '--jobs',
  '--max-failures',
  '--failures',
  '--resume',
  '--shard',
  '--results',
  '--reporter',
];

type Journal = JournalFile<OwnTestsRequest, OwnTestsState>;

/** A campaign that is ready to run. */
interface Prepared {
  readonly build: TestBuild;
  readonly request: OwnTestsRequest;
  /** The directory of the journal and of the failures' files. */
  readonly directory: string;
  /** Whether the journal is kept for `merge`. */
  readonly isResult: boolean;
  /** Null for a new campaign. */
  readonly resumed: { readonly name: string; readonly state: OwnTestsState } | null;
}

/** Runs the tests that `words` select, and returns the exit code. The options in `ignored` are the port's. */
export async function runOwnTestsCommand(
  terminal: Terminal,
  command: Command,
  words: readonly string[],
  flags: LabFlags,
  ignored: readonly string[] = [],
): Promise<ExitCode> {
  const results = resultsDirectory(flags, givenFailures(command));
  const { seeds, race = false } = flags;
  if (flags.trace === true) {
    allowOnly(command, TRACE_OPTIONS, '--trace');
    const build = await buildOwnTests({ race });
    const tests = selectTests(words, build.tests);
    checkTrace(tests.length, seeds.first === seeds.last);
    return traceTest(terminal, build, { test: tests[0]!, seed: seeds.first });
  }
  allowOnly(command, [...OPTIONS, ...ignored]);
  const reporters = new Reporters(terminal, flags.reporter);
  const directory = results ?? flags.failures ?? 'failures';
  const journal =
    flags.resume === true ? findInterrupted(directory, ownTestsKind, describe) : flags.resume;
  if (journal !== undefined && isEarlierJournal(journal))
    return reportStored(terminal, [journal], flags);
  const prepared =
    journal === undefined
      ? await start(terminal, command, words, directory, results !== null)
      : await resume(terminal, command, journal);
  return conduct(terminal, prepared, flags.jobs, reporters);
}

/**
 * The tests that `words` select, in the order of `all`. A word selects the test of that name, or
 * else those that contain it in any case. Throws RaftSimError E_USAGE if a word selects none.
 */
export function selectTests(words: readonly string[], all: readonly string[]): readonly string[] {
  if (words.length === 0) return all;
  const selected = words.flatMap((word) => {
    if (all.includes(word)) return [word];
    const found = all.filter((name) => hasMatch(word, [name]));
    if (found.length > 0) return found;
    const hint = didYouMean(word, all, `The tests are ${abridge(all, 40)}.`);
    throw usage('lab', word, "the name of one of the directory's tests, or a part of one", hint);
  });
  return all.filter((name) => selected.includes(name));
}

/** Whether `word` selects any of the tests. */
export function hasMatch(word: string, tests: readonly string[]): boolean {
  return word !== '' && tests.some((name) => name.toLowerCase().includes(word.toLowerCase()));
}

function requestOf(command: Command, words: readonly string[], build: TestBuild): OwnTestsRequest {
  const { seeds, shard, time, race = false, maxFailures = MAX_FAILURES } = command.opts<LabFlags>();
  const isOpen = time !== undefined && !givenOptions(command).includes('--seeds');
  return {
    tests: selectTests(words, build.tests),
    ...toSeedSet(isOpen ? { ...seeds, last: undefined } : seeds),
    shard,
    toolchain: build.toolchain,
    race,
    timeMs: time ?? null,
    maxFailures,
  };
}

/** A killed shard is resumed by the command that started it. */
async function start(
  terminal: Terminal,
  command: Command,
  words: readonly string[],
  directory: string,
  isResult: boolean,
): Promise<Prepared> {
  const { seeds, time, race = false } = command.opts<LabFlags>();
  if (isResult && seeds.last === undefined && time === undefined) {
    throw usage('--seeds', `${seeds.first}..`, 'a range that ends, or --time, to keep a result');
  }
  const build = await buildOwnTests({ race });
  const request = requestOf(command, words, build);
  const resumed = isResult
    ? reserveResult(directory, ownTestsKind, { peer: OWN_TESTS, request }, open, (name, reason) =>
        printRestart(terminal, name, reason),
      )
    : null;
  return { build, request, directory, isResult, resumed };
}

async function resume(terminal: Terminal, command: Command, path: string): Promise<Prepared> {
  const file = readIdle(path, ownTestsKind);
  const stored = file.request;
  checkEngine(file, path);
  const build = await buildOwnTests({
    race: stored.race,
  });
  const hint = 'Undo the edit, or start a new campaign without --resume.';
  requireSameInputs(file, path, 'E_DIVERGED', hint);
  const asked = requestOf(command, command.args, build);
  if (asked.toolchain !== stored.toolchain)
    throw divergedError(path, asked.toolchain, stored.toolchain);
  requireSameOptions(command, asked, stored, path);
  const restart = reasonToRestart(file);
  const common = { build, directory: dirname(path), isResult: file.written !== undefined };
  if (restart !== null) {
    discardJournal(path);
    printRestart(terminal, basename(path), restart);
    return {
      ...common,
      request: { ...stored, timeMs: asked.timeMs ?? stored.timeMs },
      resumed: null,
    };
  }
  const timeMs = asked.timeMs === null ? stored.timeMs : file.state.elapsedMs + asked.timeMs;
  return { ...common, request: { ...stored, timeMs }, resumed: open(path) };
}

function open(path: string): Prepared['resumed'] {
  const { owner } = readIdle(path, ownTestsKind);
  return { name: basename(path), state: takeOver(path, ownTestsKind, owner).state };
}

function describe({ request, state }: Journal): string {
  const done = plural(sumOfTests(state).all, 'run');
  return `${abridge(request.tests, 1)}, seeds ${formatSeeds(request)}, ${done} done`;
}

/** The options that a resumed campaign cannot change. */
const FIXED: Readonly<Record<string, (request: OwnTestsRequest) => string>> = {
  lab: ({ tests }) => tests.join(' '),
  '--seeds': (request) => formatSeeds(request),
  '--race': ({ race }) => (race ? '--race' : 'no --race'),
  '--shard': ({ shard = { index: 1, count: 1 } }) => `${shard.index}/${shard.count}`,
  '--max-failures': ({ maxFailures }) => String(maxFailures),
};

function requireSameOptions(
  command: Command,
  asked: OwnTestsRequest,
  stored: OwnTestsRequest,
  path: string,
): void {
  const hint = 'A campaign resumes with its own options; only --jobs and --time may differ.';
  for (const option of ['--failures', '--results'].filter((name) =>
    givenOptions(command).includes(name),
  )) {
    const given = String(command.getOptionValue(option.slice(2)));
    if (resolve(given) !== resolve(dirname(path)))
      throw usage(option, given, `the directory of ${path}, or nothing`, hint);
  }
  for (const option of [...(command.args.length > 0 ? ['lab'] : []), ...givenOptions(command)]) {
    const [found, expected] = [FIXED[option]?.(asked), FIXED[option]?.(stored)];
    if (found === expected) continue;
    throw usage(option, found!, `"${expected}", as in ${path}, or nothing`, hint);
  }
}

function conduct(
  terminal: Terminal,
  { build, request, directory, isResult, resumed }: Prepared,
  maxJobs: number,
  reporters: Reporters,
): Promise<ExitCode> {
  const from = resumed?.state ?? ownTestsKind.emptyState;
  const before = sumOfTests(from);
  const count = Number(labRunCount(request));
  const jobs = Math.max(1, Math.min(maxJobs, count));
  const running = new Set<LabRunId>();
  const display: Display<Progress> = {
    share: ({ done }, elapsedMs) =>
      Math.max(
        (before.all + done) / count,
        (from.elapsedMs + elapsedMs) / (request.timeMs ?? Infinity),
      ),
    describe({ done, found }) {
      const total = request.lastSeed === MAX_SEED ? '' : ` of ${grouped(count)}`;
      const [oldest] = running;
      const now = oldest === undefined ? '' : `, running ${oldest.test} with seed ${oldest.seed}`;
      return `${grouped(before.all + done)}${total} runs, ${grouped(before.failed + found)} failed${now}`;
    },
  };
  return withProgress(terminal, display, async (watch) => {
    const journal = new JournalWriter({
      kind: ownTestsKind,
      directory,
      name: resumed?.name ?? null,
      peer: OWN_TESTS,
      request,
      basis: {},
      isResult,
      nowMs: watch.nowMs,
      onError: (error) =>
        printUnwritten(terminal, isResult ? 'result' : 'journal for --resume', error),
    });
    journal.note(from, false);
    if (resumed !== null) {
      const done = `${plural(before.all, 'run')} done, ${grouped(before.failed)} failed`;
      terminal.err(`raft-sim: resuming ${printable(resumed.name)}: ${done}`);
      printInputGap(terminal);
    }
    const onState = journal.note.bind(journal);
    // One run may take many seconds, in which the display must not stand still.
    let latest = NO_PROGRESS;
    const ticker = setInterval(() => watch.onProgress(latest), 1_000);
    // An explanation may take a minute, so they are made beside the campaign, one at a time.
    let explained = Promise.resolve();
    const explain = async (report: TestFailureReport): Promise<void> => {
      const found = await catchUserError(explainFailure(build, report, watch.interrupt));
      watch.pause();
      if (found instanceof RaftSimError)
        terminal.err(`raft-sim: cannot explain ${report.test}: ${printable(found.message)}`);
      else printExplanation(reporters.console, report, found);
    };
    const outcome = await runOwnTests(
      {
        request,
        run(id, signal) {
          running.add(id);
          return runTest(build, id.test, id.seed, { signal }).finally(() => running.delete(id));
        },
        jobs,
        directory,
        from,
        onState,
      },
      {
        ...watch,
        onProgress: (progress) => watch.onProgress((latest = progress)),
        onFailure(report): void {
          watch.pause();
          printTestFailure(reporters.console, build, report);
          explained = explained.then(() => explain(report));
        },
      },
    ).finally(() => clearInterval(ticker));
    watch.pause();
    const path = journal.conclude(outcome.endedBy);
    await explained.finally(showStage(terminal, 'explaining the failures'));
    const { isUnwritten } = journal;
    const end = { work: plural(jobs, 'worker'), missing: null, interrupt: watch.interrupt };
    const unstalled = request.tests.filter((test) => isMeasure(test, build));
    const code = await concludeOwnTests(
      outcome,
      reporters,
      { ...end, isUnwritten },
      path,
      unstalled,
    );
    journal.close();
    return code;
  });
}
