/** Finds the cause of a replayed failure. A run that passes does not load this module. */
import type { Peer } from '../../../contract/peer.ts';
import { explainResult } from '../../../project/source/locate.ts';
import { lookAtLines, type ReportOptions } from '../../../record/counterexample/report.ts';
import { unobserved } from '../../../sim/peer/printing.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { prepareHeapForRecording } from '../../options/recording-heap.ts';
import { conflictLines } from '../../output/violation.ts';
import type { Explanation } from './report.ts';

/** The function to look at, and the conflict of a failed run with its cause or suspects. */
export function explainRun(
  peer: Peer,
  schedule: Schedule,
  result: RunResult,
  options: ReportOptions,
): Explanation {
  const { kind } = result.violation!;
  prepareHeapForRecording();
  const conflict = unobserved(() => explainResult(peer, schedule, result));
  // The facts of these failures only repeat the violation.
  const isRepeat = kind === 'liveness' || kind === 'contract';
  const details = conflictLines(
    typeof conflict === 'object' && conflict !== null && isRepeat
      ? { ...conflict, earlier: null }
      : conflict,
    options,
  );
  return { lookAt: lookAtLines(conflict, options.columns), details };
}
