/**
 * Explains a liveness failure from the beginning of its run, when an interrupt leaves no time for all of
 * it.
 *
 * Such a report has the history of the first few election timeouts, without the rows `Awaited` and
 * `Repeats` and the final states. An interrupted command has 20 seconds to finish. If it is already
 * shrinking and a whole run takes longer than that, the report has no history.
 */
import type { Peer } from '../../contract/peer.ts';
import { hashAt } from '../../project/files/decided-run.ts';
import { locateConflict } from '../../project/source/locate.ts';
import type { Conflict } from '../../record/cause/conflict-type.ts';
import { Recording } from '../../record/recording.ts';
import { previewsOf, WHOLE, withCut } from '../../search/shrink/early-cut.ts';
import { symptomOf } from '../../sim/check/signature.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { beginRun } from '../watchdog/status.ts';

/**
 * Uses the shortest preview that fails alike, and whose history consists of events of the real run. The
 * result omits the counts and final states, which are only the preview's. Returns null if no preview fits.
 */
export function explainPreview(
  peer: Peer,
  schedule: Schedule,
  violation: Violation,
): Conflict | null {
  for (const preview of previewsOf(peer, schedule, violation).slice(0, -1)) {
    const recording = new Recording(peer, withCut(schedule, { ...WHOLE, preview }), {
      strict: false,
    });
    if (recording.violation === null || symptomOf(recording.violation) !== symptomOf(violation))
      continue;
    beginRun(1, true);
    const {
      repeats: _,
      waits: _waits,
      configurations: _members,
      ...conflict
    } = locateConflict(recording)!;
    const named = [...(conflict.history?.rows ?? []), ...conflict.suspects];
    const last = Math.max(0, ...named.map(({ event }) => event));
    if (hashAt(peer, schedule, last + 1) !== recording.events[last]?.hash) continue;
    return { ...conflict, ...(conflict.stall && { stall: { awaited: null, servers: [] } }) };
  }
  return null;
}
