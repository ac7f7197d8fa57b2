/**
 * A matcher for Jest: call `expect.extend(safetyMatchers)`, then
 * `expect(simulate(peer, schedule)).toBeSafe()`. Importing this module declares the types. It
 * imports nothing from Jest, so it works with any `expect` that has an `extend`.
 */
/// <reference types="expect" />
import type { RunResult } from '../../sim/run.ts';
import { assertRunResult } from './expect-safe.ts';
import { describeLimit, describeViolation, mayBeDiscarded, throwIfFailed } from './failure.ts';

declare module 'expect' {
  // The type parameters must match those of Jest's interface.
  interface Matchers<R extends void | Promise<void>, T = unknown> {
    /** The run passed; with `.not`, it had a violation. A run that reached a limit fails both. */
    toBeSafe(): R;
  }
}

interface Verdict {
  readonly pass: boolean;
  readonly message: () => string;
}

/** These matchers are for `expect.extend`. A failure is reported and saved as by `expectSafe`. */
export const safetyMatchers: {
  toBeSafe(this: { readonly isNot?: boolean }, received: unknown): Verdict;
} = {
  toBeSafe(received) {
    assertRunResult('toBeSafe', received);
    return match(received, this.isNot === true);
  },
};

function match(result: RunResult, isNot: boolean): Verdict {
  const { violation, limit } = result;
  // Jest reads a matcher's message at once, so every failure that fast-check discards would be shrunk.
  if (!isNot && mayBeDiscarded(result)) throwIfFailed(result);
  if (violation !== null)
    return { pass: false, message: () => describeViolation(result, violation) };
  // A limit proves neither outcome, so fail with or without `.not`.
  if (limit !== null) return { pass: isNot, message: () => describeLimit(result, limit) };
  return {
    pass: true,
    message: () => `Expected a violation, but the run had none in ${result.events} events.`,
  };
}
