/** Opens a file that names a lab run: reruns and records it, and compares it with the file. */
import type { LabRun } from '../../../lab/run.ts';
import type { Recording } from '../../../record/recording.ts';
import { compare, type Comparison } from '../../failures/replay.ts';
import { parseLabRunFile, type LabRunFile } from '../../../project/lab/lab-run-file.ts';
import { requireRecordedPeer } from '../../../project/files/recorded-peer.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { subjectUnderTest, type LabSubject } from '../../../project/lab/subject.ts';
import { formatSeed } from '../../../sim/random/choose.ts';
import { requireSameRun, traceLab, type LabTraceSink } from './trace.ts';

export interface OpenedLabRun {
  readonly path: string;
  readonly file: LabRunFile;
  /** The names of the checks that were disabled in the run. */
  readonly disabled: readonly string[];
  readonly run: LabRun;
  readonly recording: Recording;
  readonly comparison: Comparison;
}

/**
 * Throws RaftSimError if the file cannot be read, E_SCHEMA if a different peer is under test, and
 * E_DIVERGED if the same code gives a different outcome.
 */
export async function openLabRun(path: string): Promise<OpenedLabRun> {
  const file = parseLabRunFile(readTextFile(path, 'a run of the lab'), path);
  const subject = subjectUnderTest();
  requireRecordedPeer(file.peer, subject.name, path);
  const disabled = file.without ?? [];
  const { run, recording } = await subject.without(disabled).record(file.test, file.seed);
  const { result, schedule } = recording;
  const comparison = compare({ ...file, schedule }, { result, checkpoints: [] }, path);
  return { path, file, disabled, run, recording, comparison };
}

/**
 * Runs an opened file a second time, passes its events to `sink`, and returns the servers that ran.
 * Throws RaftSimError E_NONDETERMINISM if the two runs differ.
 */
export async function repeatLabRun(
  { file, disabled, run }: OpenedLabRun,
  sink: LabTraceSink = () => {},
): Promise<LabSubject> {
  const { test } = file;
  const seed = BigInt(formatSeed(file.seed));
  const subject = subjectUnderTest().without(disabled);
  const again = await traceLab(subject, test, seed, sink);
  await requireSameRun(subject, { test: test.name, seed }, run, again);
  return subject;
}
