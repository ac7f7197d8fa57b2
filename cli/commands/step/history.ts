/** The stepper's command history across sessions. It is optional, so all errors are ignored. */
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { printable } from '../../../lib/errors.ts';
import { stateDirectory, type Environment } from '../../../project/files/state-directory.ts';

export const MAX_HISTORY_LINES = 1_000;
const MAX_HISTORY_BYTES = 1_000_000;

/** The history file in the platform's state directory, or null if the environment names none. */
export function historyFile(environment: Environment, platform?: NodeJS.Platform): string | null {
  const folder = stateDirectory(environment, platform);
  return folder && join(folder, 'step-history');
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
