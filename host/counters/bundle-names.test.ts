import { expect, jest, test } from '@jest/globals';
import { withoutNeedlessNaming } from './bundle-names.ts';

const NAMED = 'var f = /* @__PURE__ */ __name(((n) => 2 * n), "f");';

test('a needless call becomes spaces, and its parentheses stay', () => {
  expect(withoutNeedlessNaming(NAMED)).toBe('var f = /* @__PURE__ */       (((n) => 2 * n)     );');
});

test('a script that cannot be rewritten stays as it is, with a warning', () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const script = `${NAMED} @future`;
  const result = withoutNeedlessNaming(script);
  const { calls } = warn.mock;
  warn.mockRestore();
  expect(result).toBe(script);
  expect(calls).toMatchObject([[expect.any(String), { code: 'RAFT_SIM_NOT_OPTIMISED' }]]);
});
