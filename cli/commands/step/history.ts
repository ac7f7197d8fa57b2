/** The stepper's command history across sessions. It is optional, so all errors are ignored. */
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { printable } from '../../../lib/errors.ts';

export const MAX_HISTORY_LINES = 1_000;
const MAX_HISTORY_BYTES = 1_000_000;

type Environment = Readonly<Record<string, string | undefined>>;

/** The history file in the platform's state directory, or null if the environment names none. */
export function historyFile(
  { XDG_STATE_HOME = '', HOME = '', LOCALAPPDATA = '' }: Environment,
  platform: NodeJS.Platform = process.platform,
): string | null {
  const home = HOME === '' ? '' : join(HOME, '.local', 'state');
  // The XDG specification says to ignore relative paths.
  const folder =
    platform === 'win32' ? LOCALAPPDATA : isAbsolute(XDG_STATE_HOME) ? XDG_STATE_HOME : home;
  return isAbsolute(folder) ? join(folder, 'raft-sim', 'step-history') : null;
}

/** The lines in the file, the newest first. */
export function readHistory(path: string): string[] {
  try {
    const { size } = statSync(path);
    const lines = size > MAX_HISTORY_BYTES ? [] : readFileSync(path, 'utf8').split('\n');
    // A damaged file might contain terminal escape sequences.
    return lines.filter((line) => line !== '' && printable(line) === line).toReversed();
  } catch {
    return [];
  }
}

/** Adds a line. Rereads the file first, because another session may have changed it. */
export function appendHistory(path: string, line: string): void {
  const newestFirst = new Set([line, ...readHistory(path)]);
  const lines = [...newestFirst].slice(0, MAX_HISTORY_LINES).toReversed();
  try {
    // The history is private to the user.
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeArtefactTo(path, `${lines.join('\n')}\n`, 'XDG_STATE_HOME');
  } catch {
    // The home directory is not writable.
  }
}
