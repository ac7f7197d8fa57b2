/**
 * Looks into a failing run of the lab: runs it again with a trace, keeps the last events before it failed, and writes a file
 * that other commands open: a schedule, or if it cannot be one, the test and the seed.
 */
import { createHash } from 'node:crypto';
import { NONE, type PeerMessage, type Peer } from '../../../contract/peer.ts';
import { LAB_RAFT, labConfig } from '../../../lab/cluster/simulated-cluster.ts';
import { violationIn } from '../../../lab/record.ts';
import type { LabTest } from '../../../lab/report/lab-test.ts';
import type { LabRun } from '../../../lab/run.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import type { LabSubject } from '../../../project/config/lab-subject.ts';
import { originOf } from '../../../project/config/under-test.ts';
import { writeArtefact } from '../../../project/files/artefact.ts';
import { printLabRunFile } from '../../../project/files/lab-run-file.ts';
import { fileOfRun, recordRun } from '../../../project/files/recorded-run.ts';
import { thisEngine } from '../../../project/files/version.ts';
import { signatureOf } from '../../../sim/check/signature.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { runSchedule } from '../../../sim/run.ts';
import type { Decision } from '../../../sim/schedule/decision.ts';
import { printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { withRules } from '../../../sim/schedule/rule-choice.ts';
import { DecisionRecorder } from '../../../sim/scheduler/decisions/decision-recorder.ts';
import { takingTime, withDecisions, writeDown } from '../../../sim/write-down.ts';
import { toSeed } from '../../engine/seeds.ts';
import { registeredTest, type LabFinding, type LabRunId } from './runs.ts';
import { sameRun, traceLab, type LabTraceSink } from './trace.ts';

/** Events before a failure that are told. */
const EVENTS_KEPT = 12;
/** Of peers in the lab's own style, where a line tells less than an event of others: a call or a write. */
const ACTS_KEPT = 24;

export interface LabFailureReport {
  readonly test: LabTest;
  readonly seed: bigint;
  readonly run: LabRun;
  /** The names of the disabled checks. */
  readonly without?: readonly string[];
  /** The last events up to the failure, one line each, and what belongs to them. */
  readonly lines: readonly string[];
  /** Where the file is that other commands open; null: there is none. */
  readonly artefact: string | null;
  /** Whether it holds a schedule, or names the test and the seed only. */
  readonly isSchedule: boolean;
  /** Why there is no schedule of a pure peer, or no file at all. */
  readonly artefactError: RaftSimError | null;
}

/**
 * Throws RaftSimError E_NONDETERMINISM if the run comes out differently than before. `directory` is where the file goes;
 * null: nowhere.
 */
export async function investigateLab(
  subject: LabSubject,
  finding: LabFinding,
  directory: string | null,
): Promise<LabFailureReport> {
  const { seed } = finding;
  const test = registeredTest(finding.test);
  // A failure that a later check has noticed lies behind us by then. The time is told to the microsecond.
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
  const run = await sameRun(subject, finding, finding.run, recorded);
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

/** What is kept of a failure to look into it again. Plain data. */
export interface LabFailureNote extends LabRunId {
  /** Hash of the run. */
  readonly hash: string;
  /** A digest of {@link labSignatureOf}. */
  readonly signature: string;
  /** Where its file is, of merged results. */
  readonly directory?: string | undefined;
}

export function labNoteOf({ test: { name: test }, seed, run }: LabFailureReport): LabFailureNote {
  const signature = createHash('sha256').update(labSignatureOf({ test, seed, run })).digest('hex');
  return { test, seed, hash: run.hash, signature: signature.slice(0, 16) };
}

type Written = Pick<LabFailureReport, 'artefact' | 'isSchedule' | 'artefactError'>;

/** Of a failure that goes to no file. */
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

/** The text of a file that names the run, which has failed. */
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
 * Failures with the same signature are taken for one. A broken property is one wherever it shows; what a test expected
 * means something in that test only.
 */
export function labSignatureOf({ test, run }: LabFinding): string {
  if (run.violation !== null) return signatureOf(run.violation);
  const words = (run.report.failure ?? '').replaceAll(/"[^"]*"/g, '#').replaceAll(/[0-9]+/g, '#');
  return `${test}: ${words}`;
}

/**
 * A run of the lab as a schedule file, which every command for recorded runs opens. The test's script is no part of it:
 * what it did to the servers, and what became of all messages, is there as decisions.
 *
 * Only runs of pure peers can be written down so. Time is lost, as in all decisions: a test that failed because something
 * took too long becomes a run that ends where the test gave up.
 */

/** The scenario whose servers are the peer under test, and in which nothing else happens. */
const SCENARIO = 'calm';

/**
 * The text of the file. A service of the lab may capture a snapshot in the middle of what it applies; in the file it does so
 * behind that. Throws RaftSimError E_TIMING if the run hangs on the difference.
 */
export function labScheduleFile(
  peer: Peer,
  test: LabTest,
  seed: bigint,
  run: LabRun,
  decisions: readonly Decision[],
  without: readonly string[] = [],
): string {
  const config = withRules(takingTime(labConfig(test.servers, LAB_RAFT)), { without });
  const world = { scenario: SCENARIO, seed: toSeed(seed), config, faults: [] };
  const told = withDecisions(world, decisions, false);
  const { violation, inapplicable } = runSchedule(peer, told);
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
  // Without the decisions that did not apply.
  const { schedule } = writeDown(peer, told);
  return printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule)));
}

/** A snapshot that has nothing to add is not taken, and not written. */
function isOfDisk(decision: Decision): boolean {
  return decision.do === 'snapshot' || decision.do === 'persist';
}
