/** What a worker sends back. Only data arrives in the main thread, so an error that is the user's to fix is taken apart. */
import { setImmediate as breathe } from 'node:timers/promises';
import { RaftSimError, type ErrorCode, type ErrorDetails } from '../../lib/errors.ts';
import { describeThrown, thrownAt } from '../../sim/peer/thrown.ts';

export type Delivery<R> =
  | { readonly result: R }
  | { readonly code: ErrorCode; readonly details: ErrorDetails };

/** In the worker: does the work. Rejects with all errors but RaftSimErrors. */
export async function deliver<R>(work: () => Promise<R> | R): Promise<Delivery<R>> {
  try {
    const result = await work();
    // What a peer has left behind, such as a promise that is rejected, shows before its result counts.
    await breathe();
    return { result };
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    const { code, source, path, found, expected, hint } = error;
    return { code, details: { source, path, found, expected, hint } };
  }
}

/** In the main thread: the result. Throws the RaftSimError that was delivered in its place. */
export function unpack<R>(delivery: Delivery<R>): R {
  if ('result' in delivery) return delivery.result;
  throw new RaftSimError(delivery.code, delivery.details);
}

/**
 * What code under test throws when none of its steps is under way: a promise that is rejected later, a listener. No run can
 * be blamed for it, but it is the peer's all the same.
 */

/** `error` as the peer's, if it was thrown in the user's code; else null. `source`: what was being done. */
export function strayError(error: unknown, source: string): RaftSimError | null {
  if (error instanceof RaftSimError) return null;
  const place = thrownAt(error);
  if (place === '') return null;
  return new RaftSimError('E_PEER_CONTRACT', {
    source,
    found: `${describeThrown(error)}, thrown by the peer when no step of it was under way, at ${place}`,
    expected: 'a pure function, which leaves no promise or listener behind',
  });
}
