/** Names the function of a peer that handles an event, for reports. */
import { relative } from 'node:path';
import { conflictOf } from '../../../record/cause/conflict.ts';
import type { Recording } from '../../../record/recording.ts';
import { describeThrown } from '../../../sim/peer/thrown.ts';

/**
 * Returns the handler of the first suspect of a liveness failure, as in `#31 runs onSnapshot at
 * raft.ts:40`. Returns null for any other run, and if no JavaScript of the peer runs.
 */
export async function describeStalledHandler(recording: Recording): Promise<string | null> {
  if (recording.violation?.kind !== 'liveness' || recording.peer.states === 'unrepeatable')
    return null;
  const event = conflictOf(recording)?.suspects?.[0]?.event;
  if (event === undefined) return null;
  try {
    // Only this needs the inspector, which is slow to load.
    const { findHandler, traceCode } = await import('../../../project/source/trace.ts');
    const handler = findHandler(traceCode(recording, event));
    if (handler === null) return null;
    return `#${event} runs ${handler.name} at ${relative('.', handler.file)}:${handler.line}`;
  } catch (error) {
    // Some runtimes have no inspector, and the violation must be reported anyway.
    return `#${event} could not be traced: ${describeThrown(error)}`;
  }
}
