/** The diagnosis of a failed run, as the message of a test prints it. */
import type { Peer } from '../contract/index.ts';
import { locateConflict } from '../project/source/locate.ts';
import { findingLines } from '../record/counterexample/report.ts';
import { Recording } from '../record/recording.ts';
import type { RunResult } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';

/** A recording holds every state, so a longer run gets no diagnosis. */
const MAX_RECORDED_EVENTS = 200_000;

/** The cause and the history of a run that was not shrunk. */
export function diagnosisLines(
  peer: Peer,
  schedule: Schedule,
  { events, hash }: RunResult,
  peerModule?: string,
): string[] {
  if (events > MAX_RECORDED_EVENTS || peer.states === 'unrepeatable') return [];
  const recording = new Recording(peer, schedule, { strict: false });
  const conflict = recording.result.hash === hash ? locateConflict(recording, peerModule) : null;
  const lines = findingLines(conflict);
  return lines.length === 0 ? [] : [...lines, ''];
}
