import { expect, test } from '@jest/globals';
import { evaluator } from './testing.ts';

test('a stored run keeps signals that have no tag and take any delay', async () => {
  const evaluate = await evaluator({
    'sim/main.ts': 'export const value = (ms) => String(AbortSignal.timeout(ms));',
  });
  expect(evaluate({ argument: '5', checksVersion: 7 })).toBe('[object Object]');
  expect(evaluate({ argument: 5 })).toBe('[object AbortSignal]');
  expect(() => evaluate({ argument: '5' })).toThrow(expect.objectContaining({ name: 'TypeError' }));
});
