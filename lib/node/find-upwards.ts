/** Looks for a file in a folder and in those above it. */
import { dirname, resolve } from 'node:path';
import * as find from 'empathic/find';
import * as walk from 'empathic/walk';

/** The absolute paths of `directory` and the folders above it, the nearest first, up to `last` or the root. */
export function foldersUp(directory: string, last = '/'): string[] {
  return walk.up(resolve(directory), { last: resolve(last) });
}

/** The nearest existing `name` in `directory` or above it; null if there is none. */
export function findUpwards(directory: string, name: string): string | null {
  // The library would apply a relative `cwd` twice.
  return find.up(name, { cwd: resolve(directory) }) ?? null;
}

/** The nearest folder, at or above `directory`, that has `name`; null if there is none. `name` has no slash. */
export function folderWith(directory: string, name: string): string | null {
  const path = findUpwards(directory, name);
  return path === null ? null : dirname(path);
}
