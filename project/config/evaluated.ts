/**
 * Finds out which modules a test has evaluated. Its imports do not tell, because a skipped test never
 * performs its own, and a test runner may replace any of them with a mock.
 */
import { existsSync, realpathSync } from 'node:fs';
import type * as Inspector from 'node:inspector';
import { isAbsolute } from 'node:path';
import { loadOnDemand, requiredFiles } from '../../lib/node/on-demand.ts';
import { decodeSource } from '../../lib/source-locations.ts';

/** Returns the folder of an installed package for each of its files, because runners choose different entry files. */
export function moduleKey(file: string): string {
  return /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/.exec(file)?.[0] ?? file;
}

/** Returns the {@link moduleKey} of each module that has run here. `seen` are the files of earlier stack frames. */
export function evaluatedModules(seen: readonly string[]): string[] {
  const scripts = compiledScripts().map((url) => decodeSource(url));
  // V8 forgets a CommonJS module that has left no function behind.
  const required = requiredFiles();
  // node:test marks the URL of a mocked ES module, but a mocked CommonJS module looks like the real one.
  const hasMocks = process.execArgv.includes('--experimental-test-module-mocks');
  const mayBeMock = (file: string): boolean =>
    file.includes('?node-test-mock') || (hasMocks && required.has(file));
  const files = [...seen, ...[...required, ...scripts].filter((file) => !mayBeMock(file))];
  return [...new Set(files.map((file) => moduleKey(file)))]
    .filter((path) => isAbsolute(path) && existsSync(path))
    .map((path) => realpathSync(path));
}

/** The URLs of this context's scripts. Jest gives each test file a context of its own. */
function compiledScripts(): string[] {
  const scripts: Inspector.Debugger.ScriptParsedEventDataType[] = [];
  let session: Inspector.Session | undefined;
  try {
    session = new (loadOnDemand('node:inspector') as typeof Inspector).Session();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => scripts.push(params));
    session.post('Debugger.enable');
    // oxlint-disable-next-line typescript/no-implied-eval -- the newest script then names this context
    void new Function('');
  } catch {
    // Some runtimes have no inspector.
    return [];
  } finally {
    session?.disconnect();
  }
  const context = scripts.at(-1)?.executionContextId;
  return scripts.filter((each) => each.executionContextId === context).map(({ url }) => url);
}
