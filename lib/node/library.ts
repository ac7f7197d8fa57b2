/**
 * Locates the running copy of this library, and starts its modules. Worker threads and the user's
 * modules must import that very copy: a second one would have its own registries, classes and purity guard.
 *
 * The library runs in three forms: from its sources under a loader, as the built package, and as
 * the cached build of a checkout. In the last, `import.meta.url` still names the source file.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Worker, type WorkerOptions } from 'node:worker_threads';

/** The URL of the cached build's directory. Only that build defines it (tools/build/bundle.ts). */
declare const CHECKOUT_BUILD: string | undefined;

/** The contents of `modules.json` in the cached build. Both tables are keyed by source file. */
export interface ModuleIndex {
  /** The built file of each public entry point, relative to the build. */
  readonly entries: Readonly<Record<string, string>>;
  /** For each module, this holds its exported names and what `modules.js` calls them. */
  readonly modules: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

const CACHE = typeof CHECKOUT_BUILD === 'string' ? CHECKOUT_BUILD : null;
export const HAS_SOURCES = import.meta.url.endsWith('.ts');

/** The checkout, or `dist/` in the package. */
function libraryDirectory(): string {
  return fileURLToPath(new URL('../../', import.meta.url));
}

let index: ModuleIndex | undefined;

function moduleIndex(cache: string): ModuleIndex {
  index ??= JSON.parse(readFileSync(new URL('modules.json', cache), 'utf8')) as ModuleIndex;
  return index;
}

/** The URL of the module that a worker thread or a child process starts with. */
export function workerUrl(entry = 'campaign/kinds/worker'): string {
  const file = `${entry}.${HAS_SOURCES && CACHE === null ? 'ts' : 'js'}`;
  return new URL(file, CACHE ?? pathToFileURL(libraryDirectory())).href;
}

/** From the sources, each process and thread needs a TypeScript loader. */
const loaderFor = (url: string, name: string): string =>
  pathToFileURL(createRequire(url).resolve(name)).href;

/** The arguments with which Node runs the module at `url`. */
export function nodeArguments(url: string): string[] {
  return [...(url.endsWith('.ts') ? ['--import', loaderFor(url, 'tsx')] : []), fileURLToPath(url)];
}

/** Starts the module `entry`, such as `campaign/watchdog/monitor`, without this thread's flags. */
export function startThread(entry: string, options: WorkerOptions): Worker {
  const url = workerUrl(entry);
  if (!url.endsWith('.ts')) return new Worker(new URL(url), { ...options, execArgv: [] });
  // `require` finds the CommonJS build of tsx, which cannot register its hooks. The other build lies beside it.
  const api = new URL('index.mjs', loaderFor(url, 'tsx/esm/api')).href;
  const [loader, module] = [api, url].map((it) => JSON.stringify(it));
  const load = `import(${loader}).then((tsx) => (tsx.register(), import(${module})))`;
  return new Worker(load, { ...options, eval: true, execArgv: [] });
}

/** The file behind a name such as `raft-sim/testing`, a source in a checkout. Null if unknown. */
export function entryOf(name: string): string | null {
  const root = HAS_SOURCES ? libraryDirectory() : dirname(libraryDirectory());
  const text = readFileSync(join(root, 'package.json'), 'utf8');
  const { exports } = JSON.parse(text) as { readonly exports: Readonly<Record<string, unknown>> };
  const entry = exports[name.replace('raft-sim', '.')];
  if (typeof entry !== 'object' || entry === null || !('default' in entry)) return null;
  const built = String(entry.default);
  return join(root, HAS_SOURCES ? built.replace('./dist/', '').replace(/\.js$/, '.ts') : built);
}

/** The file to import for the running instance of the library's `file`. Null if there is none. */
export function runningFile(file: string): string | null {
  if (CACHE === null) return file.startsWith(libraryDirectory()) ? file : null;
  const built = moduleIndex(CACHE).entries[file];
  return built === undefined ? null : fileURLToPath(new URL(built, CACHE));
}

/** Whether the source `file` runs inside the cached build, where {@link reexport} reaches it. */
export function isBundledModule(file: string): boolean {
  return CACHE !== null && file in moduleIndex(CACHE).modules;
}

/** The text of an ES module with the exports of `file`, for which {@link isBundledModule} holds. */
export function reexport(file: string): string {
  const names = Object.entries(moduleIndex(CACHE!).modules[file]!);
  const list = names.map(([name, alias]) => `${alias} as ${name}`).join(', ');
  return `export { ${list} } from ${JSON.stringify(new URL('modules.js', CACHE!).href)};`;
}

/** Loads the entry points that most configurations import, before any of them is read. */
export async function importLibrary(): Promise<void> {
  const files = ['raft-sim', 'raft-sim/host'].map((name) => runningFile(entryOf(name)!)!);
  await Promise.all(files.map((file) => import(pathToFileURL(file).href)));
}
