/** Errors with the names and codes that Node gives them, for its substitutes. */

export const withCode = <E extends Error>(error: E, code: string): E =>
  Object.assign(error, { code });

export const invalidType = (name: string, expected: string): TypeError =>
  withCode(new TypeError(`The "${name}" argument must be ${expected}`), 'ERR_INVALID_ARG_TYPE');

export function requireFunction(name: string, value: unknown): void {
  if (typeof value !== 'function') throw invalidType(name, 'of type function');
}

export function abortError(signal: AbortSignal | undefined): Error {
  const error = new Error('The operation was aborted', { cause: signal?.reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

/** Throws what `AbortSignal.timeout` throws in Node. */
export function requireDelay(ms: unknown): void {
  if (typeof ms === 'number' && ms === ms >>> 0) return;
  const expected = `an unsigned integer, but is the ${typeof ms} ${String(ms)}`;
  if (typeof ms !== 'number') throw invalidType('delay', expected);
  throw withCode(new RangeError(`The "delay" argument must be ${expected}`), 'ERR_OUT_OF_RANGE');
}
