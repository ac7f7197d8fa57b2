/** Looks for a file in a folder and in those above it. */
import { dirname } from 'node:path';
import { up } from 'empathic/find';

/** `foldersUp(directory)` lists the absolute paths of `directory` and the folders above it, the nearest first. */
export { up as foldersUp } from 'empathic/walk';

/** The nearest existing `name` in `directory` or above it; null if there is none. */
export function findUpwards(directory: string, name: string): string | null {
  return up(name, { cwd: directory }) ?? null;
}

/** The nearest folder, at or above `directory`, that has `name`; null if there is none. `name` has no slash. */
export function folderWith(directory: string, name: string): string | null {
  const path = findUpwards(directory, name);
  return path === null ? null : dirname(path);
}
