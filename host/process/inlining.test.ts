/** @isolated */
import v8 from 'node:v8';
import { expect, jest, test } from '@jest/globals';
import { allowBinding } from '../../lib/node/program-waits.ts';
import { limitInlining } from './inlining.ts';

test("sets the flag once, and never in the thread of a library's caller", () => {
  const set = jest.spyOn(v8, 'setFlagsFromString').mockImplementation(() => {});
  limitInlining();
  expect(set).not.toHaveBeenCalled();
  allowBinding();
  limitInlining();
  limitInlining();
  expect(set.mock.calls).toEqual([['--max-inlined-bytecode-size=30']]);
});
