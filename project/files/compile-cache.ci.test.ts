// @isolated: it mocks modules.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';

/** The directories that the main thread and then a worker give to Node, whichever version runs this test. */
function enabledWith(env: Record<string, string>): string[] {
  const [directories, shared] = [[], new Map()];
  jest.replaceProperty(process, 'env', env);
  jest.doMock('node:module', () => ({ enableCompileCache: (path) => directories.push(path) }));
  jest.doMock('node:worker_threads', () => ({
    getEnvironmentData: shared.get.bind(shared),
    setEnvironmentData: shared.set.bind(shared),
  }));
  jest.isolateModules(() => {
    const { startCompileCache, joinCompileCache } = jest.requireActual('./compile-cache.ts');
    startCompileCache();
    joinCompileCache();
  });
  return directories;
}

test.each([
  ['XDG_CACHE_HOME', ''],
  ['LOCALAPPDATA', ''],
  ['HOME', '.cache'],
])('all threads share a cache below %s', (name, below) => {
  const folder = temporaryFolder();
  const cache = join(folder, below, 'raft-sim/node');
  expect(enabledWith({ HOME: temporaryFolder(), [name]: folder })).toEqual([cache, cache]);
});

test('there is no cache without a directory that can be written', () => {
  expect(enabledWith({})).toEqual([]);
  expect(enabledWith({ HOME: writeFiles(temporaryFolder(), { '.cache': '' }) })).toEqual([]);
});

test('the cache is emptied once all versions together have over 1,500 entries', () => {
  const XDG_CACHE_HOME = temporaryFolder();
  const cache = join(XDG_CACHE_HOME, 'raft-sim/node');
  const full = Object.fromEntries(Array.from({ length: 1_500 }, (_, at) => [`v22/${at}`, '']));
  for (const files of [full, { 'v24/0': '' }]) {
    writeFiles(cache, files);
    enabledWith({ XDG_CACHE_HOME });
    expect(existsSync(join(cache, 'v22/0'))).toBe(files === full);
  }
});
