/**
 * Provides the page's script and style sheet. A source checkout bundles them from explorer/app on
 * demand. The built package reads the files that `npm run build` puts next to this module.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export interface App {
  readonly script: string;
  readonly style: string;
}

/** The names of the built files. */
export const APP_SCRIPT = 'app.js';
export const APP_STYLE = 'app.css';

let known: Promise<App> | null = null;

/** Loads the app once per process. Throws Error if the built files are missing. */
export function loadApp(): Promise<App> {
  known ??= import.meta.url.endsWith('.ts') ? bundleApp() : readApp();
  return known;
}

/** Bundles the sources with esbuild. */
export async function bundleApp(): Promise<App> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('app/main.tsx', import.meta.url))],
    bundle: true,
    minify: true,
    write: false,
    outdir: 'app',
    format: 'esm',
    platform: 'browser',
    target: ['es2022'],
    jsx: 'automatic',
    jsxImportSource: 'preact',
    // The repository's tsconfig files are for type checking only.
    tsconfigRaw: {
      compilerOptions: { useDefineForClassFields: false, verbatimModuleSyntax: true },
    },
    charset: 'ascii',
    legalComments: 'none',
    logLevel: 'silent',
  });
  const textOf = (extension: string): string =>
    outputFiles.find(({ path }) => path.endsWith(extension))?.text.trim() ?? '';
  return { script: textOf('.js'), style: textOf('.css') };
}

async function readApp(): Promise<App> {
  return { script: readBuilt(APP_SCRIPT), style: readBuilt(APP_STYLE) };
}

function readBuilt(name: string): string {
  return readFileSync(new URL(name, import.meta.url), 'utf8');
}
