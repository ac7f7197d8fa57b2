/** The verdict of a run without a violation, as the debuggers state it. */
import type { RunOutcome } from '../../sim/run.ts';

/** Returns `pass`, or why the run is not one. A pass says if the cluster was excused from recovering. */
export function describeVerdict({ limit, recovery, recoveryReason }: RunOutcome): string {
  if (limit !== null)
    return `${limit.code === 'inferred-log' ? 'INCOMPLETE' : 'UNKNOWN'}: ${limit.message}`;
  return recovery === 'legitimately stuck' ? `pass, but no recovery, as ${recoveryReason}` : 'pass';
}
