import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { errorOf } from '../test/error-of.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { writeFiles } from '../test/write-files.ts';
import { packagesOf, rejectAddons, rejectRealFile } from './real-machine.ts';

const root = writeFiles(temporaryFolder(), {
  'node_modules/gyp/package.json': {},
  'node_modules/gyp/binding.gyp': '',
  'node_modules/prebuilt/package.json': {},
  'node_modules/prebuilt/prebuilds/addon.node': '',
  'node_modules/@scope/rust/package.json': { napi: {} },
  'node_modules/wrapper/package.json': { dependencies: { plain: '1', gyp: '1' } },
  'node_modules/plain/package.json': {
    dependencies: { plain: '1', uninstalled: '1' },
    optionalDependencies: { gyp: '1' },
  },
  'app/src/raft.js': '',
  'app/src/limits.json': '',
  'app/saved-state/old': '',
});
const importing = (...names: string[]) => ({
  imports: [
    join(root, 'own.js'),
    ...names.map((name) => join(root, 'node_modules', name, 'lib/index.js')),
  ],
});

test('each imported package is listed once', () => {
  expect(packagesOf(importing('gyp', '@scope/rust', 'gyp', 'a/node_modules/inner'))).toEqual(
    ['gyp', '@scope/rust', 'a/node_modules/inner'].map((name) => join(root, 'node_modules', name)),
  );
});

test.each(['gyp', 'prebuilt', '@scope/rust', 'wrapper'])(
  'the package %s needs an addon',
  (path) => {
    expect(errorOf(() => rejectAddons('adapter.ts', importing('plain', path)))).toMatchObject({
      code: 'E_USAGE',
      path,
    });
  },
);

test('an optional addon, a cycle and a missing package are no reason for an error', () => {
  expect(() => rejectAddons('adapter.ts', importing('plain', 'uninstalled'))).not.toThrow();
});

const missing = (path: string) => () =>
  rejectRealFile('adapter.ts', { inputs: [join(root, 'app/src/raft.js')] }, path);

test.each([
  ['beside a module', '/limits.json', join(root, 'app/src/limits.json')],
  ['in a folder above a module', 'saved-state/new', join(root, 'app/saved-state')],
  ['in the working directory', 'package.json', join(process.cwd(), 'package.json')],
  ['at an absolute path', join(root, 'app/new'), join(root, 'app')],
])('a file that the class misses is found %s', (_, path, real) => {
  expect(errorOf(missing(path))).toMatchObject({
    code: 'E_USAGE',
    path,
    message: expect.stringContaining(`(${real}), but`),
  });
});

test.each(['never-written', '/never-written', '/tmp/never-written', 'usr/never-written'])(
  '%s is missing on the real disk too',
  (path) => {
    expect(missing(path)).not.toThrow();
  },
);
