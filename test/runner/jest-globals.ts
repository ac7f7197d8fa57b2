/** Stands for `@jest/globals` outside the sandbox. A file that needs more of `jest` must be `@isolated`. */
import { ModuleMocker } from 'jest-mock';

type Member = (...args: unknown[]) => unknown;

let current: object = {};

/** Makes the exports lead to the functions that jest-circus has made for the next test file. */
export function useGlobals(globals: object): void {
  current = globals;
}

/** A helper outlives its first test file, so even a member that it keeps, such as `test.skip`, must follow. */
function following(...path: readonly PropertyKey[]): Member {
  const target = (): Member =>
    path.reduce<object>((holder, key) => Reflect.get(holder, key) as object, current) as Member;
  return new Proxy(() => {}, {
    apply: (_, __, args) => target()(...args),
    get: (_, key) => following(...path, key),
  });
}

export const afterAll: Member = following('afterAll');
export const afterEach: Member = following('afterEach');
export const beforeAll: Member = following('beforeAll');
export const beforeEach: Member = following('beforeEach');
export const describe: Member = following('describe');
export const test: Member = following('test');
export { jestExpect as expect } from '@jest/expect';

/** It has `fn`, `spyOn`, `replaceProperty`, `mocked` and `restoreAllMocks`. */
export const jest: ModuleMocker = new ModuleMocker(globalThis);
