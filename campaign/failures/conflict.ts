/** The conflict behind a failure, for reports, which have no recording at hand. */
import type { Peer } from '../../contract/peer.ts';
import { conflictOf, type Conflict } from '../../record/cause/conflict.ts';
import { Recording } from '../../record/recording.ts';
import type { RunResult } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

/** A recording holds every state. A report must not run out of memory for it. */
const MOST_EVENTS = 200_000;

/** Records the run that ended in `result`. Null if no two events are at odds in it, or if it cannot be recorded. */
export function conflictOfRun(peer: Peer, schedule: Schedule, result: RunResult): Conflict | null {
  const kind = result.violation?.kind;
  if (kind !== 'local' && kind !== 'end-to-end') return null;
  if (result.events > MOST_EVENTS || peer.states === 'unrepeatable') return null;
  return conflictOf(new Recording(peer, schedule, { strict: false }));
}
