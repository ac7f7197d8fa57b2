/** Pastes the tutorial's commands into a shell, as a reader does. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { commandsIn, read } from '../docs/pages.ts';
import type { User } from './installed.ts';
import { stripVTControlCharacters } from 'node:util';

/** The exit code of each command after the installation. */
const EXIT_CODES = [0, 0, 1, 0, 0, 1, 0, 0, 1, 0, 0, 1];

/** Follows the tutorial from `init` on, in a folder in which raft-sim is installed. */
export function expectTutorialToWork(user: User): void {
  const page = read('docs/tutorial.md');
  const parts = page.slice(page.indexOf('## Create')).split(/```diff\n([^`]*)```/);
  const codes = [...EXIT_CODES];
  const paste = (text: string): void => {
    for (const { command, shown } of commandsIn(text)) {
      const { status, output } = runInTerminal(user, command);
      expect({ command, status, output }).toMatchObject({ status: codes.shift() });
      if (shown !== null) expect(output).toContain(shown);
      // The property test may fail too, so the exit code says nothing about the saved one.
      if (command === 'npm test' && status === 1 && shown === null)
        expect(output).toMatch(/✖ .*early-vote/);
      if (!command.includes('raft-sim')) continue;
      // A printed command must stay on one line to be pasted.
      const tooWide = output.split('\n').filter((line) => line.length > 80);
      expect(tooWide.filter((line) => !/ (?:npx|node) /.test(line))).toEqual([]);
    }
  };
  for (const [i, part] of parts.entries()) {
    if (i % 2 === 0) paste(part);
    else applyDiff(join(user.folder, fileOf(part)), part);
  }
  expect(codes).toEqual([]);
}

function fileOf(diff: string): string {
  if (diff.includes('NotLeader')) return 'store.ts';
  return diff.includes('sync()') ? 'wal.ts' : 'raft.ts';
}

/** Runs a command in a pseudo-terminal of 80 columns, which Node alone cannot create. */
function runInTerminal(user: User, command: string): { status: number | null; output: string } {
  const spawn = 'import os,pty,sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))';
  const { status, stdout } = user.run(`python3 -c '${spawn}' sh -c 'stty cols 80; ${command}'`);
  // Progress bars redraw one line, by returning to its first column.
  const lines = stdout.replaceAll('\u{1b}[1G', '\r').replaceAll(/\r+\n?/g, '\n');
  return { status, output: stripVTControlCharacters(lines) };
}

function applyDiff(path: string, diff: string): void {
  const side = (sign: string): string =>
    diff
      .split('\n')
      .flatMap((line) => (line.startsWith(sign) ? [line.slice(1)] : []))
      .join('\n');
  const text = readFileSync(path, 'utf8');
  expect(text).toContain(side('-'));
  writeFileSync(path, text.replace(side('-'), side('+')));
}
