/** Finds the cause of a replayed failure. A run that passes does not load this module. */
import type { Peer } from '../../../contract/peer.ts';
import { explainResult } from '../../../project/source/locate.ts';
import type { ReportOptions } from '../../../record/counterexample/report.ts';
import { unobserved } from '../../../sim/peer/printing.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { prepareHeapForRecording } from '../../options/recording-heap.ts';
import { conflictLines } from '../../output/violation.ts';

/** The lines that give the conflict of a run and its cause or suspects, if it has any. */
export function explainRun(
  peer: Peer,
  schedule: Schedule,
  result: RunResult,
  options: ReportOptions,
): readonly string[] {
  const { violation } = result;
  if (violation === null) return [];
  prepareHeapForRecording();
  const conflict = unobserved(() => explainResult(peer, schedule, result));
  // The facts of these failures only repeat the violation.
  const isRepeat = violation.kind === 'liveness' || violation.kind === 'contract';
  return conflictLines(
    typeof conflict === 'object' && conflict !== null && isRepeat
      ? { ...conflict, earlier: null }
      : conflict,
    options,
  );
}
