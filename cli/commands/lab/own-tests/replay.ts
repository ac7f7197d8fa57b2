/** Shows one run of a Go test with what it prints: `replay` of its file, and `lab --trace`. */
import { chmodSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import type { LabRunId } from '../../../../campaign/kinds/lab/runs.ts';
import { NONDETERMINISM_HINT } from '../../../../campaign/kinds/lab/own-tests/own-tests.ts';
import { decide, type Evidence, type Verdict } from '../../../../campaign/verdict.ts';
import {
  explainFailure,
  runTest,
  testCommand,
  type PrintedLine,
  type TestBuild,
  type TestRun,
} from '../../../../lab/native/index.ts';
import { printable, RaftSimError } from '../../../../lib/errors.ts';
import { shellWord } from '../../../../lib/node/shell.ts';
import { nameUnderTest } from '../../../../project/config/under-test.ts';
import { isReplaceable, writeArtefactTo } from '../../../../project/files/artefact.ts';
import { isOtherRelease, packageVersion } from '../../../../lib/node/package-version.ts';
import { readTextFile } from '../../../../project/files/read-text.ts';
import { pathFromHere } from '../../../../project/files/recorded-peer.ts';
import { parseTestRunFile, type TestRunFile } from '../../../../project/lab/test-run-file.ts';
import { requireOther } from '../../../options/output.ts';
import { usage } from '../../../options/parse.ts';
import { isSeed } from '../../../options/target.ts';
import type { ExitCode } from '../../../output/exit-codes.ts';
import { formatDuration, grouped, label, shellQuote } from '../../../output/format.ts';
import { printRows, titleRows, verdictRows, type Row } from '../../../output/report.ts';
import { catchSignals } from '../../../output/signals.ts';
import type { Terminal } from '../../../output/terminal.ts';
import { allowOnly, buildOwnTests } from './prepare.ts';
import {
  buildRow,
  describeFailure,
  expandTabs,
  exploreRow,
  explanationRows,
  failureRows,
  labCommand,
  searchRows,
} from './report.ts';

/** Runs a test with one seed, and prints its output and its result. Returns the exit code. */
export async function traceTest(
  terminal: Terminal,
  build: TestBuild,
  id: LabRunId,
): Promise<ExitCode> {
  const shown = await runPrinting(terminal, build, id);
  const { run, signalCode } = shown;
  const verdict = decideRun(run, { isInterrupted: signalCode !== undefined });
  const laterCode = await printRun(terminal, build, id, shown, verdict);
  return signalCode ?? laterCode ?? verdict.exitCode;
}

/**
 * Repeats the run of a test run file. Returns the exit code. Throws RaftSimError if the file or an
 * option is wrong, and E_DIVERGED if the run differs although nothing has changed.
 */
export async function replayTestRun(
  terminal: Terminal,
  path: string,
  command: Command,
): Promise<ExitCode> {
  allowOnly(command, ['--binary', '--trace']);
  if (isSeed(path)) {
    const hint = `To see one run: ${labCommand('TEST', path, false, ' --trace')}`;
    throw usage(
      'replay',
      path,
      'the file of a failure, because a seed does not name the test',
      hint,
    );
  }
  const { binary } = command.opts<{ binary?: string }>();
  if (binary !== undefined) {
    if (!isReplaceable(binary)) throw usage('--binary', binary, 'the name of a file');
    requireOther('--binary', binary, [path], "another file than the failure's");
  }
  const { file, build, id } = await openTestRun(path, binary !== undefined);
  if (binary !== undefined) writeBinary(build, binary);
  const shown = await runPrinting(terminal, build, id);
  const { run, signalCode } = shown;
  const changes = changesSince(file, build);
  const isFinished = run.outcome !== 'unfinished';
  const isSameRun = run.hash === file.expect.hash;
  const isDiverged = isFinished && changes.length === 0 && !(isSameRun && run.outcome === 'failed');
  const verdict = decideRun(run, {
    isInterrupted: signalCode !== undefined,
    isDiverged,
    stale: run.outcome === 'passed' && !isDiverged ? whyNoRepair(file, build, run) : [],
  });
  const laterCode = await printRun(terminal, build, id, shown, verdict);
  printRows(terminal, [
    exploreRow(run.outcome === 'failed' && path),
    ['File', isFinished && compare(file, build, run)],
    ['Changed', changes.length > 0 && changes.join('; ')],
    ['', isDiverged && `Neither the code nor Go has changed. ${NONDETERMINISM_HINT}`],
    ['Next', run.outcome === 'passed' && 'one passing run does not prove a fix; test many seeds:'],
    ['', run.outcome === 'passed' && labCommand(id.test, '1..1000', file.race), 'cyan'],
  ]);
  // A command must not be wrapped.
  if (binary !== undefined)
    terminal.data(label('Debug') + printable(delveCommand(build, id, binary)));
  return signalCode ?? laterCode ?? verdict.exitCode;
}

/** Says why the passing `run` of a file proves no fix. Only the same run of other code does. */
function whyNoRepair(file: TestRunFile, { code }: TestBuild, run: TestRun): readonly string[] {
  if (code === file.code)
    return ['the code has not changed, so only an upgrade has made this seed pass'];
  return run.hash === file.expect.hash ? [] : ['a different run passed, which proves no fix'];
}

/**
 * Reads a test run file, and builds its test, with `debug` for a debugger. After an upgrade, `id` may have a later seed
 * than the file. Throws RaftSimError.
 */
export async function openTestRun(
  path: string,
  debug: boolean,
): Promise<{ readonly file: TestRunFile; readonly build: TestBuild; readonly id: LabRunId }> {
  const file = parseTestRunFile(readTextFile(path, 'a run of a Go test'), path);
  const build = await buildOwnTests({ race: file.race, debug }, pathFromHere(file.directory, path));
  const id = { test: file.test, seed: BigInt(file.seed) };
  if (!build.tests.includes(id.test)) {
    throw new RaftSimError('E_SCHEMA', {
      source: path,
      path: 'test',
      found: id.test,
      expected: `a test of ${nameUnderTest()}`,
      hint: `The file was recorded with --peer ${shellQuote(file.directory)}.`,
    });
  }
  const isUpgraded = build.code === file.code && changesSince(file, build).length > 0;
  return { file, build, id: isUpgraded ? await withOtherPauses(build, id) : id };
}

/** The search for other pauses ends at either limit. */
const OTHER_PAUSES = { seeds: 100n, ms: 30_000 };

/** An upgrade moves the pauses of every seed. Returns the first run from `id` on that fails, or else `id`. */
async function withOtherPauses(build: TestBuild, id: LabRunId): Promise<LabRunId> {
  const endMs = performance.now() + OTHER_PAUSES.ms;
  for (let i = 0n; i < OTHER_PAUSES.seeds && performance.now() < endMs; i++) {
    const seed = BigInt.asUintN(64, id.seed + i);
    const { outcome } = await runTest(build, id.test, seed);
    if (outcome === 'failed') return { ...id, seed };
  }
  return id;
}

/** A run whose prints have been shown. */
interface Shown {
  readonly run: TestRun;
  /** The files that it wrote. */
  readonly files: readonly string[];
  readonly signalCode: ExitCode | undefined;
}

async function runPrinting(
  terminal: Terminal,
  build: TestBuild,
  { test, seed }: LabRunId,
): Promise<Shown> {
  const signals = catchSignals(terminal, () => undefined);
  const onLine = ({ timeUs, text }: PrintedLine): void => {
    const time = `${(timeUs / 1_000_000).toFixed(6)}s`.padStart(12);
    terminal.out(`${terminal.style('dim', time)}  ${printable(expandTabs(text))}`);
  };
  const files: string[] = [];
  const onFiles = (paths: readonly string[]): void => paths.forEach((path) => files.push(path));
  try {
    const run = await runTest(build, test, seed, { onLine, onFiles, signal: signals.interrupt });
    return { run, files, signalCode: signals.exitCode() };
  } finally {
    signals.release();
  }
}

function decideRun({ outcome }: TestRun, more: Partial<Evidence>): Verdict {
  return decide(
    {
      runs: Number(outcome !== 'skipped' && outcome !== 'not-runnable'),
      failed: Number(outcome === 'failed'),
      limited: Number(outcome === 'unfinished'),
      ...more,
    },
    { input: 'seed', failed: ['FAILED', 'the test failed'], passed: 'the test passed' },
  );
}

const MAX_FILES_LISTED = 10;

/** Prints the result, and then explains a failure. Returns the exit code of a signal during that. */
async function printRun(
  terminal: Terminal,
  build: TestBuild,
  { test, seed }: LabRunId,
  { run, files }: Shown,
  verdict: Verdict,
): Promise<ExitCode | undefined> {
  const length = `${formatDuration(run.virtualUs / 1_000)} of virtual time, ${grouped(run.switches)} switches`;
  printRows(terminal, [
    ...titleRows(`${test} of ${nameUnderTest()}, seed ${seed}`),
    ...verdictRows(verdict),
    ...(run.outcome === 'failed' ? failureRows(build, run.failure) : []),
  ]);
  const signals = catchSignals(terminal, () => undefined);
  try {
    if (run.outcome === 'failed') {
      const id = { test, seed, hash: run.hash, kind: run.failure.kind };
      printRows(terminal, explanationRows(await explainFailure(build, id, signals.interrupt)));
    }
  } finally {
    signals.release();
  }
  printRows(terminal, [
    ['Skipped', run.outcome === 'skipped' && run.reason],
    ['Not run', run.outcome === 'not-runnable' && run.reason],
    ['Unfinished', run.outcome === 'unfinished' && run.reason],
    ...files.slice(0, MAX_FILES_LISTED).map((path, i): Row => [i === 0 ? 'Wrote' : '', path]),
    ['', files.length > MAX_FILES_LISTED && `and ${files.length - MAX_FILES_LISTED} more`],
    ...(run.outcome === 'failed' ? searchRows(build) : []),
    buildRow(build),
    ['Schedule', `${run.policy}; ${length}`],
    ['Hash', run.hash],
  ]);
  return signals.exitCode();
}

/** What differs from when the file was written, among the things that determine a run. */
function changesSince(file: TestRunFile, { code, toolchain }: TestBuild): readonly string[] {
  const { version } = file.engine;
  return [
    ...(code === file.code ? [] : ['the code, since the file was written']),
    ...(toolchain === file.toolchain ? [] : [`Go, from ${file.toolchain} to ${toolchain}`]),
    ...(isOtherRelease(version) ? [`raft-sim, from ${version} to ${packageVersion()}`] : []),
  ];
}

/** Says whether `run` is the one that the file recorded. */
export function compare({ code, expect }: TestRunFile, build: TestBuild, run: TestRun): string {
  const isEdited = code !== build.code;
  const which = run.hash === expect.hash ? 'the same run' : 'a different run';
  const recorded = `it recorded ${describeFailure(expect)}`;
  if (run.outcome !== 'failed') return `NOT reproduced: ${which} does not fail; ${recorded}`;
  const { kind, site, message } = run.failure;
  // An edit moves the lines below it.
  const isMoved = isEdited && withoutNumbers(message) === withoutNumbers(expect.message);
  // A later release may describe the same failure in another way.
  const isIdentical = !isEdited && run.hash === expect.hash;
  if (!isIdentical && (kind !== expect.kind || (site !== expect.site && !isMoved))) {
    return `NOT reproduced: ${which} fails in another way; ${recorded}`;
  }
  return run.hash === expect.hash
    ? 'reproduced: the same run and the same failure'
    : 'the same failure, but in a different run than the recorded one';
}

function withoutNumbers(text: string): string {
  return text.replaceAll(/[0-9]+/g, '#');
}

function writeBinary({ binary }: TestBuild, path: string): void {
  writeArtefactTo(path, readFileSync(binary), '--binary');
  chmodSync(path, 0o755);
}

function delveCommand(build: TestBuild, { test, seed }: LabRunId, binary: string): string {
  const { env, args } = testCommand(build, test, seed);
  const settings = Object.entries(env).map(([name, value]) => `${name}=${shellWord(value)}`);
  const words = ['dlv', 'exec', resolve(binary), '--', ...args].map((word) => shellWord(word));
  return [...settings, ...words].join(' ');
}
