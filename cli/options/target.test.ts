import { afterEach, expect, test } from '@jest/globals';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { FAST_CHECK_HINT, isSeed, parseSeedTarget } from './target.ts';

const ROOT = process.cwd();
afterEach(() => process.chdir(ROOT));

test('a file wins over a seed with a scenario or a sign, but not over a plain one', () => {
  process.chdir(writeFiles(temporaryFolder(), { '12': '', '-12': '', 'chaos:12': '' }));
  const seeds = ['12', '-34', 'chaos:34'];
  expect(
    [...seeds, '-12', 'chaos:12', 'run-34', '-34.json'].filter((each) => isSeed(each)),
  ).toEqual(seeds);
});

test('only a negative seed is taken for one of fast-check', () => {
  const hints = ['-34', '034'].map(
    (seed) => errorOf(() => parseSeedTarget('replay', seed, {})).hint,
  );
  expect(hints).toEqual([FAST_CHECK_HINT, 'To open a file of this name, write ./ before it.']);
});
