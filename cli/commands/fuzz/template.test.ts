import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { hostedCode } from '../../../lib/hosted-code.ts';
import { currentSetup, useSetup } from '../../../project/config/under-test.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { writeFiles } from '../../../test/write-files.ts';
import { findTemplateRaft } from './template.ts';

const ORIGINAL = 'examples/class/raft.ts';
const [source, python] = [ORIGINAL, 'examples/python/raft.py'].map((path) =>
  readFileSync(path, 'utf8'),
);
const directory = writeFiles(temporaryFolder(), {
  'formatted.mts': source.replaceAll("'", '"').replaceAll(';\n', '\r\n'),
  'edited.ts': source.replace('EVERY = 20', 'EVERY = 21'),
  'windows.py': python.replaceAll('\n', '\r\n'),
  'indented.py': python.replace('\n    ', '\n'),
});

// This setup gives every peer a file of the user's, without loading one.
beforeEach(() => useSetup({ ...currentSetup(), ownTests: 'mine' }));
afterEach(() => useSetup());

const copyAmong = (...files) => basename(findTemplateRaft({ name: 'mine' }, { files }) ?? 'none');
const measured = (file: string, hasRun = true) => ({
  file,
  blocks: [{ hasRun: false }, { hasRun }],
});

test("a reformatted copy is still the template's, if it has run for a user's peer", async () => {
  const copy = join(directory, 'formatted.mts');
  const others = [measured(ORIGINAL), measured(join(directory, 'edited.ts'))];
  expect(copyAmong(...others, measured(copy))).toBe('formatted.mts');
  expect(copyAmong(...others, measured(copy, false))).toBe('none');
  await useSetup();
  expect(copyAmong(measured(copy))).toBe('none');
});

test.each([
  [['windows.py'], 'windows.py'],
  [['indented.py'], 'none'],
  [['windows.py', 'indented.py'], 'none'],
  [[], 'none'],
])('of the hosted programs %j, %s is known to be a tested copy', (names, expected) => {
  jest
    .spyOn(hostedCode, 'values')
    .mockReturnValue(names.map((name) => ({ command: ['python3', name], directory })));
  expect(copyAmong()).toBe(expected);
});
