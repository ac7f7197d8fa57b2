/** Lets Node load the tests and the product, once for all the test files of this worker. */
import fs from 'node:fs';
import { enableCompileCache, registerHooks, syncBuiltinESMExports } from 'node:module';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { entryOf } from '../../lib/node/library.ts';
import { REPLACED } from './stand-ins/index.ts';

const ROOT = new URL('../../', import.meta.url);

const STAND_INS = new Map(
  REPLACED.map((path) => [
    new URL(path, ROOT).href,
    new URL(`stand-ins/${basename(path)}`, import.meta.url).href,
  ]),
);

/** Returns the URL of a module that Node would not find, or would find elsewhere. */
function aliasOf(specifier: string): string | null {
  if (specifier === '@jest/globals') return new URL('jest-globals.ts', import.meta.url).href;
  // Examples import the package by its name, which would otherwise lead to dist/.
  const entry = /^raft-sim(?:\/|$)/.test(specifier) ? entryOf(specifier) : null;
  return entry && pathToFileURL(entry).href;
}

// Jest has replaced this with a function that reads the clock, for which a peer's step would be blamed.
fs.closeSync = Reflect.get(fs.closeSync, Symbol.for('graceful-fs.previous')) as typeof fs.closeSync;
syncBuiltinESMExports();

enableCompileCache(join(import.meta.dirname, '../../node_modules/.cache/tests'));

registerHooks({
  resolve(specifier, context, next) {
    const found = next(aliasOf(specifier) ?? specifier, context);
    return { ...found, url: STAND_INS.get(found.url) ?? found.url };
  },
});

// These come after the hook, which must see their imports.
const { allExports } = await import('../../record/exports/index.ts');
const { scenarios } = await import('../../scenarios/index.ts');
const { peerUnderTest } = await import('../../scenarios/subject.ts');
const { allStrategies } = await import('../../search/strategies/index.ts');
const { allInvariants } = await import('../../sim/check/invariants/index.ts');
const { useSetup } = await import('../../project/config/under-test.ts');
const { transpile } = await import('../../project/config/transpile.ts');

// The first bundle starts esbuild's process and makes a folder for all others. Both outlast a test file.
const { TMPDIR } = process.env;
process.env['TMPDIR'] = process.env['TEST_SCRATCH'];
await transpile(join(import.meta.dirname, 'stand-ins/index.ts'));
process.env['TMPDIR'] = TMPDIR;

/** Unloads the project of the last command, and returns what a test file must leave as it found it. */
export async function sharedState(): Promise<Readonly<Record<string, unknown>>> {
  await useSetup();
  return {
    'the working directory': process.cwd(),
    'the environment': JSON.stringify(Object.entries(process.env).toSorted(byName)),
    'the peer under test': peerUnderTest(),
    'the invariants': allInvariants.length,
    'the scenarios': scenarios.length,
    'the strategies': allStrategies().length,
    'the export formats': allExports().length,
  };
}

function byName([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a < b ? -1 : 1;
}
