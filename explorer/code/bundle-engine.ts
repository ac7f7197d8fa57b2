/** The simulator and the user's modules as one program for a browser. They share one copy of this library, as in Node. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BuildFailure, Plugin } from 'esbuild';
import { entryOf } from '../../project/config/library.ts';
import { withoutNode } from './without-node.ts';

/** The user's modules. With neither, the engine has the built-in scenarios and planted bugs. */
export interface Sources {
  /** The path of the configuration file. */
  readonly config?: string | undefined;
  /** The module that exports the peer, and the name of that export. */
  readonly peer?: { readonly path: string; readonly name: string } | undefined;
}

/** The program, which expects `RAFT_SIM_CARGO` and may await; or a sentence on why there is none. */
export type Bundled =
  | { readonly program: string; readonly usesHost: boolean }
  | { readonly why: string };

const ENDING = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
const engineFile = (name: string): string =>
  fileURLToPath(new URL(`../engine/${name}.${ENDING}`, import.meta.url));

/** The pages of a campaign all have the same engine. */
const known = new Map<string, Promise<Bundled>>();

/** Bundles the same sources once in a process, as Node loads them once. */
export function bundleEngine({ config, peer }: Sources): Promise<Bundled> {
  const entry = [
    `import { serve } from ${quoted(engineFile('worker'))};`,
    config === undefined ? 'let config;' : `import config from ${quoted(config)};`,
    peer === undefined
      ? 'let peer;'
      : `import { ${JSON.stringify(peer.name)} as peer } from ${quoted(peer.path)};`,
    'serve(RAFT_SIM_CARGO, config, peer);',
  ].join('\n');
  if (!known.has(entry)) known.set(entry, bundle(entry));
  return known.get(entry)!;
}

function quoted(path: string): string {
  return JSON.stringify(resolve(path));
}

async function bundle(contents: string): Promise<Bundled> {
  const { build } = await import('esbuild');
  let usesHost = false;
  try {
    const { outputFiles } = await build({
      stdin: { contents, resolveDir: process.cwd() },
      bundle: true,
      write: false,
      // Names stay, as errors and states show them. To restore them (`keepNames`) would slow down every closure.
      minifyWhitespace: true,
      minifySyntax: true,
      format: 'esm',
      platform: 'browser',
      target: 'es2022',
      // Neither the folders nor the environment of this machine belong in a page.
      define: { 'import.meta': '{"url":"file:///"}', 'process.env': '{}' },
      plugins: [thisLibrary(() => (usesHost = true)), withoutNode],
      logLevel: 'silent',
    });
    return { program: outputFiles[0]!.text, usesHost };
  } catch (error) {
    const first = (error as Partial<BuildFailure>).errors?.[0];
    if (first === undefined) throw error;
    // The other hosts are not among what a page's `raft-sim/host` exports.
    const isHosted = usesHost && /hostRaft|processPeer/.test(first.location?.lineText ?? '');
    return {
      why: isHosted
        ? 'The peer runs in a realm or a process of its own, which a browser cannot give it.'
        : `The code cannot be bundled for a browser: ${first.text}.`,
    };
  }
}

/** Leads imports of raft-sim to the copy that is running, and those of its hosts to what a page has of them. */
function thisLibrary(onHost: () => void): Plugin {
  const host = entryOf('raft-sim/host');
  return {
    name: 'this-library',
    setup(build) {
      const filter = /^raft-sim(\/|$)|^file:|^[./].*host\/index\.[jt]s$/;
      build.onResolve({ filter }, ({ path, resolveDir, kind }) => {
        const file = fileOf(path, resolveDir);
        if (file === null || (file === resolve(resolveDir, path) && file !== host))
          return undefined;
        // By way of esbuild, which then reads in package.json that it may leave out what is unused.
        if (file !== host) return build.resolve(file, { resolveDir, kind });
        onHost();
        return { path: engineFile('host') };
      });
    },
  };
}

function fileOf(path: string, folder: string): string | null {
  if (path.startsWith('file:')) return fileURLToPath(path);
  return path.startsWith('raft-sim') ? entryOf(path) : resolve(folder, path);
}
