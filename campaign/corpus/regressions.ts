/**
 * The regression corpus: a directory of decision schedules that once violated an invariant, one per
 * file. A campaign replays them against the current code before it runs any seed.
 */
import type { Peer } from '../../contract/peer.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { withRules, type RuleChoice } from '../../sim/schedule/config.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { RaftSimError, resultOr } from '../../lib/errors.ts';
import type { ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import {
  scheduleFilesIn,
  readForAnyPeer,
  readSchedule,
} from '../../project/files/read-schedule.ts';
import type { RecordedRun } from '../../project/files/recorded-run.ts';
import { replay } from '../failures/replay.ts';
import { isOfScenario } from '../failures/stored.ts';

/** The default corpus, relative to the current directory. */
export const CORPUS_DIRECTORY = 'scenarios/regressions';

/** A schedule of the corpus. */
export interface Regression {
  /** The file name without its extension. */
  readonly name: string;
  readonly path: string;
  readonly file: ScheduleFile;
  readonly decisions: readonly Decision[];
  /** The scenario that it was recorded in. */
  readonly scenario: Scenario;
  /** Marks the failure of an earlier campaign, which counts even if the bug is a planted one. */
  readonly isUnfixed?: true;
}

/**
 * Throws RaftSimError if the file is invalid, or holds a generated schedule, which loses its
 * meaning when the code changes. `read` decides which peers the file may have been recorded with.
 */
export function readRegression(path: string, read = readSchedule): Regression {
  const { file, scenario } = read(path);
  const { decisions } = file.schedule;
  if (decisions === undefined) {
    throw new RaftSimError('E_SCHEMA', {
      source: path,
      path: 'decisions',
      found: 'none',
      expected: 'a schedule of decisions, which survives changes of the code',
      hint: 'raft-sim save FILE --as NAME converts any schedule to decisions.',
    });
  }
  const name = path.replace(/^.*[/\\]/, '').replace(/\.json$/, '');
  return { name, path, file, decisions, scenario };
}

/**
 * Reads all schedules of a corpus, ordered by name. Throws RaftSimError at the first invalid file,
 * or if `directory` cannot be listed.
 */
export function readRegressions(directory: string): readonly Regression[] {
  return scheduleFilesIn(directory, 'a directory with schedule files').map((path) =>
    readRegression(path, readForAnyPeer),
  );
}

/** The regressions that a campaign of `scenario` replays. They name their modules by paths from `home`. */
export function regressionsFor(
  scenario: Scenario,
  all: readonly Regression[],
  home?: string,
): readonly Regression[] {
  return all.filter(({ file }) => isOfScenario(scenario, file, home));
}

/** The same regression with a campaign's selection of checks. */
export function watchedRegression(regression: Regression, rules: RuleChoice): Regression {
  const { file } = regression;
  const config = withRules(file.schedule.config, rules);
  return { ...regression, file: { ...file, schedule: { ...file.schedule, config } } };
}

/**
 * Runs a regression with `peer`, twice. Decisions that no longer apply are skipped, since the code
 * may have changed. Throws RaftSimError E_NONDETERMINISM if the two runs differ.
 */
export function runRegression({ file, path }: Regression, peer: Peer): RecordedRun {
  return replay(peer, file.schedule, path);
}

/** Whether `peer` violates a check in a regression that may be another peer's file. */
export function isFailedBy(regression: Regression, peer: Peer): boolean {
  // The file may name an option or a check that only its own peer has.
  return resultOr(false, () => runRegression(regression, peer).result.violation !== null);
}
