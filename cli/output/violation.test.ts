import { expect, test } from '@jest/globals';
import { withoutRepeated } from './violation.ts';

test('a counterexample omits its places only if they have just been printed', () => {
  const lines = ['  Look at a.ts:1 in f, then', '    a.ts:9 in g', '  The statement.'];
  expect(withoutRepeated(lines, 'Look at a.ts:1 in f, then a.ts:9 in g')).toEqual(lines.slice(2));
  for (const words of ['Look at a.ts:1 in f', 'Look at a.ts:1 in f, then a.ts:8 in g', null]) {
    expect(withoutRepeated(lines, words)).toEqual(lines);
  }
});
