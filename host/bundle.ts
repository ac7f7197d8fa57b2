/**
 * Bundles a hosted Raft and its adapter into one script for a realm, with substitutes for the Node
 * modules that a realm lacks.
 */
import { existsSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { resolve, isAbsolute, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'esbuild';
import { RaftSimError } from '../lib/errors.ts';
import { hostedCode } from '../lib/hosted-code.ts';
import { registerSourceMap } from '../lib/source-locations.ts';
import type { GuestScript } from './realm/realm.ts';

const RUNS_SOURCES = import.meta.url.endsWith('.ts');
const INSIDE = fileURLToPath(
  new URL(`realm/inside${RUNS_SOURCES ? '.ts' : '.js'}`, import.meta.url),
);

/** Appended to the entry's name in stack traces, whose line numbers refer to the bundle. */
const IN_REALM = '.realm';

/** Registers the script's source map, so that errors name the original files and lines. */
function registerInlineMap(path: string, text: string): void {
  const [, encoded] = /\n\/\/# sourceMappingURL=data:application\/json;base64,(\S+)\s*$/.exec(
    text,
  )!;
  let map: SourceMap | null = null;
  registerSourceMap(path, (line, column) => {
    map ??= new SourceMap(
      JSON.parse(Buffer.from(encoded!, 'base64').toString()) as SourceMapPayload,
    );
    const found = map.findEntry(line - 1, column - 1);
    if (!('originalSource' in found)) return null;
    const { originalSource, originalLine, originalColumn } = found;
    return `${resolve(originalSource)}:${originalLine + 1}:${originalColumn + 1}`;
  });
}

/**
 * `stubs` replace modules that a realm lacks, such as `fs` and `net`. Throws RaftSimError E_SYNTAX
 * if a module is missing or does not parse.
 */
export async function bundleGuest(entry: string, stubs: Stubs): Promise<GuestScript> {
  const { build } = await import('esbuild');
  try {
    const { outputFiles, metafile } = await build({
      stdin: {
        // Import the realm runtime first, so that it replaces timers and randomness before the
        // guest can capture them.
        contents: `import { connect } from ${JSON.stringify(INSIDE)};\nimport 'raft-sim:buffer';\nimport boot from ${JSON.stringify(entry)};\nconnect(boot);`,
        resolveDir: resolve(entry, '..'),
        // This must differ from the entry's name, or the script would import itself.
        sourcefile: 'realm.js',
      },
      plugins: [substituteModules(stubs, resolve(entry, '..'))],
      bundle: true,
      write: false,
      metafile: true,
      format: 'iife',
      platform: 'browser',
      mainFields: ['browser', 'module', 'main'],
      target: 'node20',
      // Transpile async functions, so that they use the promises of realm/promises.ts.
      supported: { 'async-await': false, 'async-generator': false, 'for-await': false },
      keepNames: true,
      define: { global: 'globalThis', __dirname: '"/"', __filename: '"/guest.js"' },
      sourcemap: 'inline',
      logLevel: 'silent',
    });
    const text = outputFiles[0]!.text;
    const path = `${entry}${IN_REALM}`;
    registerInlineMap(path, text);
    const sources = Object.keys(metafile.inputs).map((source) => resolve(source));
    hostedCode.set(entry, { files: () => sources.filter((file) => isGuestFile(file)) });
    return { path, text };
  } catch (error) {
    const errors =
      typeof error === 'object' && error !== null && 'errors' in error
        ? (error.errors as readonly { readonly text: string }[])
        : [];
    if (errors.length === 0) throw error;
    const texts = new Set(errors.map(({ text }) => text.replaceAll(/\s*\n\s*/g, ' ')));
    throw new RaftSimError('E_SYNTAX', {
      source: entry,
      found: [...texts].join('; '),
      expected: 'a module that runs without Node; use `stubs` to replace missing modules',
    });
  }
}

/** Whether a path is a file of the user's, as opposed to a virtual module or one of this package. */
function isGuestFile(path: string): boolean {
  const own = resolve(INSIDE, RUNS_SOURCES ? '../..' : '../../..');
  return !path.startsWith(own + sep) && existsSync(path);
}

/** Maps a module name to the file or package that replaces it, or to false for an empty module. */
export type Stubs = Readonly<Record<string, string | false>>;

/** The Node modules that have substitutes in realm/modules. */
const SUBSTITUTED = ['assert', 'events', 'timers', 'util'];
const EXTENSION = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
const DIRECTORY = fileURLToPath(new URL('realm/modules', import.meta.url));

/** Resolves modules to the user's stubs or our substitutes. Stubs are relative to `directory`. */
const substituteModules = (stubs: Stubs, directory: string): Plugin => ({
  name: 'stand-ins',
  setup(build) {
    build.onResolve({ filter: /^[^./]/ }, async ({ path, pluginData, ...from }) => {
      if (pluginData === substituteModules || path.startsWith('raft-sim:') || isAbsolute(path))
        return undefined;
      const name = path.replace(/^node:/, '');
      const stub = stubs[name];
      if (stub === false) return { path: name, namespace: 'empty' };
      const options = { ...from, pluginData: substituteModules };
      if (stub !== undefined) {
        const file = stub.startsWith('.') ? resolve(directory, stub) : stub;
        return build.resolve(file, { ...options, resolveDir: directory });
      }
      if (name === path && !SUBSTITUTED.includes(name)) return undefined;
      // Prefer an installed browser package of the same name.
      const found = await build.resolve(name, options);
      if (found.errors.length > 0 && SUBSTITUTED.includes(name))
        return { path: name, namespace: 'ours' };
      return name === path ? undefined : found;
    });
    build.onResolve({ filter: /^raft-sim:buffer$/ }, async () => {
      const { path, errors } = await build.resolve('buffer/', {
        kind: 'require-call',
        resolveDir: directory,
      });
      return errors.length > 0
        ? { path: 'buffer', namespace: 'empty' }
        : { path, namespace: 'buffer' };
    });
    build.onLoad({ filter: /./, namespace: 'buffer' }, ({ path }) => ({
      contents: `globalThis.Buffer = require(${JSON.stringify(path)}).Buffer;`,
      resolveDir: directory,
    }));
    build.onLoad({ filter: /./, namespace: 'empty' }, () => ({ contents: '' }));
    build.onLoad({ filter: /./, namespace: 'ours' }, ({ path }) => ({
      // As in Node, the module is its main function, if it has one.
      contents: `const all = require('./${path}.${EXTENSION}'); module.exports = Object.assign(all.default ?? {}, all);`,
      resolveDir: DIRECTORY,
    }));
  },
});
