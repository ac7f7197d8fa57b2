import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { writeFiles } from '../test/write-files.ts';
import { leftSince, listCheckout } from './leftovers.cjs';

test('new paths and rewritten failures are left over, but edits, builds and caches are not', () => {
  const rewritten = { 'sim/edited.ts': '', 'failures/again.json': '' };
  const root = writeFiles(temporaryFolder(), { ...rewritten, 'failures/old.json': '' });
  for (const path of Object.keys(rewritten)) utimesSync(join(root, path), 0, 0);
  const before = listCheckout(root);
  writeFiles(root, { ...rewritten, 'failures/.new': '', 'sim/results/a.json': '' });
  writeFiles(root, { 'dist/index.js': '', 'node_modules/.cache/a': '' });
  expect(leftSince(before, listCheckout(root)).toSorted()).toEqual([
    'failures/.new',
    'failures/again.json',
    'sim/results',
    'sim/results/a.json',
  ]);
});
