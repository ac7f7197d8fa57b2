/** The package `assert`, which follows Node 12, with the changes that Node has made since. */
import comparisons from 'assert/build/internal/util/comparisons.js';
import base from 'assert/build/assert.js';

type Assertion = (...args: unknown[]) => void;

export const { AssertionError } = base;
export const { isDeepStrictEqual } = comparisons;

const original = base as unknown as Readonly<Record<string, Assertion>>;

/** Loose comparisons now take NaN to equal itself, so strictly equal values always pass them. */
const loosely =
  (loose: string, strict: string, isSame: (a: unknown, b: unknown) => boolean): Assertion =>
  (...args) =>
    original[isSame(args[0], args[1]) ? strict : loose]!(...args);

/** An error other than the expected one now fails the assertion. The package throws it again. */
function throws(run: unknown, ...rest: unknown[]): void {
  const thrown: unknown[] = [];
  const watched = (): void => {
    try {
      (run as () => void)();
    } catch (error) {
      thrown.push(error);
      throw error;
    }
  };
  try {
    original['throws']!(typeof run === 'function' ? watched : run, ...rest);
  } catch (actual) {
    if (!thrown.includes(actual)) throw actual;
    const [expected, message = `The error is not the expected one: ${String(actual)}`] = rest;
    if (message instanceof Error) throw message;
    throw new AssertionError({ actual, expected, message: String(message), operator: 'throws' });
  }
}

export const assertions: Readonly<Record<string, Assertion>> = {
  ...original,
  equal: loosely('equal', 'strictEqual', Object.is),
  notEqual: loosely('notEqual', 'notStrictEqual', Object.is),
  deepEqual: loosely('deepEqual', 'deepStrictEqual', isDeepStrictEqual),
  notDeepEqual: loosely('notDeepEqual', 'notDeepStrictEqual', isDeepStrictEqual),
  throws,
};
