import { expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { fileOfBug } from '../../../test/marked-bugs.ts';

const FILE = fileOfBug('double-vote');

test.each([
  [[FILE, FILE], 0, /Every server does the same in both/],
  [
    [FILE, fileOfBug('forgotten-vote')],
    4,
    /after 4 events in common:\n +Only in B +#4 n2 election timer/,
  ],
  [[FILE, '2', '--scenario', 'canary'], 4, /B: 2: 187 events, violates Vote Once/],
  [[FILE], 2, /either a second run or --against FILE/],
  [[FILE, '--against', 'nowhere.ts'], 3, /E_FILE/],
])('diff, case %#', async (args, code, says) => {
  expect(await run('diff', ...args)).toMatchObject({ code, printed: expect.stringMatching(says) });
});
