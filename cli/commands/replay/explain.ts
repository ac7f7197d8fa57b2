/** Finds the cause of a replayed failure. A run that passes does not load this module. */
import type { Peer } from '../../../contract/peer.ts';
import { locateConflict } from '../../../project/source/locate.ts';
import type { ReportOptions } from '../../../record/counterexample/report.ts';
import { Recording } from '../../../record/recording.ts';
import { unobserved } from '../../../sim/peer/printing.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { prepareHeapForRecording } from '../../options/recording-heap.ts';
import { conflictLines } from '../../output/violation.ts';

/** A recording holds every event, so a longer run is not explained. */
const MAX_EXPLAINED_EVENTS = 200_000;

/** The lines that give the conflict of a run and its cause or suspects, if it has any. */
export function explainRun(
  peer: Peer,
  schedule: Schedule,
  { violation, events, hash }: RunResult,
  options: ReportOptions,
): readonly string[] {
  if (violation === null || events > MAX_EXPLAINED_EVENTS || peer.states === 'unrepeatable')
    return [];
  prepareHeapForRecording();
  const conflict = unobserved(() => {
    const unfrozen = new Recording(peer, schedule, { strict: false });
    // If only freezing has exposed the violation, the unfrozen run is another run.
    return violation.kind === 'contract' && unfrozen.result.hash !== hash
      ? null
      : locateConflict(unfrozen);
  });
  // The facts of these failures only repeat the violation.
  const isRepeat = violation.kind === 'liveness' || violation.kind === 'contract';
  return conflictLines(
    conflict !== null && isRepeat ? { ...conflict, earlier: null } : conflict,
    options,
  );
}
