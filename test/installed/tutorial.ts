/** Follows the README and the tutorials as a reader does: it pastes commands and edits files. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { expect } from '@jest/globals';
import { expectExcerpt } from '../docs/excerpt.ts';
import { read, STEPPER_PROMPT } from '../docs/pages.ts';
import { shortenProperties, type User } from './installed.ts';

interface Passage {
  readonly page: string;
  /** The headings at which it begins and ends. By default, it ends with the page. */
  readonly from: string;
  readonly to?: string;
  /** The exit code of each command, apart from a watch. */
  readonly exitCodes: readonly number[];
  /** The width of the terminal, which the output of raft-sim's commands must fit. */
  readonly columns: number;
}

/** Matches a block of code, and the output that is shown directly below it. */
const BLOCK = /```(sh|ts|diff)\n([^]*?)\n```(?:\n\n```text\n([^]*?)\n```)?/g;

/**
 * Runs each `sh` block, applies each `diff`, and writes each `ts` block that begins with the name of
 * its file. A watch lasts until it has tested the next `diff`.
 */
export async function follow(user: User, passage: Passage): Promise<void> {
  const { page, from, to, columns } = passage;
  const text = read(page);
  const part = text.slice(text.indexOf(from), to === undefined ? undefined : text.indexOf(to));
  const codes = [...passage.exitCodes];
  let watch: ReturnType<typeof roundsOf> | undefined;
  try {
    for (const [, language, code = '', shown] of part.matchAll(BLOCK)) {
      let output = '';
      if (language === 'ts') {
        const name = /^\/\/ (\S+\.ts)\n/.exec(code)?.[1];
        if (name !== undefined) writeFileSync(join(user.folder, name), withFixedSeed(code));
      } else if (language === 'diff') {
        applyDiff(user.folder, code);
        output = (await watch?.next())?.value ?? '';
        await watch?.return();
      } else if (code.includes(' --watch')) {
        watch = roundsOf(user, code);
        output = (await watch.next()).value ?? '';
      } else {
        for (const command of code.split('\n')) {
          const ended = paste(user, command, columns, shown);
          expect({ command, ...ended }).toEqual({ command, ...ended, status: codes.shift() });
          ({ output } = ended);
          if (command.endsWith(' init class')) shortenProperties(user.folder);
        }
      }
      if (shown !== undefined) expectExcerpt(page, shown, output);
    }
  } finally {
    await watch?.return();
  }
  expect(codes).toEqual([]);
}

/** Follows the tutorial for classes, in a folder in which raft-sim is installed. */
export function followClassTutorial(user: User): Promise<void> {
  const exitCodes = [0, 0, 1, 0, 1, 0, 0, 1, 0, 0, 1];
  return follow(user, {
    page: 'docs/class-tutorial.md',
    from: '## Create',
    exitCodes,
    columns: 80,
  });
}

/** A reader's fast-check draws a new seed each time. The pages show the output for its seed 4. */
export function withFixedSeed(test: string): string {
  const most = 30;
  return test.replace(
    /numRuns: (\d+)/,
    (_, runs) => `seed: 4, numRuns: ${Math.min(most, Number(runs))}`,
  );
}

/** Runs a command, and types whatever `shown` has after the stepper's prompts. */
function paste(user: User, command: string, columns: number, shown = '') {
  const typed = shown.split('\n').flatMap((line) => STEPPER_PROMPT.exec(line)?.[1] ?? []);
  if (typed.length > 0) {
    const { status, stdout } = user.run(`echo '${typed.join('\n')}' | ${command}`);
    return { status, output: stdout };
  }
  const ended = runInTerminal(user, command, columns);
  if (command.includes('raft-sim')) {
    // A printed command must stay on one line to be pasted.
    const tooWide = ended.output.split('\n').filter((line) => line.length > columns);
    expect(tooWide.filter((line) => !/ (?:npx|node) /.test(line))).toEqual([]);
  }
  return ended;
}

/** Starts a watch, and yields the output of each round. */
async function* roundsOf(user: User, command: string): AsyncGenerator<string, void> {
  const { PATH, HOME, TMPDIR } = process.env;
  const child = spawn(command, {
    cwd: user.folder,
    env: { PATH, HOME, TMPDIR, NO_COLOR: '1' },
    shell: true,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const closed = once(child, 'close');
  try {
    let output = '';
    const until = { close: ['end'], signal: AbortSignal.timeout(300_000) };
    for await (const [chunk] of on(child.stdout.setEncoding('utf8'), 'data', until)) {
      output += chunk;
      if (!output.includes('Waiting for file changes')) continue;
      yield output;
      output = '';
    }
  } finally {
    if (!child.stdout.readableEnded) process.kill(-child.pid!, 'SIGINT');
    await closed;
  }
}

/** Runs a command in a pseudo-terminal, which Node alone cannot create. */
function runInTerminal(user: User, command: string, columns: number) {
  const pty = 'import os,pty,sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))';
  const { status, stdout } = user.run(
    `python3 -c '${pty}' sh -c 'stty cols ${columns}; ${command}'`,
  );
  // Progress bars redraw one line, by returning to its first column.
  const lines = stdout.replaceAll('\u{1b}[1G', '\r').replaceAll(/\r+\n?/g, '\n');
  return { status, output: stripVTControlCharacters(lines) };
}

/** Edits the one file in `folder` that has the removed lines. */
function applyDiff(folder: string, diff: string): void {
  const side = (sign: string): string =>
    diff
      .split('\n')
      .flatMap((line) => (line.startsWith(sign) ? [line.slice(1)] : []))
      .join('\n');
  const paths = readdirSync(folder)
    .map((name) => join(folder, name))
    .filter((path) => path.endsWith('.ts') && read(path).includes(side('-')));
  expect(paths).toHaveLength(1);
  writeFileSync(paths[0]!, read(paths[0]!).replace(side('-'), side('+')));
}
