import { join } from 'node:path';

/** The folder for one kind of cached files, outside any project. `home` is the user's home directory. */
export function cacheFolder(kind: 'go' | 'node', home: string): string {
  const { XDG_CACHE_HOME, LOCALAPPDATA } = process.env;
  return join(XDG_CACHE_HOME || LOCALAPPDATA || join(home, '.cache'), 'raft-sim', kind);
}
