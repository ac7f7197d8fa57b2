import { realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { findUpwards, foldersUp } from './find-upwards.ts';

test('a relative folder is taken from the working directory once', () => {
  expect(findUpwards('..', '.')).toBe(join(process.cwd(), '..'));
  const root = writeFiles(realpathSync(temporaryFolder()), { mark: '', 'a/b/other': '' });
  expect(findUpwards(relative('.', join(root, 'a/b')), 'mark')).toBe(join(root, 'mark'));
});

test('a folder that a path only passes through is not above it', () => {
  expect(foldersUp('/a/b/../c')).toEqual(['/a/c', '/a', '/']);
  expect(foldersUp('/a/b/c', '/a/b/')).toEqual(['/a/b/c', '/a/b']);
});
