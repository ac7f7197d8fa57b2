/**
 * Bundles a hosted Raft and its adapter into scripts for a realm, with substitutes for the Node
 * modules that a realm lacks.
 */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire, SourceMap, type SourceMapPayload } from 'node:module';
import { basename, resolve, isAbsolute, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as esbuild from 'esbuild';
import type { BuildOptions, Plugin, PluginBuild, ResolveResult } from 'esbuild';
import { RaftSimError } from '../lib/errors.ts';
import { hostedCode } from '../lib/hosted-code.ts';
import { registerSourceMap } from '../lib/source-locations.ts';
import { loadedGuests } from './realm/loaded-guests.ts';
import { BUILT_IN, READ_GLOBALS, type GuestScripts, type Script } from './realm/realm.ts';
import { withDefinitions } from './realm/stateless.ts';

const RUNS_SOURCES = import.meta.url.endsWith('.ts');
const INSIDE = fileURLToPath(
  new URL(`realm/inside${RUNS_SOURCES ? '.ts' : '.js'}`, import.meta.url),
);

/** Appended to the entry's name in stack traces, whose line numbers refer to the bundle. */
const IN_REALM = '.realm';

/** Registers a script's source map, so that errors name the original files and lines. */
function registerInlineMap({ path, text }: Script): void {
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

export interface Bundle extends GuestScripts {
  /** The absolute paths of the guest's modules. */
  readonly inputs: readonly string[];
}

const OPTIONS = {
  bundle: true,
  write: false,
  format: 'iife',
  platform: 'browser',
  mainFields: ['browser', 'module', 'main'],
  target: 'node20',
  sourcemap: 'inline',
  logLevel: 'silent',
} satisfies BuildOptions;

/** Replacements for esbuild's helpers. None moves a line, so the source map stays valid. */
const HELPERS = [
  ['var __async = (', 'var __async = raftSim.runAsync, __unusedAsync = ('],
  // Naming a closure costs more than creating it. Classes and plain functions keep their names.
  [
    'var __name = (target, value) => ',
    'var __name = (target, value) => !("prototype" in target) ? target : ',
  ],
] as const;

/** Matches a bundled CommonJS file that does not ask for strict mode. */
const SLOPPY_MODULE = /__commonJS\(\{\n +".*\.c?[jt]s"\(.*\{\n(?! *"use strict")/;

/**
 * ES modules are strict, but a bundle is a script. Strict mode would extend to every module in it, so
 * a bundle with a sloppy one stays as it is. No line moves.
 */
function inStrictMode(script: string): string {
  return SLOPPY_MODULE.test(script) ? script : script.replace('\n', ' "use strict";\n');
}

/**
 * `stubs` replace modules that a realm lacks, such as `fs` and `net`. Throws RaftSimError E_SYNTAX
 * if a module is missing or does not parse.
 */
export async function bundleGuest(entry: string, stubs: Stubs): Promise<Bundle> {
  // An import would scan the whole module for its exports, in each thread.
  const { build, transform } = createRequire(import.meta.url)('esbuild') as typeof esbuild;
  const buildGuest = (prelude: string) =>
    build({
      ...OPTIONS,
      stdin: {
        contents: `${prelude}import boot from ${JSON.stringify(entry)};\nraftSimExports.boot = boot;`,
        resolveDir: resolve(entry, '..'),
        // This must differ from the entry's name, or the script would import itself.
        sourcefile: 'realm.js',
      },
      plugins: [substituteModules(stubs, resolve(entry, '..'))],
      // Transpile async functions, so that they use the promises of realm/promises.ts.
      supported: { 'async-await': false, 'async-generator': false, 'for-await': false },
      keepNames: true,
      metafile: true,
      define: { global: 'globalThis', __dirname: '"/"', __filename: '"/guest.js"' },
      banner: { js: `{ ${READ_GLOBALS} raftSim.define((raftSimExports) => {` },
      footer: { js: '}); }' },
    });
  try {
    const [runtime, plain] = await Promise.all([
      build({
        ...OPTIONS,
        entryPoints: [INSIDE],
        banner: { js: `{ const { ${BUILT_IN} } = globalThis;` },
        footer: { js: '}' },
      }),
      buildGuest(''),
    ]);
    const usesBuffer = /\bBuffer\b/.test(plain.outputFiles[0]!.text);
    const guest = usesBuffer ? await buildGuest("import 'raft-sim:buffer';\n") : plain;
    const text = HELPERS.reduce(
      (all, [old, replacement]) => all.replace(old, replacement),
      inStrictMode(guest.outputFiles[0]!.text),
    );
    const stateless = await withDefinitions(text, transform);
    return {
      inputs: Object.keys(guest.metafile.inputs).map((source) => resolve(source)),
      runtime: { path: `${entry}.runtime`, text: runtime.outputFiles[0]!.text },
      guest: { path: `${entry}${IN_REALM}`, text: stateless ?? text },
      isStateless: stateless !== null,
    };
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

/** What the child process of {@link bundleGuestSync} prints. */
export type BundleOutcome = Bundle | { readonly found: string; readonly expected: string };

/** Like {@link bundleGuest}. It starts a process, because esbuild's plugins are asynchronous. */
export function bundleGuestSync(entry: string, stubs: Stubs): Bundle {
  const program = fileURLToPath(new URL(`bundle-main.${EXTENSION}`, import.meta.url));
  const loader = RUNS_SOURCES ? ['--import', createRequire(import.meta.url).resolve('tsx')] : [];
  const args = [...loader, program, entry, JSON.stringify(stubs)];
  const text = execFileSync(process.execPath, args, { encoding: 'utf8', maxBuffer: Infinity });
  const outcome = JSON.parse(text) as BundleOutcome;
  if ('found' in outcome) throw new RaftSimError('E_SYNTAX', { source: entry, ...outcome });
  return outcome;
}

/** Makes a bundle's lines known to error reports, and its code to digests and explorer pages. */
export function registerBundle(entry: string, bundle: Bundle): void {
  const { runtime, guest, inputs } = bundle;
  loadedGuests.set(basename(entry), bundle);
  for (const script of [runtime, guest]) registerInlineMap(script);
  hostedCode.set(entry, { files: () => inputs.filter((file) => isGuestFile(file)) });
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

/** Prefers the project's own package `buffer` to ours. */
async function resolveBuffer(build: PluginBuild, resolveDir: string): Promise<ResolveResult> {
  const options = { kind: 'require-call', pluginData: substituteModules } as const;
  const own = await build.resolve('buffer/', { ...options, resolveDir });
  return own.errors.length === 0
    ? own
    : build.resolve('buffer/', { ...options, resolveDir: DIRECTORY });
}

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
      if (name === 'buffer') return resolveBuffer(build, from.resolveDir);
      if (name === path && !SUBSTITUTED.includes(name)) return undefined;
      // Prefer an installed browser package of the same name.
      const found = await build.resolve(name, options);
      if (found.errors.length > 0 && SUBSTITUTED.includes(name))
        return { path: name, namespace: 'ours' };
      return name === path ? undefined : found;
    });
    build.onResolve({ filter: /^raft-sim:buffer$/ }, async () => {
      const { path, errors } = await resolveBuffer(build, directory);
      return errors.length > 0
        ? { path: 'buffer', namespace: 'empty' }
        : { path, namespace: 'buffer' };
    });
    build.onLoad({ filter: /./, namespace: 'buffer' }, ({ path }) => ({
      contents: `raftSim.provideBuffer(() => require(${JSON.stringify(path)}).Buffer);`,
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
