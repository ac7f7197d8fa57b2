/** A helper for tests of typed errors. */
import { RaftSimError } from '../lib/errors.ts';

/** The typed error that `body` throws. Fails the test if it throws none. */
export function errorOf(body: () => unknown): RaftSimError {
  try {
    body();
  } catch (error) {
    if (error instanceof RaftSimError) return error;
    throw error;
  }
  throw new Error('expected a RaftSimError, but nothing was thrown');
}
