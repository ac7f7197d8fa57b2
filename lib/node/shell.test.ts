import { expect, test } from '@jest/globals';
import { shellQuote } from './shell.ts';

test.each([
  ['failures\\.shrunk\\a.json', 'failures/.shrunk/a.json'],
  ['C:\\My Raft\\a.json', '"C:/My Raft/a.json"'],
  ["it's", `"it's"`],
  ['a,b', '"a,b"'],
  ['@a', '"@a"'],
  ['-a', './-a'],
])('on Windows, %s is written %s', (path, word) => {
  expect(shellQuote(path, 'win32')).toBe(word);
});
