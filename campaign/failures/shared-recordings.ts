/** Lets the stages of a report share their recordings, because one run of a stall can take many seconds. */
import { isDeepStrictEqual } from 'node:util';
import type { Peer } from '../../contract/peer.ts';
import { runOfRecording } from '../../project/files/checkpointed-run.ts';
import { recordRun, type RecordedRun } from '../../project/files/recorded-run.ts';
import { Recording } from '../../record/recording.ts';
import { recordPlainly, unreadBySearch, type Recorder } from '../../search/shrink/trial.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

/** The failure that this thread has recorded last. It is kept until the next shrink starts. */
let kept: { readonly key: unknown; readonly recording: Recording } | undefined;
const frozenRuns = new WeakMap<Schedule, RecordedRun>();

/** Returns what `recordRun` does, and keeps the recording for {@link recordForShrink}. */
export function recordAndKeep(peer: Peer, schedule: Schedule): RecordedRun {
  const unread = unreadBySearch(peer);
  kept = { key: [peer, schedule, unread], recording: new Recording(peer, schedule, { unread }) };
  return runOfRecording(kept.recording);
}

/** A whole stall is recorded with frozen values, so that {@link frozenRunOf} need not repeat it. */
export const recordForShrink: Recorder = (peer, schedule, unread, isWholeStall) => {
  const known = kept;
  kept = undefined;
  const isKnown = isDeepStrictEqual(known?.key, [peer, schedule, unread]);
  if (isKnown || isWholeStall) {
    const recording = isKnown ? known!.recording : new Recording(peer, schedule, { unread });
    frozenRuns.set(schedule, runOfRecording(recording));
    // Freezing may have caused this violation, and the candidates run without it.
    if (recording.violation?.kind !== 'contract') return recording;
  }
  return recordPlainly(peer, schedule, unread, isWholeStall);
};

/** Returns what `recordRun` does for a result of a shrink. */
export function frozenRunOf(peer: Peer, schedule: Schedule): RecordedRun {
  return frozenRuns.get(schedule) ?? recordRun(peer, schedule);
}
