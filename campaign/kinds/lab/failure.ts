/**
 * Triages a failing lab run: reruns it with a trace, keeps the last events before the failure, and
 * writes a file that other commands can open. The file is a schedule if possible, and otherwise
 * names the test and the seed.
 */
import { createHash } from 'node:crypto';
import { NONE, type PeerMessage, type Peer } from '../../../contract/peer.ts';
import { LAB_RAFT, labConfig } from '../../../lab/cluster/simulated-cluster.ts';
import { violationIn } from '../../../lab/record.ts';
import type { LabTest } from '../../../lab/suite/lab-test.ts';
import type { LabRun } from '../../../lab/run.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import type { LabSubject } from '../../../project/config/lab-subject.ts';
import { originOf } from '../../../project/config/under-test.ts';
import { writeArtefact } from '../../../project/files/artefact.ts';
import { printLabRunFile } from '../../../project/files/lab-run-file.ts';
import { fileOfRun, recordRun, thisEngine } from '../../../project/files/recorded-run.ts';
import { signatureOf } from '../../../sim/check/signature.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { runSchedule } from '../../../sim/run.ts';
import type { Decision } from '../../../sim/schedule/decision.ts';
import { printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { withRules } from '../../../sim/schedule/config.ts';
import { DecisionRecorder } from '../../../sim/scheduler/decisions/decision-recorder.ts';
import { withNonZeroLatency, withDecisions, toDecisions } from '../../../sim/to-decisions.ts';
import { toSeed } from '../../engine/seeds.ts';
import { registeredTest, type LabFinding, type LabRunId } from './runs.ts';
import { requireSameRun, traceLab, type LabTraceSink } from './trace.ts';

/** How many events before a failure are reported. */
const EVENTS_KEPT = 12;
/** The same for lab-style peers, whose trace lines are smaller units: one call or one write. */
const ACTS_KEPT = 24;

export interface LabFailureReport {
  readonly test: LabTest;
  readonly seed: bigint;
  readonly run: LabRun;
  /** The names of the disabled checks. */
  readonly without?: readonly string[];
  /** The trace lines of the last events up to the failure. */
  readonly lines: readonly string[];
  /** The path of the failure's file; null if there is none. */
  readonly artefact: string | null;
  /** Whether the file holds a schedule, or only the test and the seed. */
  readonly isSchedule: boolean;
  /** Why a pure peer's schedule, or any file at all, could not be written. */
  readonly artefactError: RaftSimError | null;
}

/**
 * Writes the failure's file to `directory`, unless that is null. Throws RaftSimError
 * E_NONDETERMINISM if the rerun differs.
 */
export async function triageLabRun(
  subject: LabSubject,
  finding: LabFinding,
  directory: string | null,
): Promise<LabFailureReport> {
  const { seed } = finding;
  const test = registeredTest(finding.test);
  // A check may detect a failure after it happened, so omit later events. Times are exact to 1 us.
  const failedUs = Math.round((finding.run.report.failedAtMs ?? Infinity) * 1000);
  const kept = subject.peer === null ? ACTS_KEPT : EVENTS_KEPT;
  const last: (readonly string[])[] = [];
  const sink: LabTraceSink = (_number, lines, timeUs) => {
    if (timeUs <= failedUs) last.push(lines);
    if (last.length > kept) last.shift();
  };
  const { peer } = subject;
  const recorder = peer === null ? null : new DecisionRecorder<PeerMessage>(completePeer(peer));
  const recorded = await traceLab(subject, test, seed, sink, recorder ?? undefined);
  const run = await requireSameRun(subject, finding, finding.run, recorded);
  const schedule = (): string | null =>
    peer === null || recorder === null
      ? null
      : labScheduleFile(peer, test, seed, run, recorder.decisions, subject.disabled);
  const labRun = (): string => labRunFile(subject, test, seed, run);
  return {
    test,
    seed,
    run,
    without: subject.disabled,
    lines: last.flat(),
    ...(directory === null ? NOT_WRITTEN : write(directory, finding, run.hash, schedule, labRun)),
  };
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
  const signature = createHash('sha256').update(labSignatureOf({ test, seed, run })).digest('hex');
  return { test, seed, hash: run.hash, signature: signature.slice(0, 16) };
}

type Written = Pick<LabFailureReport, 'artefact' | 'isSchedule' | 'artefactError'>;

/** The file fields of a failure that has no file. */
export const NOT_WRITTEN: Written = { artefact: null, isSchedule: false, artefactError: null };

/** Writes the schedule, or if there is none, the test and the seed. */
function write(
  directory: string,
  { test, seed }: LabRunId,
  hash: string,
  schedule: () => string | null,
  labRun: () => string,
): Written {
  let artefactError: RaftSimError | null = null;
  const attempt = (text: () => string | null): string | null => {
    try {
      const content = text();
      if (content === null) return null;
      return writeArtefact(directory, `${test}-${seed}-${hash}.json`, content);
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      artefactError = error;
      return null;
    }
  };
  const path = attempt(schedule);
  if (path !== null) return { artefact: path, isSchedule: true, artefactError };
  return { artefact: attempt(labRun), isSchedule: false, artefactError };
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
  if (run.violation !== null) return signatureOf(run.violation);
  const words = (run.report.failure ?? '').replaceAll(/"[^"]*"/g, '#').replaceAll(/[0-9]+/g, '#');
  return `${test}: ${words}`;
}

/** The scenario that runs the peer under test without faults. */
const SCENARIO = 'calm';

/**
 * Converts a pure peer's lab run to the text of a schedule file. The test's script is replaced by
 * decisions: what it did to the servers, and the outcome of every message. Decisions have no times,
 * so a test that timed out becomes a run that ends where the test gave up.
 *
 * A lab service may take a snapshot in the middle of applying a batch, whereas the schedule takes
 * it afterwards. Throws RaftSimError E_TIMING if the outcome depends on this difference.
 */
function labScheduleFile(
  peer: Peer,
  test: LabTest,
  seed: bigint,
  run: LabRun,
  decisions: readonly Decision[],
  without: readonly string[] = [],
): string {
  const config = withRules(withNonZeroLatency(labConfig(test.servers, LAB_RAFT)), { without });
  const world = { scenario: SCENARIO, seed: toSeed(seed), config, faults: [] };
  const decided = withDecisions(world, decisions, false);
  const { violation, inapplicable } = runSchedule(peer, decided);
  const isSame = violation?.property === run.violation?.property;
  if (
    !isSame ||
    (violation === null && !inapplicable.every(({ decision }) => isOfDisk(decision)))
  ) {
    throw new RaftSimError('E_TIMING', {
      source: `${test.name}, seed ${seed}`,
      found: `${violation?.property ?? 'no violation'}, and ${inapplicable.length} decisions that do not apply`,
      expected: `${run.violation?.property ?? 'no violation'} when the run is written down as decisions`,
      hint: 'This failure depends on when services take snapshots; run the test again to see it.',
    });
  }
  // This drops the decisions that did not apply.
  const { schedule } = toDecisions(peer, decided);
  return printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule)));
}

/** These decisions may not apply, because a redundant snapshot is neither taken nor written. */
function isOfDisk(decision: Decision): boolean {
  return decision.do === 'snapshot' || decision.do === 'persist';
}
