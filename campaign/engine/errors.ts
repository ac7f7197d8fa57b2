/**
 * Carries errors of the code under test to the main thread. Only plain data crosses threads, so a
 * RaftSimError is sent as its fields and rebuilt.
 */
import { setImmediate as breathe } from 'node:timers/promises';
import { RaftSimError, type ErrorCode, type ErrorDetails } from '../../lib/errors.ts';
import { describeThrown, thrownAt } from '../../sim/peer/thrown.ts';
import { buffersIn, restoreBuffers } from './buffers.ts';

export type Delivery<R> =
  | { readonly result: R; readonly buffers: readonly Uint8Array[] }
  | { readonly code: ErrorCode; readonly details: ErrorDetails };

/**
 * In a worker: calls `work` and packs its result or RaftSimError. Rejects with any other error. `buffers` are
 * those that have arrived with the task.
 */
export async function deliver<R>(
  work: () => Promise<R> | R,
  buffers: readonly Uint8Array[] = [],
): Promise<Delivery<R>> {
  restoreBuffers(buffers);
  try {
    const result = await work();
    // Yield once, so that an unhandled rejection from the peer surfaces before the result counts.
    await breathe();
    return { result, buffers: buffers.length === 0 ? [] : buffersIn({ result }) };
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    const { code, source, path, found, expected, message, hint } = error;
    return { code, details: { source, path, found, expected, message, hint } };
  }
}

/** In the main thread: returns the delivered result, or throws the delivered error. */
export function unpack<R>(delivery: Delivery<R>): R {
  if (!('result' in delivery)) throw new RaftSimError(delivery.code, delivery.details);
  restoreBuffers(delivery.buffers);
  return delivery.result;
}

/**
 * Attributes an error thrown outside any step, such as a late rejection or a listener's, to the
 * peer. No particular run can be blamed. Returns null unless the error came from the user's code.
 * `source` names the work in progress.
 */
export function strayError(error: unknown, source: string): RaftSimError | null {
  if (error instanceof RaftSimError) return null;
  const place = thrownAt(error);
  if (place === '') return null;
  return new RaftSimError('E_PEER_CONTRACT', {
    source,
    found: `${describeThrown(error)}, thrown by the peer outside any step, at ${place}`,
    expected: 'a pure function, which leaves no promise or listener behind',
  });
}

/** Returns the result of `running`, or the RaftSimError with which it rejects. */
export async function catchUserError<R>(running: Promise<R>): Promise<R | RaftSimError> {
  try {
    return await running;
  } catch (error) {
    if (error instanceof RaftSimError) return error;
    throw error;
  }
}
