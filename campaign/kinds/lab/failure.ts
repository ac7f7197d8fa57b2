/**
 * The report of a failing lab run. Its first file names the test and the seed. A rerun in a worker
 * then adds the last events before the failure, and replaces the file with a schedule if possible.
 */
import { NONE, type PeerMessage } from '../../../contract/peer.ts';
import { LAB_RAFT, labConfig } from '../../../lab/cluster/simulated-cluster.ts';
import { violationIn } from '../../../lab/record.ts';
import type { LabTest } from '../../../lab/suite/lab-test.ts';
import type { LabRun } from '../../../lab/run.ts';
import { printable, RaftSimError, resultOrError } from '../../../lib/errors.ts';
import { subjectUnderTest, type LabSubject } from '../../../project/lab/subject.ts';
import { originOf } from '../../../project/config/under-test.ts';
import { writeArtefact } from '../../../project/files/artefact.ts';
import { printLabRunFile } from '../../../project/lab/lab-run-file.ts';
import { fileOfRun, recordRun } from '../../../project/files/recorded-run.ts';
import { thisEngine } from '../../../project/files/this-engine.ts';
import { symptomOf } from '../../../sim/check/signature.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { runSchedule } from '../../../sim/run.ts';
import type { Decision } from '../../../sim/schedule/decision.ts';
import { printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { withRules } from '../../../sim/schedule/config.ts';
import { DecisionRecorder } from '../../../sim/scheduler/decisions/decision-recorder.ts';
import { withNonZeroLatency, withDecisions, toDecisions } from '../../../sim/to-decisions.ts';
import { catchUserError } from '../../engine/errors.ts';
import { toSeed } from '../../engine/seeds.ts';
import { describeRerunError, inWorker } from '../../failures/rerun.ts';
import { beginRun } from '../../watchdog/status.ts';
import { diagnoseLabFailure, type LabDiagnosis } from './diagnosis.ts';
import { registeredTest, type LabFinding, type LabRunId } from './runs.ts';
import { requireSameRun, traceLab, type LabTraceSink } from './trace.ts';
import { shortDigest } from '../../../lib/node/digest.ts';

/** How many events before a failure are reported. */
const EVENTS_KEPT = 12;
/** The same for lab-style peers, whose trace lines are smaller units: one call or one write. */
const ACTS_KEPT = 24;

/** {@link confirmLabFailure} sets the members that are not read-only. */
export interface LabFailureReport {
  readonly test: LabTest;
  readonly seed: bigint;
  /** The names of the disabled checks. */
  readonly without?: readonly string[];
  run: LabRun;
  /** The trace lines of the last events up to the failure, or why there are none. */
  lines: readonly string[];
  /** It is present for lab-style servers. */
  diagnosis?: LabDiagnosis;
  /** The path of the failure's file; null if there is none. */
  artefact: string | null;
  /** Whether the file holds a schedule, or only the test and the seed. */
  isSchedule: boolean;
  /** Why a pure peer's schedule, or any file at all, could not be written. */
  artefactError: RaftSimError | null;
}

/** Builds the report without running the peer. Writes its file, unless `directory` is null. */
export function reportLabFailure(
  subject: LabSubject,
  { test: name, seed, run }: LabFinding,
  directory: string | null,
): LabFailureReport {
  const test = registeredTest(name);
  const report = { ...NOT_WRITTEN, test, seed, run, without: subject.disabled, lines: [] };
  write(report, directory, labRunFile(subject, test, seed, run));
  return report;
}

/**
 * Repeats the run with a trace, and completes `report` and its file. Throws RaftSimError
 * E_NONDETERMINISM if the rerun differs; the report and its file remain valid.
 */
export async function confirmLabFailure(
  subject: LabSubject,
  report: LabFailureReport,
  directory: string | null,
): Promise<void> {
  const { test, seed, run } = report;
  const finding = { test: test.name, seed, run };
  const traced = await rerunLab(subject, 'trace', finding);
  if (traced instanceof RaftSimError) {
    if (traced.code === 'E_NONDETERMINISM') throw traced;
    report.lines = [`unknown, because the rerun failed: ${printable(describeRerunError(traced))}`];
    return;
  }
  report.lines = traced.lines;
  if (traced.run.hash !== run.hash) {
    report.run = traced.run;
    write(report, directory, labRunFile(subject, test, seed, traced.run));
  }
  if (subject.peer === null) {
    const diagnosis = await rerunLab(subject, 'diagnose', finding);
    report.diagnosis =
      diagnosis instanceof RaftSimError
        ? { conflict: describeRerunError(diagnosis), passesCourse: false }
        : diagnosis;
  }
  // A schedule does not include the test, so a failure that only the test has detected would pass there.
  if (directory === null || traced.decisions === null || report.run.violation === null) return;
  const file = await rerunLab(subject, 'schedule', { ...finding, ...traced });
  if (file instanceof RaftSimError) report.artefactError = file;
  else report.isSchedule = write(report, directory, file.text);
}

/** Reports and confirms a failure. Throws as {@link confirmLabFailure} does. */
export async function triageLabRun(
  subject: LabSubject,
  finding: LabFinding,
  directory: string | null,
): Promise<LabFailureReport> {
  const report = reportLabFailure(subject, finding, directory);
  await confirmLabFailure(subject, report, directory);
  return report;
}

interface TracedRun {
  readonly run: LabRun;
  readonly lines: readonly string[];
  /** Null unless the peer is pure. */
  readonly decisions: readonly Decision[] | null;
}

const LAB_RERUNS = {
  run: (subject: LabSubject, { test, seed }: LabRunId) =>
    subject.run(registeredTest(test), { seed: toSeed(seed) }),
  trace: traceFailure,
  diagnose: diagnoseLabFailure,
  schedule: labScheduleFile,
};

type LabReruns = typeof LAB_RERUNS;

/** About the length of the longest tests. It sets the bounds of a rerun. */
const MAX_TEST_EVENTS = 100_000;

/** Runs a lab test in the worker that can be dropped. Returns the error if that fails. */
export function rerunLab<N extends keyof LabReruns>(
  subject: LabSubject,
  step: N,
  input: Parameters<LabReruns[N]>[1],
): Promise<Awaited<ReturnType<LabReruns[N]>> | RaftSimError> {
  const source = `${input.test}, seed ${input.seed}`;
  const { name, peer } = subjectUnderTest();
  const { disabled } = subject;
  // A worker can load only the subject under test.
  return catchUserError(
    name === subject.name && peer === subject.peer
      ? inWorker('lab-rerun', { disabled }, { step, input }, source, MAX_TEST_EVENTS)
      : (LAB_RERUNS[step](subject, input as never) as never),
  );
}

/** The worker side of {@link rerunLab}. */
export const labRerunJobs = {
  run(
    { disabled }: Pick<LabSubject, 'disabled'>,
    { step, input }: { readonly step: keyof LabReruns; readonly input: LabFinding },
  ): Promise<object> {
    beginRun(0);
    return LAB_RERUNS[step](subjectUnderTest().without(disabled), input);
  },
};

async function traceFailure(subject: LabSubject, finding: LabFinding): Promise<TracedRun> {
  // A check may detect a failure after it happened, so omit later events. Times are exact to 1 us.
  const failedUs = Math.round((finding.run.report.failedAtMs ?? Infinity) * 1000);
  const kept = subject.peer === null ? ACTS_KEPT : EVENTS_KEPT;
  const last: (readonly string[])[] = [];
  const sink: LabTraceSink = (_number, lines, timeUs) => {
    if (timeUs <= failedUs) last.push(lines);
    if (last.length > kept) last.shift();
  };
  const { peer } = subject;
  const test = registeredTest(finding.test);
  const recorder = peer === null ? null : new DecisionRecorder<PeerMessage>(completePeer(peer));
  const recorded = await traceLab(subject, test, finding.seed, sink, recorder ?? undefined);
  const run = await requireSameRun(subject, finding, finding.run, recorded);
  return { run, lines: last.flat(), decisions: recorder?.decisions ?? null };
}

/** What is stored of a failure in order to rerun it. Plain data. */
export interface LabFailureNote extends LabRunId {
  /** The hash of the run. */
  readonly hash: string;
  /** A digest of {@link labSignatureOf}. */
  readonly signature: string;
  /** The directory of the failure's file. Set by merging. */
  readonly directory?: string | undefined;
}

export function toLabFailureNote({
  test: { name: test },
  seed,
  run,
}: LabFailureReport): LabFailureNote {
  return {
    test,
    seed,
    hash: run.hash,
    signature: shortDigest(labSignatureOf({ test, seed, run })),
  };
}

type Written = Pick<LabFailureReport, 'artefact' | 'isSchedule' | 'artefactError'>;

/** The file fields of a failure that has no file. */
export const NOT_WRITTEN: Written = { artefact: null, isSchedule: false, artefactError: null };

/** The name of the file of a failing run. */
export function labFileName({ test, seed }: LabRunId, hash: string): string {
  return `${test}-${seed}-${hash}.json`;
}

/** Returns whether the file was written. */
function write(report: LabFailureReport, directory: string | null, text: string): boolean {
  if (directory === null) return false;
  const { test, seed, run } = report;
  const name = labFileName({ test: test.name, seed }, run.hash);
  const path = resultOrError(() => writeArtefact(directory, name, text));
  if (path instanceof RaftSimError) report.artefactError = path;
  else report.artefact = path;
  return typeof path === 'string';
}

/** The text of a file that identifies a failing run by its test and seed. */
function labRunFile(subject: LabSubject, test: LabTest, seed: bigint, run: LabRun): string {
  const { hash, events: position, simulatedUs: timeUs } = run;
  const { property, kind, peer } = violationIn(test, run)!;
  return printLabRunFile({
    engine: thisEngine(),
    peer: originOf(subject),
    test,
    seed: toSeed(seed),
    without: subject.disabled,
    expect: {
      verdict: 'violation',
      property,
      kind,
      peer: peer === NONE ? null : peer,
      position,
      timeUs,
      hash,
      checkpoints: [],
    },
  });
}

/**
 * Failures with equal signatures are duplicates. A violation is the same in every test, whereas a
 * failed expectation is specific to its test.
 */
export function labSignatureOf({ test, run }: LabFinding): string {
  if (run.violation !== null) return symptomOf(run.violation);
  const words = (run.report.failure ?? '').replaceAll(/"[^"]*"/g, '#').replaceAll(/[0-9]+/g, '#');
  return `${test}: ${words}`;
}

/** The scenario that runs the peer under test without faults. */
const SCENARIO = 'calm';

/**
 * Converts a pure peer's lab run that violates an invariant to the text of a schedule file. The test's
 * script is replaced by decisions: what it did to the servers, and the outcome of every message.
 *
 * A lab service may take a snapshot in the middle of applying a batch, whereas the schedule takes
 * it afterwards. Throws RaftSimError E_TIMING if the outcome depends on this difference.
 */
async function labScheduleFile(
  subject: LabSubject,
  { test: name, seed, run, ...traced }: LabFinding & Partial<TracedRun>,
): Promise<{ readonly text: string }> {
  const [peer, without, decisions] = [subject.peer!, subject.disabled, traced.decisions!];
  const test = registeredTest(name);
  const config = withRules(withNonZeroLatency(labConfig(test.servers, LAB_RAFT)), { without });
  const world = { scenario: SCENARIO, seed: toSeed(seed), config, faults: [] };
  const decided = withDecisions(world, decisions, false);
  const { violation, inapplicable } = runSchedule(peer, decided);
  if (violation?.property !== run.violation!.property) {
    throw new RaftSimError('E_TIMING', {
      source: `${test.name}, seed ${seed}`,
      found: `${violation?.property ?? 'no violation'}, and ${inapplicable.length} decisions that do not apply`,
      expected: `${run.violation!.property} when the run is written down as decisions`,
      hint: 'This failure depends on when services take snapshots; run the test again to see it.',
    });
  }
  // This drops the decisions that did not apply.
  const { schedule } = toDecisions(peer, decided);
  return { text: printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule))) };
}
