/** By the clock a server may crash inside another event. On decisions each crash is an event of its own. */
import { takingTime, withDecisions } from '../../sim/write-down.ts';
import { Recording } from '../recording.ts';

const twins = new WeakMap<Recording, Recording>();

/** The same run on decisions, made once. The run itself if it is on decisions already, or can only be read. */
export function twinOf(run: Recording): Recording {
  const { peer, schedule, canResume } = run;
  if (schedule.decisions !== undefined || !canResume) return run;
  if (!twins.has(run)) {
    const config = takingTime(schedule.config);
    twins.set(
      run,
      new Recording(peer, withDecisions({ ...schedule, config }, run.decisions, false)),
    );
  }
  return twins.get(run)!;
}

/** The event of `run` that holds event `number` of `twin`; -1 for -1. */
export function eventBehind(run: Recording, twin: Recording, number: number): number {
  if (twin === run || number < 0) return number;
  return run.positionAfter(twin.decidedAt(number + 1)) - 1;
}
