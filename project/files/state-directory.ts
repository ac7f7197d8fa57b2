/** Where raft-sim keeps a user's private state, outside any project. */
import { isAbsolute, join } from 'node:path';
import { shortDigest } from '../../lib/node/digest.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Our folder in the platform's state directory, or null if the environment names none. */
export function stateDirectory(
  { XDG_STATE_HOME = '', HOME = '', LOCALAPPDATA = '' }: Environment = process.env,
  platform: NodeJS.Platform = process.platform,
): string | null {
  const home = HOME === '' ? '' : join(HOME, '.local', 'state');
  // The XDG specification says to ignore relative paths.
  const folder =
    platform === 'win32' ? LOCALAPPDATA : isAbsolute(XDG_STATE_HOME) ? XDG_STATE_HOME : home;
  return isAbsolute(folder) ? join(folder, 'raft-sim') : null;
}

/** Returns a file name that stands for `value`. */
export function nameFor(value: unknown): string {
  return shortDigest(JSON.stringify(value));
}

/** The folder for the campaigns that ran in the current directory; null if there can be none. */
export function recordsFolder(): string | null {
  const state = stateDirectory();
  return state && join(state, 'campaigns', nameFor(process.cwd()));
}
