/** Bundles the glue of a hosted Raft, and the Raft itself, into one script for a realm of its own. */
import { SourceMap, type SourceMapPayload } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RaftSimError } from '../lib/errors.ts';
import { tellOrigins } from '../lib/origins.ts';
import type { GuestScript } from './realm/realm.ts';
import { standIns, type Stubs } from './stand-ins.ts';

const RUNS_SOURCES = import.meta.url.endsWith('.ts');
const INSIDE = fileURLToPath(
  new URL(`realm/inside${RUNS_SOURCES ? '.ts' : '.js'}`, import.meta.url),
);

/** Behind the name of the entry in stacks: its lines are those of the bundle. */
const IN_REALM = '.realm';

/** Errors in the script then name the lines of the files that it was made of. */
function rememberOrigins(path: string, text: string): void {
  const [, encoded] = /\n\/\/# sourceMappingURL=data:application\/json;base64,(\S+)\s*$/.exec(
    text,
  )!;
  let map: SourceMap | null = null;
  tellOrigins(path, (line, column) => {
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
 * `stubs`: files that stand in for modules that a realm does not have, such as `fs` and `net`, by name. Throws RaftSimError
 * E_SYNTAX if a module is missing or does not parse.
 */
export async function bundleGuest(entry: string, stubs: Stubs): Promise<GuestScript> {
  const { build } = await import('esbuild');
  try {
    const { outputFiles } = await build({
      stdin: {
        // What is inside comes first: it replaces timers and chance before the guest can take hold of them.
        contents: `import { connect } from ${JSON.stringify(INSIDE)};\nimport 'raft-sim:buffer';\nimport boot from ${JSON.stringify(entry)};\nconnect(boot);`,
        resolveDir: resolve(entry, '..'),
        // Not the name of the entry, which would import itself then.
        sourcefile: 'realm.js',
      },
      plugins: [standIns(stubs, resolve(entry, '..'))],
      bundle: true,
      write: false,
      format: 'iife',
      platform: 'browser',
      mainFields: ['browser', 'module', 'main'],
      target: 'node20',
      // Asynchronous functions make promises of realm/promises.ts then.
      supported: { 'async-await': false, 'async-generator': false, 'for-await': false },
      keepNames: true,
      define: { global: 'globalThis', __dirname: '"/"', __filename: '"/guest.js"' },
      sourcemap: 'inline',
      logLevel: 'silent',
    });
    const text = outputFiles[0]!.text;
    const path = `${entry}${IN_REALM}`;
    rememberOrigins(path, text);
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
      expected: 'a module that runs without Node; `stubs` stand in for what it lacks',
    });
  }
}
