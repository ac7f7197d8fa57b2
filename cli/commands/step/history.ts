/** What somebody typed in earlier sessions, so that the arrow keys bring it back. It is a comfort: whatever goes wrong, nobody is told. */
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { printable } from '../../../lib/errors.ts';

export const MOST_LINES = 1_000;
const MOST_BYTES = 1_000_000;

type Environment = Readonly<Record<string, string | undefined>>;

/** The file for it where systems keep such things; null if the environment names no place. */
export function historyFile(
  { XDG_STATE_HOME = '', HOME = '', LOCALAPPDATA = '' }: Environment,
  platform: NodeJS.Platform = process.platform,
): string | null {
  const home = HOME === '' ? '' : join(HOME, '.local', 'state');
  // The XDG specification wants relative paths to be ignored.
  const folder =
    platform === 'win32' ? LOCALAPPDATA : isAbsolute(XDG_STATE_HOME) ? XDG_STATE_HOME : home;
  return isAbsolute(folder) ? join(folder, 'raft-sim', 'step-history') : null;
}

/** The lines in the file, the newest first. */
export function readHistory(path: string): string[] {
  try {
    const { size } = statSync(path);
    const lines = size > MOST_BYTES ? [] : readFileSync(path, 'utf8').split('\n');
    // A terminal would obey what a damaged file may hold.
    return lines.filter((line) => line !== '' && printable(line) === line).toReversed();
  } catch {
    return [];
  }
}

/** Adds a line. Reads the file again, as another session may have added some. */
export function keepHistory(path: string, line: string): void {
  const newestFirst = new Set([line, ...readHistory(path)]);
  const lines = [...newestFirst].slice(0, MOST_LINES).toReversed();
  try {
    // What people type is nobody else's business.
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeArtefactTo(path, `${lines.join('\n')}\n`, 'XDG_STATE_HOME');
  } catch {
    // A home that cannot be written to.
  }
}
