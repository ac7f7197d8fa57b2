/** The diagnosis of a failed run, as the message of a test prints it. */
import type { Peer } from '../contract/index.ts';
import { explainResult } from '../project/source/locate.ts';
import { findingLines } from '../record/counterexample/report.ts';
import type { RunResult } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';

/** The cause and the history of a run that was not shrunk. */
export function diagnosisLines(
  peer: Peer,
  schedule: Schedule,
  result: RunResult,
  peerModule?: string,
): string[] {
  if (result.violation === null) return [];
  const lines = findingLines(explainResult(peer, schedule, result, { peerModule }));
  return lines.length === 0 ? [] : [...lines, ''];
}
