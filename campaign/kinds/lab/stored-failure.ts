/** Turns the failure that a journal of the lab names into a report again. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { divergedError } from '../../journal/compatibility.ts';
import { isLabRunFile } from '../../../project/files/lab-formats.ts';
import { readForAnyPeer } from '../../../project/files/read-schedule.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { runSchedule } from '../../../sim/run.ts';
import { parseLabRunFile } from '../../../project/lab/lab-run-file.ts';
import { subjectUnderTest, type LabSubject } from '../../../project/lab/subject.ts';
import type { LabRun } from '../../../lab/run.ts';
import {
  labFileName,
  triageLabRun,
  type LabFailureNote,
  type LabFailureReport,
} from './failure.ts';
import { createLabRunner, labVerdict, registeredTest } from './runs.ts';

/**
 * Runs the failure's seed. If an earlier release has found the failure, the seed may give another run, and the file
 * beside the journal counts. Throws RaftSimError E_DIVERGED if neither shows a failure.
 */
export async function restoreLabFailure(
  { test, seed, hash, directory = '.' }: LabFailureNote,
  without: readonly string[] | undefined,
  isOfEarlierRelease: boolean,
): Promise<LabFailureReport> {
  const subject = subjectUnderTest().without(without);
  const finding = await createLabRunner(subject).repeat({ test, seed }, false);
  const hasFailed = labVerdict(finding.run) === 'failed';
  const path = join(directory, labFileName(finding, hash));
  if (isOfEarlierRelease && !(hasFailed && finding.run.hash === hash) && existsSync(path)) {
    const isSchedule = !isLabRunFile(path);
    const stored = isSchedule
      ? failureOfSchedule(subject, path)
      : hasFailed
        ? null
        : recordedFailure(path);
    if (stored !== null) {
      const file = { artefact: path, isSchedule, artefactError: null };
      const run = withFailure(finding.run, stored);
      return {
        ...file,
        test: registeredTest(test),
        seed,
        without: subject.disabled,
        run,
        lines: [],
      };
    }
  }
  const source = `${test}, seed ${seed}`;
  if (!hasFailed) throw divergedError(source, 'no failure', hash);
  const report = await triageLabRun(subject, finding, directory);
  if (report.run.hash !== hash && !isOfEarlierRelease)
    throw divergedError(source, `hash ${report.run.hash}`, hash);
  return report;
}

/** What a file shows of its failure. */
interface StoredFailure extends Pick<LabRun, 'violation' | 'hash' | 'events' | 'simulatedUs'> {
  readonly failure: string;
}

/** Runs a pure peer's schedule. Returns null if it violates no check. */
function failureOfSchedule({ peer }: LabSubject, path: string): StoredFailure | null {
  if (peer === null) return null;
  const { violation, hash, events, simulatedUs } = runSchedule(
    peer,
    readForAnyPeer(path).file.schedule,
  );
  if (violation === null) return null;
  return {
    violation,
    hash,
    events,
    simulatedUs,
    failure: `${violation.property}: ${violation.message}`,
  };
}

/** A lab run file holds only a seed, so if that passes, its recorded outcome is all that is left. */
function recordedFailure(path: string): StoredFailure {
  const { engine, expect } = parseLabRunFile(readTextFile(path, 'a run of the lab'), path);
  const { property, hash, position: events, timeUs: simulatedUs } = expect;
  const failure = `${property} failed in raft-sim ${engine.version}; the seed does not repeat that here, which shows no repair`;
  return { violation: null, hash, events, simulatedUs, failure };
}

/** The seed's present `run` supplies only what no file holds, such as the disabled checks. */
function withFailure(run: LabRun, { failure, ...stored }: StoredFailure): LabRun {
  const seconds = stored.simulatedUs / 1_000_000;
  const report = { ...run.report, passed: false, failure, seconds, warnings: [] };
  return { ...run, ...stored, report, limit: null, openCalls: [], waits: [] };
}
