/** Node's `assert` for guests. The common assertions load the package only when they fail. */
import { invalidType, withCode } from '../node-errors.ts';

type Assertion = (...args: unknown[]) => unknown;

const forward =
  (name: string, holds?: (args: readonly unknown[]) => unknown): Assertion =>
  (...args) =>
    holds?.(args) ? undefined : raftSim.library().assertions().assertions[name]!(...args);

const isTruthy = (args: readonly unknown[]): unknown => args[0];
const areSame = (args: readonly unknown[]): boolean =>
  args.length > 1 && Object.is(args[0], args[1]);

/** Waits as long as Node does, and returns a function that throws if the promise was rejected. */
async function outcomeOf(given: unknown): Promise<() => void> {
  const promise = (typeof given === 'function' ? given() : given) as Promise<unknown> | undefined;
  if (typeof promise?.then !== 'function' || typeof promise.catch !== 'function') {
    const error = invalidType('promiseFn', 'a promise, or a function that returns one');
    throw typeof given === 'function' ? withCode(error, 'ERR_INVALID_RETURN_VALUE') : error;
  }
  try {
    await promise;
    return () => undefined;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

const awaiting =
  (name: string): Assertion =>
  async (given, ...rest) => {
    // After the `await`, the stack no longer has the caller's line.
    const origin = new Error('asserted here');
    const outcome = await outcomeOf(given);
    try {
      forward(name)(outcome, ...rest);
    } catch (error) {
      if (error instanceof raftSim.library().assertions().AssertionError) {
        error.stack = origin.stack!.replace(/^Error: .*/, () => String(error));
      }
      throw error;
    }
  };

const common = {
  deepStrictEqual: forward('deepStrictEqual'),
  doesNotMatch: forward('doesNotMatch'),
  doesNotReject: awaiting('doesNotThrow'),
  doesNotThrow: forward('doesNotThrow'),
  fail: forward('fail'),
  ifError: forward('ifError', (args) => args[0] == null),
  match: forward('match'),
  notDeepStrictEqual: forward('notDeepStrictEqual'),
  notStrictEqual: forward('notStrictEqual', (args) => args.length > 1 && !areSame(args)),
  rejects: awaiting('throws'),
  strictEqual: forward('strictEqual', areSame),
  throws: forward('throws'),
};

const [assert, strict] = [forward('ok', isTruthy), forward('ok', isTruthy)];
for (const each of [assert, strict]) {
  Object.assign(each, common, { ok: assert, strict });
  Object.defineProperty(each, 'AssertionError', {
    get: () => raftSim.library().assertions().AssertionError,
  });
}
Object.assign(assert, {
  deepEqual: forward('deepEqual'),
  equal: forward('equal', areSame),
  notDeepEqual: forward('notDeepEqual'),
  notEqual: forward('notEqual'),
});
Object.assign(strict, {
  deepEqual: common.deepStrictEqual,
  equal: common.strictEqual,
  notDeepEqual: common.notDeepStrictEqual,
  notEqual: common.notStrictEqual,
});

export default assert;
