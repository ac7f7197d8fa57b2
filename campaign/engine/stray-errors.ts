/**
 * What code under test throws when none of its steps is under way: a promise that is rejected later, a listener. No run can
 * be blamed for it, but it is the peer's all the same.
 */
import { RaftSimError } from '../../lib/errors.ts';
import { describeThrown, thrownAt } from '../../sim/peer/thrown.ts';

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
