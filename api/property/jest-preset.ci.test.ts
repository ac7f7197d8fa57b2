/** Loads the built preset as Jest does. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { PACKAGE } from '../../test/program.ts';

function option(name: string, ...flags: readonly string[]): string[] {
  const script = `JSON.stringify(require('raft-sim/jest-preset').default.${name})`;
  const options = { cwd: PACKAGE, encoding: 'utf8', stdio: 'pipe' } as const;
  return JSON.parse(execFileSync(process.execPath, [...flags, '-p', script], options));
}

test('globals are not injected under a debugger, whose console would lose them', () => {
  expect(option('sandboxInjectedGlobals')).toContain('JSON');
  expect(option('sandboxInjectedGlobals', '--inspect=0')).toEqual([]);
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
