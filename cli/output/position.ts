/** Says where in a run its violation is. */
import type { Schedule } from '../../sim/schedule/schedule.ts';
import type { RunOutcome } from '../../sim/run.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { formatMicros } from '../../record/format/format.ts';
import { grouped } from './format.ts';

/** `at event #432, 1.973996s into the run`. The time is omitted for a run without a clock. */
export function describePosition(
  { walk, decisions }: Schedule,
  { events, simulatedUs }: RunOutcome,
  kind: Violation['kind'],
): string {
  const time =
    walk === undefined && decisions === undefined
      ? `, ${formatMicros(simulatedUs)} into the run`
      : '';
  if (kind === 'liveness') return `at the end${time}, after ${grouped(events)} events`;
  return events === 0 ? 'as the servers start' : `at event #${events - 1}${time}`;
}
