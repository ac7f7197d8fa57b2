/** Converts a run to a form that a file can hold. A passing seed does not load this module, nor the parser. */
import type { Peer } from '../../contract/peer.ts';
import { RaftSimError, resultOrError } from '../../lib/errors.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';
import {
  parseScheduleFile,
  printScheduleFile,
  type ScheduleFile,
} from '../../sim/schedule/file/schedule-file.ts';
import { MAX_EVENTS } from '../../sim/schedule/file/schema.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { conversionsOf } from '../../sim/to-decisions.ts';
import { fileOfRun, recordRun, type RecordedRun } from './recorded-run.ts';

/** A run in a form that a schedule file can store. */
export interface DecidedRun {
  readonly schedule: Schedule;
  readonly recorded: RecordedRun;
}

/**
 * Converts a walk to the decisions that it took, which keep their meaning when the strategies
 * change. A hand-built schedule is converted too if no file can hold it, as with a fractional time.
 * `execute` runs each conversion. Throws RaftSimError E_TIMING if the decisions of a walk give another verdict.
 */
export function decidedRun(
  peer: Peer,
  given: Schedule,
  recorded: RecordedRun,
  execute = recordRun,
): DecidedRun {
  // A file may not ask for more events, and a limit that the run has not reached can be lowered.
  const most = Math.max(MAX_EVENTS, recorded.result.events + 1);
  const schedule = given.config.limits.maxEvents > most ? withMaxEvents(given, most) : given;
  const isWalk = schedule.walk !== undefined;
  if (!isWalk && readError(fileOfRun(peer, schedule, recorded)) === null)
    return { schedule, recorded };
  const { violation } = recorded.result;
  const decided = closestConversion(peer, schedule, violation, execute);
  const { violation: other } = decided.recorded.result;
  if (other?.property === violation?.property) return decided;
  if (!isWalk) return { schedule, recorded };
  throw new RaftSimError('E_TIMING', {
    source: `seed ${tokenOf(schedule)}`,
    found: describeViolation(other),
    expected: `${describeViolation(violation)} when the walk is converted to decisions`,
    hint: 'This failure depends on how long things take after the faults stop; replay it by its seed.',
  });
}

/** Returns the error with which readers would reject `file`, or null. */
export function readError(file: ScheduleFile): RaftSimError | null {
  const read = resultOrError(() => parseScheduleFile(printScheduleFile(file), 'the schedule'));
  return read instanceof RaftSimError ? read : null;
}

/** Records the simplest conversion that has the walk's violation, or else the one that is closest to it. */
function closestConversion(
  peer: Peer,
  walk: Schedule,
  violation: Violation | null,
  execute: typeof recordRun,
): DecidedRun {
  const record = (schedule: Schedule): DecidedRun => ({
    schedule,
    recorded: execute(peer, schedule),
  });
  if (violation === null) return record(conversionsOf(peer, walk).plain);
  const failsAlike = ({ recorded: { result } }: DecidedRun): boolean =>
    result.violation !== null && signatureOf(result.violation) === signatureOf(violation);
  // A stall usually needs only the decisions before its heal phase, which is most of the run.
  if (violation.kind === 'liveness') {
    const run = record(beforeHeal(peer, walk).schedule);
    if (failsAlike(run)) return run;
  }
  const { candidates, plain } = conversionsOf(peer, walk);
  for (const candidate of candidates) {
    const run = record(candidate);
    if (failsAlike(run)) return run;
  }
  return record(plain);
}

/** Converts a walk without running its heal phase, which begins at `position`. */
function beforeHeal(peer: Peer, walk: Schedule): { schedule: Schedule; position: number } {
  const simulation = simulate({ peer, ...walk });
  simulation.runUntil(1, () => simulation.recovery.stage !== 'faults');
  const { position } = simulation;
  const { plain } = conversionsOf(peer, withMaxEvents(walk, position));
  return { schedule: withMaxEvents(plain, walk.config.limits.maxEvents), position };
}

const COMPARED_HEAL_EVENTS = 200;

/** Converts a stall when there is no time for a whole run. Returns null if its heal phase then begins differently. */
export function decidedStall(peer: Peer, walk: Schedule): Schedule | null {
  const { schedule, position } = beforeHeal(peer, walk);
  const end = position + COMPARED_HEAL_EVENTS;
  return hashAt(peer, schedule, end) === hashAt(peer, walk, end) ? schedule : null;
}

/** Runs the first `events` events of a schedule, and returns their hash. */
export function hashAt(peer: Peer, schedule: Schedule, events: number): string {
  const simulation = simulate({ peer, ...schedule });
  simulation.runTo(events);
  return simulation.hash.digest();
}

function withMaxEvents(schedule: Schedule, maxEvents: number): Schedule {
  const { config } = schedule;
  return { ...schedule, config: { ...config, limits: { ...config.limits, maxEvents } } };
}

function describeViolation(violation: Violation | null): string {
  return violation === null ? 'no violation' : `a violation of ${violation.property}`;
}
