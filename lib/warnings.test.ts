import { expect, jest, test } from '@jest/globals';
import { warnOnce } from './warnings.ts';

test.each([
  ['1', [['[CODE] RaftSimWarning: text 1\n']]],
  ['0', []],
])('with NODE_NO_WARNINGS=%s, a warning is printed only if Node hides it', (value, printed) => {
  jest.replaceProperty(process, 'env', { NODE_NO_WARNINGS: value });
  const emit = jest.spyOn(process, 'emitWarning').mockReturnValue();
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  for (let i = 0; i < 2; i++) warnOnce('CODE', `text ${value}`);
  expect([emit.mock.calls.length, write.mock.calls]).toEqual([1, printed]);
});
