/** Gates the tests that need Go. They are reported as skipped on a machine without it. */
import { spawnSync } from 'node:child_process';
import { homedir } from 'node:os';
import { afterAll, beforeAll, describe } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

const version = spawnSync('go', ['env', 'GOVERSION', 'GOCACHE'], { encoding: 'utf8' });
const [release = '', goCache = ''] = (version.stdout ?? '').split('\n');

/** What Go needs in a process that does not inherit the environment. */
export const GO_ENVIRONMENT = {
  HOME: homedir(),
  GOCACHE: goCache,
  GOTOOLCHAIN: process.env['GOTOOLCHAIN'] ?? '',
};

/** With GO_LAB_TESTS set, a missing Go makes the tests fail instead. */
export const describeWithGo: typeof describe.skip =
  Number(/go1\.(\d+)/.exec(release)?.[1]) >= 24 || process.env['GO_LAB_TESTS']
    ? describe
    : describe.skip;

/** Gives the tests an empty cache of solutions, while Go's own cache stays. */
export function useEmptyCache(): void {
  const { XDG_CACHE_HOME, GOCACHE } = process.env;
  const folder = temporaryFolder();
  beforeAll(() => void Object.assign(process.env, { XDG_CACHE_HOME: folder, GOCACHE: goCache }));
  afterAll(() => {
    for (const [name, value] of Object.entries({ XDG_CACHE_HOME, GOCACHE })) {
      if (value === undefined) Reflect.deleteProperty(process.env, name);
      else process.env[name] = value;
    }
  });
}
