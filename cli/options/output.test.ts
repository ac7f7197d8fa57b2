import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { errorOf } from '../../test/error-of.ts';
import { outputDirectory, requireOther } from './output.ts';

const INSIDE_A_FILE = join('package.json', 'x');

test('a folder inside a file is an error of the user, which names the cause', () => {
  expect(errorOf(() => outputDirectory('--results')(INSIDE_A_FILE))).toMatchObject({
    code: 'E_WRITE',
    source: INSIDE_A_FILE,
    found: expect.stringContaining('ENOTDIR'),
  });
});

test('a path inside a file is not the same as another file', () => {
  expect(() => requireOther('-o', 'README.md', [INSIDE_A_FILE], 'another')).not.toThrow();
});
