import { expect, test } from '@jest/globals';
import { evaluator } from './testing.ts';

test('a signal has its tag, and takes only a number as its delay', async () => {
  const evaluate = await evaluator({
    'sim/main.ts': 'export const value = (ms) => String(AbortSignal.timeout(ms));',
  });
  expect(evaluate({ argument: 5 })).toBe('[object AbortSignal]');
  expect(() => evaluate({ argument: '5' })).toThrow(expect.objectContaining({ name: 'TypeError' }));
});
