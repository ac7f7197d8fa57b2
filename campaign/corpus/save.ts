/** Adds a failing schedule to the regression corpus, as decisions and with a small test. */
import { isDeepStrictEqual } from 'node:util';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { RaftSimError } from '../../lib/errors.ts';
import type { RunResult } from '../../sim/run.ts';
import { withOperations } from '../../sim/schedule/operation.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { printScheduleFile, type ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import {
  configUnderTest,
  currentSetup,
  exportUnderTest,
  loadedUnderTest,
} from '../../project/config/under-test.ts';
import type { Config } from '../../project/config/config.ts';
import { currentSchedule } from '../../project/files/adapted-run.ts';
import { writeArtefact } from '../../project/files/artefact.ts';
import { requireOwnPass } from '../../project/files/recorded-peer.ts';
import { fileOfRun, recordRun, type RecordedRun } from '../../project/files/recorded-run.ts';
import { regressionTest, testFileName } from './test-file.ts';
import { compare, replay, notFailing } from '../failures/replay.ts';
import { readFailure } from '../failures/stored.ts';
import { measureDrift } from '../../project/files/schedule-drift.ts';
import { upgradeDoubt } from '../../project/files/upgrade-doubt.ts';

export interface SaveRequest {
  /** The path from which `file` was read, for error messages. */
  readonly source: string;
  readonly file: ScheduleFile;
  readonly scenario: Scenario;
  /** Lower-case letters, digits and dashes. */
  readonly name: string;
  readonly directory: string;
  /** Whether to replace one of the same name. */
  readonly force: boolean;
}

export interface SavedRegression {
  readonly schedulePath: string;
  readonly testPath: string;
  readonly scenario: Scenario;
  /** The saved file. Its recorded outcome is a violation. */
  readonly file: ScheduleFile;
  /** The result of the saved schedule with the current code. */
  readonly result: RunResult;
  /** Whether a regression that has drifted was saved again. */
  readonly acceptsDrift: boolean;
}

/**
 * Throws RaftSimError: E_USAGE if the name is taken or the run has no violation, E_DIVERGED if a
 * generated schedule now gives another run, and E_WRITE.
 */
export function saveRegression(request: SaveRequest): SavedRegression {
  const { source, file, scenario, name, directory, force } = request;
  const scheduleName = `${name}.json`;
  const tested = scenario.planted ? null : exportUnderTest();
  const { config, peer } = currentSetup();
  const testName = testFileName(name, directory, tested);
  const paths = [scheduleName, testName].map((each) => join(directory, each));
  // A killed `save` may have left one of the two files. It is accepted if its text is the same.
  if (!force && paths.every((path) => existsSync(path))) throw nameTaken(paths[0]!);
  const { saved: recorded, result } = toSavedForm(file, scenario, source);
  // Nobody has checked the drift of a failure that is saved for the first time.
  const isAgain = force && result.verdict === 'pass' && holdsRun(paths[0]!, recorded);
  const drift = isAgain ? measureDrift(scenario.peer, recorded) : undefined;
  const isDoubted = force && upgradeDoubt(recorded, result) !== null;
  const accepted = drift?.digest ?? (isDoubted ? result.hash : undefined);
  const saved = accepted === undefined ? recorded : { ...recorded, acknowledgedDrift: accepted };
  const { schedule } = saved;
  const gainsOperations = schedule.config.operations !== file.schedule.config.operations;
  const test = regressionTest({
    name,
    property: saved.expect?.property ?? '',
    message: result.violation?.message ?? null,
    decisions: schedule.decisions ?? [],
    scenario: scenario.name,
    planted: scenario.planted,
    tested,
    config:
      tested !== null && peer !== null && affectsRuns(configUnderTest()) ? config?.path : undefined,
    lab:
      tested !== null && loadedUnderTest()?.peer === null ? { isConfig: peer === null } : undefined,
    directory,
  });
  const text = printScheduleFile(saved);
  if (!force) {
    requireFree(paths[0]!, text);
    requireFree(paths[1]!, test);
  }
  return {
    schedulePath: writeArtefact(directory, scheduleName, text, OPTION),
    // The user may have edited the test.
    testPath:
      isAgain && (accepted !== undefined || gainsOperations) && existsSync(paths[1]!)
        ? paths[1]!
        : writeArtefact(dirname(paths[1]!), basename(testName), test, OPTION),
    scenario,
    file: saved,
    acceptsDrift: drift !== undefined,
    result,
  };
}

/** A file that cannot be read is simply replaced. */
function holdsRun(path: string, { schedule }: ScheduleFile): boolean {
  return isDeepStrictEqual(
    readFailure(path, () => {}).at(-1)?.schedule.decisions,
    schedule.decisions,
  );
}

function affectsRuns({ invariants, options, scenarios, strategies }: Config): boolean {
  return (invariants ?? options ?? scenarios ?? strategies) !== undefined;
}

const OPTION = '--directory';
const ONLY_FAILURES =
  'The corpus holds schedules that once failed. To save the failure of your own assertion, turn it into an invariant with withInvariant.';

function requireFree(path: string, text: string): void {
  if (existsSync(path) && readFileSync(path, 'utf8') !== text) throw nameTaken(path);
}

function nameTaken(path: string): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source: path,
    found: 'a file of that name',
    expected: 'none yet',
    message: `${path} already exists`,
    hint: 'Choose another name with --as, or replace it with --force.',
  });
}

interface SavedForm {
  readonly saved: ScheduleFile;
  readonly result: RunResult;
}

/** Converts the file to the form in which it is saved. */
function toSavedForm(file: ScheduleFile, scenario: Scenario, source: string): SavedForm {
  const { expect } = file;
  const schedule = currentSchedule(scenario.peer, file);
  const run = replay(scenario.peer, schedule, source);
  requireOwnPass(file.peer, run.result, source);
  if (schedule.decisions === undefined) requireRecorded(file, run, source);
  const comparison = schedule.decisions === undefined ? null : compare(file, run, source);
  const isOther = comparison?.kind === 'changed' && comparison.outcome !== 'same';
  // The bug is fixed already, or hidden by another. Keep the decisions as they were recorded.
  if (expect?.verdict === 'violation' && (isOther || run.result.violation === null)) {
    // Only an older file lacks its operations.
    const operations = schedule.config.operations ?? run.operations;
    return {
      saved: { ...file, schedule: withOperations(file.schedule, operations) },
      result: run.result,
    };
  }
  if (run.result.violation === null) throw notFailing(source, run.result.limit, ONLY_FAILURES);
  const written = toDecisionSchedule(scenario, schedule, run.result, source);
  return {
    saved: fileOfRun(scenario.peer, written.schedule, written.run),
    result: written.run.result,
  };
}

/** Generated schedules lose their meaning when the code or the release changes. */
function requireRecorded(file: ScheduleFile, run: RecordedRun, source: string): void {
  const diverged = (found: string, expected: string): RaftSimError => {
    const hint =
      'A generated schedule can be saved only with the code that failed. Go back to that code, save, and then fix the bug.';
    return new RaftSimError('E_DIVERGED', { source, found, expected, hint });
  };
  try {
    compare(file, run, source);
  } catch (error) {
    if (!(error instanceof RaftSimError) || error.code !== 'E_DIVERGED') throw error;
    throw diverged(error.found, error.expected);
  }
  if (run.result.violation === null && file.expect?.verdict === 'violation')
    throw diverged('no violation', `a violation of ${file.expect.property}, as the file recorded`);
}

/**
 * Converts the run to decisions that all apply and that describe their messages, so that they
 * survive changes of the code.
 */
function toDecisionSchedule(
  scenario: Scenario,
  schedule: Schedule,
  { violation }: RunResult,
  source: string,
): { readonly schedule: Schedule; readonly run: RecordedRun } {
  const written = toDecisions(scenario.peer, schedule).schedule;
  const run = recordRun(scenario.peer, written);
  const again = run.result.violation;
  if (violation !== null && again !== null && signatureOf(again) === signatureOf(violation)) {
    return { schedule: written, run };
  }
  throw new RaftSimError('E_NONDETERMINISM', {
    source,
    found: again === null ? 'no violation' : `a violation of ${again.property}`,
    expected: `a violation of ${violation?.property ?? '?'} when converted to decisions`,
    hint: 'A run of a peer that mutates its inputs cannot be saved.',
  });
}
