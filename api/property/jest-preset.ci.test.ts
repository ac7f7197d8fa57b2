/** Loads the built preset as Jest does. */
import { execFileSync, spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { PACKAGE } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';

function option(name: string, ...flags: readonly string[]): string[] {
  const script = `JSON.stringify(require('raft-sim/jest-preset').default.${name})`;
  const options = { cwd: PACKAGE, encoding: 'utf8', stdio: 'pipe' } as const;
  return JSON.parse(execFileSync(process.execPath, [...flags, '-p', script], options));
}

test('globals are not injected under a debugger, whose console would lose them', () => {
  expect(option('sandboxInjectedGlobals')).toContain('JSON');
  expect(option('sandboxInjectedGlobals', '--inspect=0')).toEqual([]);
});

test('Jest loads a wrapped `await hostRaft`, and names the remedy for another await', () => {
  const cwd = writeFiles(temporaryFolder(), {
    'package.json': { jest: { transform: option('transform'), cacheDirectory: 'cache' } },
    'node_modules/.keep': '',
    'wrapped.test.ts': `import { withInvariant } from 'raft-sim'; import { hostRaft } from 'raft-sim/host';
      const entry = ${JSON.stringify(resolve('examples/class/adapter.ts'))};
      const peer = withInvariant(await hostRaft({ entry }), { name: 'Always', holds: () => true });
      test('loads', () => expect(peer.name).toBeDefined());`,
    'other.test.ts': 'const one = await Promise.resolve(1);',
  });
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
  symlinkSync(resolve('node_modules/@swc'), join(cwd, 'node_modules/@swc'));
  const args = [resolve('node_modules/jest/bin/jest.js'), '-i', '--no-color'];
  const { stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  expect(stderr).toMatch(/Tests: +1 passed/);
  expect(stderr).toMatch(/other\.test\.ts:1: .* into beforeAll/);
});

test('the watch ignores the file of a failure, but no source', () => {
  const ignored = new RegExp(option('watchPathIgnorePatterns').join('|'));
  const paths = ['/app/failures/property-1.json', '/app/failures/detector.ts'];
  expect(paths.map((path) => ignored.test(path))).toEqual([true, false]);
});

test('of all packages, only the ES module of fast-check is transpiled', () => {
  const ignored = new RegExp(option('transformIgnorePatterns').join('|'));
  const modules = ['fast-check/lib/a.js', '.pnpm/fast-check@5/node_modules/fast-check/lib/a.js'];
  const paths = [...modules, 'fast-check/lib/cjs/a.js', 'other/lib/a.js'];
  expect(paths.filter((path) => !ignored.test(`/app/node_modules/${path}`))).toEqual(modules);
});
