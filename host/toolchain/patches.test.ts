import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { patchLibrary } from './patches.ts';

const COMMON = {
  'runtime/select.go': 'cheaprandn(',
  'runtime/traceback.go': 'func isSystemGoroutine(',
};

/** Returns the files of a made-up library that one patch of runtime/alg.go has changed. */
function patched(files: Record<string, string>, code = 'hook();'): Record<string, string> {
  const root = temporaryFolder();
  for (const [path, text] of Object.entries({ ...COMMON, ...files })) {
    mkdirSync(dirname(join(root, 'src', path)), { recursive: true });
    writeFileSync(join(root, 'src', path), text);
  }
  const patches = { 'runtime/alg.go': [['func seed() {', `$& ${code}`]] } as const;
  const overlay = [...patchLibrary({ version: 'go1.99', root }, [patches], {})];
  const named = overlay.map(([path, text]) => [relative(join(root, 'src'), path), text]);
  return Object.fromEntries(named.filter(([path]) => path in files));
}

test.each([
  ['has other parameters', 'runtime/alg.go', 'func seed(n interface{}) bool {'],
  ['is in another file', 'runtime/hash.go', 'func seed() {'],
  ['is exported by a part of the runtime', 'internal/runtime/maps/alg.go', 'func Seed() {'],
])('a function is patched if it %s', (_, path, head) => {
  const files = {
    'runtime/alg.go': '',
    'runtime/alg_test.go': 'func seed() {',
    [path]: `${head}\n}`,
  };
  expect(patched(files)).toEqual({ [path]: `${head} hook();\n}` });
});

test('a function that is in several files is not guessed', () => {
  const files = { 'runtime/a.go': 'func seed() {\n', 'runtime/b.go': 'func seed() {\n' };
  expect(() => patched(files)).toThrow('go1.99 is not supported');
});

test.each([
  ['package a\n', 'package a; import "runtime"\n'],
  ['package a\nimport (\n\t"runtime"\n)\n', 'package a\nimport (\n\t"runtime"\n)\n'],
])('a patch that calls the runtime imports it once, after %j', (before, after) => {
  expect(patched({ 'runtime/alg.go': `${before}func seed() {` }, 'runtime.SimX()')).toEqual({
    'runtime/alg.go': `${after}func seed() { runtime.SimX()`,
  });
});
