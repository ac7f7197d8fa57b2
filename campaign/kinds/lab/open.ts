/** Opens a file that names a lab run: reruns and records it, and compares it with the file. */
import type { LabRun } from '../../../lab/run.ts';
import type { Recording } from '../../../record/recording.ts';
import { compare, type Comparison } from '../../failures/replay.ts';
import {
  disabledIn,
  isLabRun,
  parseLabRunFile,
  type LabRunFile,
} from '../../../project/files/lab-run-file.ts';
import { requireRecordedPeer } from '../../../project/files/recorded-peer.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { subjectUnderTest } from '../../../project/config/under-test.ts';

export interface OpenedLabRun {
  readonly path: string;
  readonly file: LabRunFile;
  /** The names of the checks that were disabled in the run. */
  readonly disabled: readonly string[];
  readonly run: LabRun;
  readonly recording: Recording;
  readonly comparison: Comparison;
}

/** Whether a command's `target` is such a file. False if unreadable; the caller reports that. */
export function isLabRunFile(target: string): boolean {
  if (/^[0-9]+$/.test(target)) return false;
  try {
    return isLabRun(readTextFile(target, 'a file'));
  } catch {
    return false;
  }
}

/**
 * Throws RaftSimError if the file cannot be read, E_SCHEMA if a different peer is under test, and
 * E_DIVERGED if the same code gives a different outcome.
 */
export async function openLabRun(path: string): Promise<OpenedLabRun> {
  const file = parseLabRunFile(readTextFile(path, 'a run of the lab'), path);
  const subject = subjectUnderTest();
  requireRecordedPeer(file.peer, subject.name, path);
  const disabled = disabledIn(file, subject.peer !== null);
  const { run, recording } = await subject
    .without(disabled, file.checksVersion)
    .record(file.test, file.seed);
  const { result, schedule } = recording;
  const comparison = compare({ ...file, schedule }, { result, checkpoints: [] }, path);
  return { path, file, disabled, run, recording, comparison };
}
