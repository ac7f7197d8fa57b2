/** Finds the places that `fuzz --watch` observes, without loading any of the user's code. */
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve, sep } from 'node:path';
import type { TsConfigJson } from 'get-tsconfig';
import { parse } from 'jsonc-parser';
import { findUpwards } from '../../lib/node/find-upwards.ts';
import { findOptionValue } from '../options/find-option.ts';
import { isDirectory } from '../../lib/node/file-kind.ts';

/** Whether `path` is `directory` or lies below it. Both are absolute. */
export function isWithin(directory: string, path: string): boolean {
  return path === directory || path.startsWith(join(directory, sep));
}

/** The packages that hold the current directory, the peer and the configuration, and those linked to them. */
export function projectRoots(args: readonly string[]): readonly string[] {
  const named = ['--peer', '--config'].flatMap((option) => findOptionValue(args, option) ?? []);
  const folders = ['.', ...named].map((path) => resolve(isDirectory(path) ? path : dirname(path)));
  const packages = folders
    .filter((folder) => isDirectory(folder))
    .map((folder) => packageOf(realpathSync(folder)));
  return [
    ...new Set([
      ...packages,
      ...packages.flatMap((root) => linkedPackages(join(root, 'node_modules'))),
    ]),
  ];
}

/** The nearest directory with a manifest of npm or Go, or else `folder` itself. */
function packageOf(folder: string): string {
  const found = ['package.json', 'go.mod'].flatMap((name) => findUpwards(folder, name) ?? []);
  // A stray manifest does not make the whole home directory a project.
  return (
    found
      .map((file) => dirname(file))
      .filter((each) => !isWithin(each, homedir()))
      .toSorted((a, b) => b.length - a.length)[0] ?? folder
  );
}

function linkedPackages(folder: string): readonly string[] {
  return (isDirectory(folder) ? readdirSync(folder) : []).flatMap((name) => {
    const path = join(folder, name);
    if (name.startsWith('@')) return linkedPackages(path);
    const target = name !== 'raft-sim' && isDirectory(path) ? realpathSync(path) : path;
    return target.split(sep).includes('node_modules') ? [] : [target];
  });
}

/** The `tsconfig.json` files that govern `sources`, and the files that those extend or reference by a path. */
export function compilerSettings(sources: readonly string[]): readonly string[] {
  const folders = new Set(sources.map((file) => dirname(file)));
  const files = new Set(
    [...folders].flatMap((folder) => findUpwards(folder, 'tsconfig.json') ?? []),
  );
  for (const file of files) {
    for (const base of basesOf(file))
      files.add(resolve(dirname(file), basename(base).endsWith('.json') ? base : `${base}.json`));
  }
  return [...files];
}

function basesOf(file: string): readonly string[] {
  try {
    const settings = parse(readFileSync(file, 'utf8')) as TsConfigJson;
    const bases = [settings.extends ?? []].flat().filter((base) => /^[./]/.test(base));
    const references = (settings.references ?? []).map(({ path }) =>
      path.endsWith('.json') ? path : join(path, 'tsconfig.json'),
    );
    return [...bases, ...references];
  } catch {
    // The round reports a missing or malformed file.
    return [];
  }
}
