import { realpathSync, symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { compilerSettings, isWithin, projectRoots } from './project-files.ts';

const CWD = process.cwd();
const root = writeFiles(realpathSync(temporaryFolder()), {
  'app/package.json': {},
  'app/src/raft.ts': '',
  'app/go/go.mod': '',
  'app/go/raft/raft.go': '',
  'app/go/web/package.json': {},
  'app/node_modules/@scope/installed/index.js': '',
  'app/tsconfig.json':
    '{ /* A comment. */ "extends": ["./base", "@tsconfig/node20", "../broken.json"] }',
  'app/base.json': { extends: '../shared/tsconfig.json' },
  'shared/tsconfig.json': {},
  'broken.json': '',
  'loose/peer.ts': '',
});
for (const [name, target] of [
  ['@scope/linked', 'shared'],
  ['raft-sim', 'loose'],
  ['dangling', 'deleted'],
])
  symlinkSync(join(root, target!), join(root, 'app/node_modules', name!));

afterEach(() => process.chdir(CWD));

test.each([
  [[], []],
  [['--peer', 'raft.ts#mine'], []],
  [['--peer', 'missing/raft.ts'], []],
  [['--peer', '../go'], ['app/go']],
  [['--peer=../go/raft'], ['app/go']],
  [['--peer', '../go/web/peer.ts'], ['app/go/web']],
  [['--config', '../../loose/peer.ts'], ['loose']],
  [['--', '--peer', '../go'], []],
])('%j adds %j to the project and its linked packages', (args, added) => {
  process.chdir(join(root, 'app/src'));
  expect(projectRoots(args).map((path) => relative(root, path))).toEqual([
    'app',
    ...added,
    'shared',
  ]);
});

test('the settings of a source are its tsconfig and all that it extends by a path', () => {
  const files = compilerSettings(
    ['app/src/raft.ts', 'loose/peer.ts'].map((path) => join(root, path)),
  );
  expect(files.map((path) => relative(root, path))).toEqual([
    'app/tsconfig.json',
    'app/base.json',
    'broken.json',
    'shared/tsconfig.json',
  ]);
});

test('a folder does not contain one whose name merely begins like its own', () => {
  expect(['/app', '/app/src', '/apple', '/'].filter((path) => isWithin('/app', path))).toEqual([
    '/app',
    '/app/src',
  ]);
});
