/** The diagnosis of a failed run, as the message of a test prints it. */
import type { Peer } from '../contract/index.ts';
import { COLUMNS, wrapBelow } from '../lib/wrap.ts';
import { locateConflict } from '../project/source/locate.ts';
import { diagnosisRows } from '../record/cause/conflict.ts';
import { Recording } from '../record/recording.ts';
import type { RunResult } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';

/** Jest indents the cause of fast-check's error by ten columns. */
export const WIDTH = COLUMNS - 10;

/** A recording holds every state, so a longer run gets no diagnosis. */
const MAX_RECORDED_EVENTS = 200_000;

/** The cause or the suspects of a run that was not shrunk, with their lines of code. */
export function diagnosisLines(
  peer: Peer,
  schedule: Schedule,
  { events, hash }: RunResult,
): string[] {
  if (events > MAX_RECORDED_EVENTS || peer.states === 'unrepeatable') return [];
  const recording = new Recording(peer, schedule, { strict: false });
  const conflict = recording.result.hash === hash ? locateConflict(recording) : null;
  const lines = (conflict === null ? [] : diagnosisRows(conflict)).flatMap(
    ({ label, text, below }) => [
      ...wrapBelow(`${label}: ${text}`, 2, WIDTH),
      ...below(WIDTH - 2).map((line) => `  ${line}`),
    ],
  );
  return lines.length === 0 ? [] : [...lines, ''];
}
