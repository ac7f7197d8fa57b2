/**
 * Bundles the program before all tests, laid out as in the package. Tests that need a separate process start this bundle,
 * which takes a fifth of the time of translating the sources.
 */
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { build as bundle, transform } from 'esbuild';
import { APP_SCRIPT, APP_STYLE, bundleApp } from '../explorer/bundle.ts';

/** `raft-sim` and its like, as a user's peer imports them, the program, what starts a worker, and what runs in a page. */
function entries(): readonly string[] {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
  };
  const imported = Object.values(exports).flatMap((entry) =>
    typeof entry === 'string' ? [] : [entry.default.replace('./dist/', '').replace('.js', '.ts')],
  );
  return [
    ...imported,
    'cli/main.ts',
    'campaign/kinds/worker.ts',
    'explorer/engine/worker.ts',
    'explorer/engine/host.ts',
  ];
}

/** Lets each module look for files as if it were where the package has it, not in a bundle. */
const placed = (dist: string): Plugin => ({
  name: 'placed',
  setup(build) {
    build.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const text = readFileSync(path, 'utf8');
      if (!text.includes('import.meta.url')) return undefined;
      const place = relative(resolve('.'), path);
      // What is put into a realm is bundled from separate files, which only the sources have here.
      const file = place.startsWith('host/') ? path : join(dist, place.replace(/ts$/, 'js'));
      const define = { 'import.meta.url': JSON.stringify(pathToFileURL(file).href) };
      const options = { loader: 'ts', define, sourcefile: path, sourcemap: 'inline' } as const;
      const { code } = await transform(text, options);
      return { contents: code, loader: 'js' };
    });
  },
});

export default async function buildProgram(): Promise<void> {
  const cache = resolve('node_modules/.cache');
  mkdirSync(cache, { recursive: true });
  // In node_modules, because the program needs the packages there.
  const folder = mkdtempSync(join(cache, 'raft-sim-'));
  const dist = join(folder, 'dist');
  await bundle({
    entryPoints: [...entries()],
    outbase: '.',
    outdir: dist,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    keepNames: true,
    // Debuggers need the sources, and so do readers of stack traces.
    sourcemap: true,
    logLevel: 'warning',
    plugins: [placed(dist)],
  });
  copyFileSync('package.json', join(folder, 'package.json'));
  cpSync('cli/init/templates', join(folder, 'cli/init/templates'), { recursive: true });
  const { script, style } = await bundleApp();
  const explorer = join(dist, 'explorer');
  writeFileSync(join(explorer, APP_SCRIPT), script);
  writeFileSync(join(explorer, APP_STYLE), style);
  process.env['TEST_PROGRAM'] = folder;
}
