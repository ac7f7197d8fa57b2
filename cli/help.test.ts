/** The layout of the help. */
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { run } from '../test/command-line.ts';
import { createProgram } from './program.ts';
import { invocation } from './output/format.ts';

test('no line of any help is wider than a terminal', async () => {
  const main = await run('--help');
  const names = (await createProgram()).commands.map((command) => command.name());
  expect(names.length).toBeGreaterThan(10);
  const pages = await Promise.all(names.map((name) => run(name, '--help')));
  const wide = [main, ...pages]
    // Commands are never wrapped, so allow for a prefix longer than this one.
    .flatMap(({ out }) =>
      out.replaceAll(/npm run -s raft-sim --|node \S+run-cached\.js/g, 'npx raft-sim').split('\n'),
    )
    .filter((line) => line.length > 80);
  expect(wide).toEqual([]);
});

test('commands are grouped by task, and the first four are those to start with', async () => {
  const { out } = await run('--help');
  expect(out.match(/^\w+:$/gm)).toEqual([
    'Options:',
    'Start:',
    'Find:',
    'Debug:',
    'CI:',
    'Advanced:',
  ]);
  const start = out.slice(out.indexOf('Start:'), out.indexOf('Find:'));
  expect(start.match(/(?<=^ {2})\w+/gm)).toEqual(['init', 'fuzz', 'replay', 'step']);
});

test("outside a clone's root, printed commands do not rely on npm run", () => {
  expect(invocation()).toBe('npm run -s raft-sim --');
  const cwd = jest.spyOn(process, 'cwd').mockReturnValue(join(process.cwd(), 'my-raft'));
  try {
    expect(invocation()).toBe('node ../tools/build/run-cached.js');
  } finally {
    cwd.mockRestore();
  }
});
