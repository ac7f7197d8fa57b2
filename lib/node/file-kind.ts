/** What lies at a path, behind any links. Both are false if it cannot be examined, so that opening it reports the cause. */
import { existsSync, statSync } from 'node:fs';

export function isDirectory(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
