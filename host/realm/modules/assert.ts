/** Node's `assert` for guests, without deep comparisons. */

export class AssertionError extends Error {
  override readonly name = 'AssertionError';
  readonly code = 'ERR_ASSERTION';
}

function assert(value: unknown, message?: string | Error): asserts value {
  if (value) return;
  throw message instanceof Error ? message : new AssertionError(message ?? 'assertion failed');
}

export const equal = (found: unknown, expected: unknown, message?: string): void =>
  assert(found === expected, message ?? `${String(found)} is not ${String(expected)}`);

export const notEqual = (found: unknown, other: unknown, message?: string): void =>
  assert(found !== other, message ?? `both values are ${String(found)}`);

export const fail = (message?: string | Error): void => assert(false, message);

export {
  assert as default,
  assert as ok,
  assert as strict,
  equal as strictEqual,
  notEqual as notStrictEqual,
};
