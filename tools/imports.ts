/** Reads the import graph from the sources, and finds cycles between folders. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

/** A source file, by its path from the root of the project. */
export interface Source {
  readonly path: string;
  readonly lines: number;
  /** The project files that it imports, including type-only imports. */
  readonly imports: readonly string[];
  /** Those of `imports` that are loaded with it, which excludes `import type` and `import()`. */
  readonly eagerImports: readonly string[];
}

/** The number of imports from each folder to each other folder. */
export type FolderImports = ReadonlyMap<string, ReadonlyMap<string, number>>;

const SKIPPED = /^(?:node_modules|dist|coverage|\.)/;

/** Whether a file is product code, rather than a test, test helper, config or declaration file. */
export function isProduct(path: string): boolean {
  return !/\.test\.tsx?$|(?:^|\/)testing(?:\.ts$|\/)|\.(?:config|d)\.ts$/.test(path);
}

/** The sources under `root`, sorted by path. */
export function readSources(root: string): readonly Source[] {
  return readdirSync(root, { withFileTypes: true })
    .filter(({ name }) => !SKIPPED.test(name))
    .flatMap((entry) => {
      if (entry.isDirectory()) return pathsUnder(root, entry.name);
      return [entry.name];
    })
    .filter((path) => /\.tsx?$/.test(path))
    .toSorted()
    .map((path) => parseSource(path, readFileSync(join(root, path), 'utf8')));
}

function pathsUnder(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules')
    .flatMap((entry) => {
      const path = posix.join(folder, entry.name);
      return entry.isDirectory() ? pathsUnder(root, path) : [path];
    });
}

/** Extracts the relative imports and the line count from the text of a file. */
export function parseSource(path: string, text: string): Source {
  const statements = [...text.matchAll(IMPORT)];
  const targetOf = (match: RegExpExecArray): string =>
    posix.join(
      posix.dirname(path),
      match.slice(1).find((target) => target !== undefined)!,
    );
  return {
    path,
    lines: text.split('\n').length - 1,
    imports: statements.map(targetOf),
    eagerImports: statements
      .filter(([code]) => /^(?:import|export) (?!type )/.test(code))
      .map(targetOf),
  };
}

/** Matches import statements, `import()`, and the `new URL()` that starts a worker. */
const IMPORT = new RegExp(
  [
    /^(?:import|export)\b[^'"]*?\bfrom '(\.[^']+)'/,
    /^import '(\.[^']+)'/,
    /\bimport\(\s*'(\.[^']+)'/,
    /\bnew URL\(\s*'(\.[^']+\.ts)'/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gm',
);

/** The folder of a file. The root is `.`. */
export function folderOf(path: string): string {
  return posix.dirname(path);
}

/** Counts the imports between different folders. */
export function folderImports(
  sources: readonly Source[],
  groupOf: (path: string) => string = folderOf,
): FolderImports {
  const found = new Map<string, Map<string, number>>();
  for (const { path, imports } of sources) {
    const from = groupOf(path);
    const targets = found.get(from) ?? new Map<string, number>();
    found.set(from, targets);
    for (const to of imports.map(groupOf)) {
      if (to !== from) targets.set(to, (targets.get(to) ?? 0) + 1);
    }
  }
  return found;
}

/** Returns the strongly connected components with more than one folder (Tarjan's algorithm). */
export function findCycles(graph: FolderImports): readonly (readonly string[])[] {
  const number = new Map<string, number>();
  const lowest = new Map<string, number>();
  const open: string[] = [];
  const found: string[][] = [];
  const visit = (folder: string): void => {
    number.set(folder, number.size);
    lowest.set(folder, number.get(folder)!);
    open.push(folder);
    for (const next of graph.get(folder)?.keys() ?? []) {
      if (!number.has(next)) visit(next);
      if (open.includes(next)) {
        lowest.set(folder, Math.min(lowest.get(folder)!, lowest.get(next)!));
      }
    }
    if (lowest.get(folder) !== number.get(folder)) return;
    const cycle = open.splice(open.indexOf(folder));
    if (cycle.length > 1) found.push(cycle.toSorted());
  };
  for (const folder of graph.keys()) if (!number.has(folder)) visit(folder);
  return found;
}

/** Finds cycles between folders, and between the top-level folders with all that they contain. */
export function findFolderCycles(sources: readonly Source[]): readonly (readonly string[])[] {
  const usedBySibling = new Set(
    sources.flatMap(({ path, imports }) => imports.filter((to) => folderOf(to) === folderOf(path))),
  );
  // An entry point lies above its folder, because it also re-exports the subfolders that build on that folder.
  const layerOf = (path: string): string =>
    posix.basename(path) === 'index.ts' && !usedBySibling.has(path) ? path : folderOf(path);
  return [layerOf, topFolderOf].flatMap((groupOf) => findCycles(folderImports(sources, groupOf)));
}

function topFolderOf(path: string): string {
  return `${folderOf(path).split('/')[0]}/`;
}
