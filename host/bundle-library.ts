/**
 * The script of realm/library, with the packages that it imports. The package ships it prebuilt, so
 * that users install none of them.
 */
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type * as esbuild from 'esbuild';

/** Where the build of the package puts the script, relative to this module. */
export const LIBRARY_SCRIPT = 'realm/library.js';

/**
 * The global object as the packages see it. They must not keep one server's `Buffer` or call the
 * classes that they implement, and Node's code for `inspect` extends classes that a realm lacks.
 */
const SCOPE = `Object.create(null, { ...Object.getOwnPropertyDescriptors(globalThis),
  Buffer: {}, TextDecoder: {}, TextEncoder: {},
  Atomics: { value: {} }, FinalizationRegistry: { value: class {} }, WeakRef: { value: class {} } })`;

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Works only in a checkout. `inputs` are relative to the working directory. */
export async function buildLibrary(
  build: typeof esbuild.build,
): Promise<{ readonly text: string; readonly inputs: readonly string[] }> {
  const { outputFiles, metafile } = await build({
    entryPoints: [pathOf('realm/library/index.ts')],
    bundle: true,
    write: false,
    format: 'iife',
    // The builds for browsers rely on native classes that a realm lacks.
    platform: 'neutral',
    mainFields: ['main'],
    target: 'node20',
    minifyWhitespace: true,
    legalComments: 'none',
    metafile: true,
    logLevel: 'silent',
    // An explorer page has no `eval`, which one package lists and never calls.
    define: { global: 'scope', globalThis: 'scope', Buffer: 'undefined', eval: 'Function' },
    banner: { js: `{ const scope = ${SCOPE};` },
    footer: { js: '}' },
  });
  return { text: outputFiles[0]!.text, inputs: Object.keys(metafile.inputs) };
}

let script: Promise<string> | undefined;

/** Returns the script, or nothing if `guest` cannot need it. */
export async function libraryFor(guest: string, build: typeof esbuild.build): Promise<string> {
  if (!/raftSim\.(?:library|provideUrl)\b|Text(?:En|De)coder/.test(guest)) return '';
  script ??= import.meta.url.endsWith('.ts')
    ? buildLibrary(build).then(({ text }) => text)
    : readFile(pathOf(LIBRARY_SCRIPT), 'utf8');
  return script;
}
