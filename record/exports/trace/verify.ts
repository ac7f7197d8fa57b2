/** Verifies a trace by running its schedule again: the same code must take the same steps. */
import type { Peer, PeerMessage } from '../../../contract/peer.ts';
import { argumentsOf } from '../../../lib/arguments.ts';
import type { GeneratedSchedule, Schedule } from '../../../sim/schedule/schedule.ts';
import type { Seed } from '../../../sim/random/choose.ts';
import { Recording } from '../../recording.ts';
import { isRecordedCheck } from '../../../sim/check/external-checks.ts';
import {
  RELEASE,
  type Trace,
  type TraceEvent,
  type TraceHeader,
  type TraceViolation,
} from './trace.ts';
import { traceOf } from './from-recording.ts';
import { sameValue } from './value-json.ts';

/** Where a run diverges from its trace. */
export interface TraceDifference {
  /** The first event that differs, or the number of events if only the result does. */
  readonly event: number;
  /** The rolling hash after that event, or null if there is no such event. */
  readonly recorded: string | null;
  readonly found: string | null;
}

/**
 * Returns the schedule of a trace. The plan of a walk is not stored, so it is regenerated from the
 * seed with `draw`, the generator of the trace's scenario.
 */
export function scheduleOfTrace(
  { schedule, isWalk }: TraceHeader,
  draw: (seed: Seed, peers: number) => GeneratedSchedule,
): Schedule {
  if (!isWalk) return schedule;
  return { ...schedule, walk: draw(schedule.seed, schedule.config.peers).walk };
}

/**
 * Runs `schedule` with `peer` and returns the first difference from `trace`, or null if the run
 * matches everything that the trace covers. `schedule` is normally `trace.header.schedule`. If
 * `trace.header.isWalk`, add the `walk` that the scenario draws for the same seed.
 *
 * The trace of another release is compared only by its events' times, kinds and hashes, and by the
 * violated check. Its steps may differ although the peer has not changed.
 */
export function verifyTrace<S, M extends PeerMessage>(
  trace: Trace,
  peer: Peer<S, M>,
  schedule: Schedule,
): TraceDifference | null {
  argumentsOf('verifyTrace').object('trace', trace, 'header', 'events', 'keyframes');
  return compareTrace(trace, new Recording(peer, schedule));
}

/** Like {@link verifyTrace}, for a run that is already recorded. */
export function compareTrace(trace: Trace, recording: Recording): TraceDifference | null {
  const { from } = trace.header;
  const { events: recorded, violation, end } = trace;
  const before = trace.keyframes[0];
  const hashBefore = from === 0 ? before?.hash : recording.events[from - 1]?.hash;
  if (before !== undefined && before.hash !== hashBefore) {
    return { event: Math.max(0, from - 1), recorded: before.hash, found: hashBefore ?? null };
  }
  const isInside = from === 0 || from < recording.length;
  // Convert only the events that the trace covers.
  const to = end === null ? Math.max(from, from + recorded.length - 1) : undefined;
  const again = isInside ? traceOf(recording, { from, to }) : null;
  const isOtherRelease = trace.header.engine.version !== RELEASE;
  for (const [i, event] of recorded.entries()) {
    const found = again?.events[i];
    if (found !== undefined && (isOtherRelease ? sameStep : sameValue)(event, found)) continue;
    return { event: event.number, recorded: event.hash, found: found?.hash ?? null };
  }
  if (end === null) return null;
  const { result, length } = recording;
  const isSame =
    (isOtherRelease
      ? isRecordedCheck(again?.violation?.property, violation?.property)
      : sameValue(withoutProse(violation), withoutProse(again?.violation ?? null))) &&
    sameValue(end, again?.end ?? null) &&
    end.events === length;
  return isSame ? null : { event: end.events, recorded: end.hash, found: result.hash };
}

/** The wording of a violation may change between releases without any change in behaviour. */
function withoutProse(violation: TraceViolation | null): object | null {
  if (violation === null) return null;
  const { at, property, kind, node } = violation;
  return { at, property, kind, node };
}

/** Another release may describe the same step and state differently. */
function sameStep(a: TraceEvent, b: TraceEvent): boolean {
  return (['timeUs', 'name', 'node', 'message', 'hash'] as const).every((key) => a[key] === b[key]);
}
