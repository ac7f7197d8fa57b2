/**
 * Triages a failing run. Reruns it with recording, collects the last events and the active faults,
 * checks whether a local violation leads to an end-to-end one, and writes the schedule file.
 */
import type { Peer } from '../../contract/peer.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { writeArtefact } from '../../project/files/artefact.ts';
import {
  decidedRun,
  fileOfRun,
  recordRun,
  type RecordedRun,
} from '../../project/files/recorded-run.ts';
import { conflictOf, type Conflict } from '../../record/cause/conflict.ts';
import { TraceLines } from '../../record/format/trace-lines.ts';
import { Recording } from '../../record/recording.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { formatSeed } from '../../sim/random/choose.ts';
import type { RunResult } from '../../sim/run.ts';
import { withRules, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { toSeed } from '../engine/seeds.ts';
import { findDivergence, nondeterminismError } from './nondeterminism.ts';

const LINES_KEPT = 12;

/** The result of one seed's run. Plain data. */
export interface SeedResult {
  readonly seed: bigint;
  readonly peers: number;
  readonly result: RunResult;
}

/** The outcome of the same schedule when only end-to-end invariants are checked. */
export interface EndToEndView {
  /** The end-to-end (or liveness, or contract) violation, or null if the run ends without one. */
  readonly violation: Violation | null;
  readonly events: number;
  readonly simulatedUs: number;
}

export interface FailureReport {
  readonly scenario: string;
  readonly seed: bigint;
  /** The name of the regression that failed; undefined for a generated run. */
  readonly regression?: string | undefined;
  readonly peers: number;
  readonly schedule: Schedule;
  readonly result: RunResult;
  readonly violation: Violation;
  /** The events that contradict each other, if any. */
  readonly conflict: Conflict | null;
  /** The last events, one line each. */
  readonly lines: readonly string[];
  /** The faults active at the end, from the timeline or from adversaries. */
  readonly faultsInEffect: readonly Fault[];
  /** The configured conditions of the network, disks and clocks, described for the report. */
  readonly conditions: readonly string[];
  /** Only for local violations. */
  readonly endToEnd: EndToEndView | null;
  /** The path of the schedule file, or the reason why it could not be written. */
  readonly artefact: string | null;
  readonly artefactError: RaftSimError | null;
}

/** Triages a seed's failure. Throws as {@link reportFailure} does. */
export function triage(scenario: Scenario, finding: SeedResult, directory: string): FailureReport {
  const { peers, result } = finding;
  const seed = toSeed(finding.seed);
  const schedule: Schedule = { scenario: scenario.name, seed, ...scenario.draw(seed, peers) };
  const source = `seed ${finding.seed} (${scenario.name}, ${peers} servers)`;
  return reportFailure(scenario, { schedule, result, source }, directory);
}

/** A run with a violation. */
export interface FailingRun {
  readonly schedule: Schedule;
  /** The result of the original run. */
  readonly result: RunResult;
  readonly source: string;
}

/** Throws RaftSimError E_NONDETERMINISM if the rerun differs, and Error if the run did not fail. */
export function reportFailure(
  scenario: Scenario,
  run: FailingRun,
  directory: string,
): FailureReport {
  const { schedule, source } = run;
  const trace = new TraceLines(completePeer(scenario.peer), { keep: LINES_KEPT });
  const recorded = recordRun(scenario.peer, schedule, { trace });
  // The rerun freezes values. A peer that mutates its input may have failed differently before.
  const impure = recorded.result.violation?.kind === 'contract';
  const result = impure ? recorded.result : run.result;
  const { violation } = result;
  if (violation === null) throw new Error('reportFailure: the run has no violation');
  if (recorded.result.hash !== result.hash) {
    throw nondeterminismError({
      source,
      first: describeOutcome(result),
      second: describeOutcome(recorded.result),
      parting: findDivergence(scenario.peer, schedule),
    });
  }
  return {
    scenario: scenario.name,
    seed: BigInt(formatSeed(schedule.seed)),
    peers: schedule.config.peers,
    schedule,
    result,
    violation,
    conflict: conflictOfRun(scenario.peer, schedule, result),
    lines: trace.lines(),
    faultsInEffect: trace.faultsInEffect(),
    conditions: describeConditions(schedule.config),
    endToEnd: violation.kind === 'local' ? endToEndView(scenario, schedule) : null,
    ...writeFailure(scenario, schedule, recorded, violation, directory),
  };
}

function describeOutcome({ hash, events }: RunResult): string {
  return `hash ${hash} after ${events} events`;
}

function endToEndView(scenario: Scenario, schedule: Schedule): EndToEndView {
  const config = withRules(schedule.config, { checks: 'end-to-end' });
  const { result } = recordRun(scenario.peer, { ...schedule, config });
  const { violation, events, simulatedUs } = result;
  return { violation, events, simulatedUs };
}

function writeFailure(
  scenario: Scenario,
  schedule: Schedule,
  recorded: RecordedRun,
  violation: Violation,
  directory: string,
): Pick<FailureReport, 'artefact' | 'artefactError'> {
  try {
    const run = decidedRun(scenario.peer, schedule, recorded);
    const text = printScheduleFile(fileOfRun(scenario.peer, run.schedule, run.recorded));
    const name = failureFileName(violation.property, run.recorded.result.hash);
    return { artefact: writeArtefact(directory, name, text), artefactError: null };
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    return { artefact: null, artefactError: error };
  }
}

/** For example, `election-safety-0123456789abcdef.json`. The same failure gets the same name. */
export function failureFileName(property: string, hash: string, extension = 'json'): string {
  return `${property.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-')}-${hash}.${extension}`;
}

function describeConditions(config: SimulationConfig): readonly string[] {
  const { network, disk, clocks, adversaries } = config;
  const words: string[] = [];
  if (network.lossPpm > 0) words.push(`${share(network.lossPpm)} of messages lost`);
  if (network.duplicatePpm > 0) words.push(`${share(network.duplicatePpm)} duplicated`);
  if (network.stragglerPpm > 0)
    words.push(`${share(network.stragglerPpm)} late by up to ${network.stragglerMaxUs / 1000} ms`);
  if (disk.onCrash === 'lose') words.push('crashes lose unfinished writes');
  if (disk.onCrash === 'tear') words.push('crashes lose and tear unfinished writes');
  if (clocks.ratePpm.some((rate) => rate !== 0))
    words.push(`clock rates (ppm) ${clocks.ratePpm.join(' ')}`);
  for (const { name } of adversaries) words.push(`adversary ${name}`);
  return words;
}

function share(ppm: number): string {
  return `${ppm / 10_000} %`;
}

/** A recording holds every state, and a report must not run out of memory for it. */
const MAX_RECORDED_EVENTS = 200_000;

/**
 * Records the run that ended in `result` and finds the conflicting events. Null if there are none,
 * or if the run cannot be recorded.
 */
export function conflictOfRun(peer: Peer, schedule: Schedule, result: RunResult): Conflict | null {
  const kind = result.violation?.kind;
  if (kind !== 'local' && kind !== 'end-to-end') return null;
  if (result.events > MAX_RECORDED_EVENTS || peer.states === 'unrepeatable') return null;
  return conflictOf(new Recording(peer, schedule, { strict: false }));
}

/** Completes a report after it has been announced. {@link reportFailure} leaves nothing to do. */
export function confirmFailure(_scenario: Scenario, _report: FailureReport): Promise<void> {
  return Promise.resolve();
}
