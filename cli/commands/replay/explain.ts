/** Finds the cause of a replayed failure. A run that passes does not load this module. */
import type { Peer } from '../../../contract/peer.ts';
import { explainResult } from '../../../project/source/locate.ts';
import { unobserved } from '../../../sim/peer/printing.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { prepareHeapForRecording } from '../../options/recording-heap.ts';
import type { Terminal } from '../../output/terminal.ts';
import { printDiagnosis } from '../../output/violation.ts';

/** Prints the violation of a failed run, with its conflict and its cause or suspects. */
export function explainRun(
  terminal: Terminal,
  peer: Peer,
  schedule: Schedule,
  result: RunResult,
  options: Parameters<typeof printDiagnosis>[3],
): void {
  const { kind } = result.violation!;
  prepareHeapForRecording();
  const conflict = unobserved(() => explainResult(peer, schedule, result));
  // The facts of these failures only repeat the violation.
  const isRepeat = kind === 'liveness' || kind === 'contract';
  const shown =
    typeof conflict === 'object' && conflict !== null && isRepeat
      ? { ...conflict, earlier: null }
      : conflict;
  printDiagnosis(terminal, result.violation!, shown, options);
}
