/** The layout of the help. */
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { run } from '../test/command-line.ts';
import { createProgram } from './testing.ts';
import { invocation } from './output/format.ts';

test('no line of any help is wider than a terminal', async () => {
  const main = await run('--help');
  const names = (await createProgram()).commands.map((command) => command.name());
  expect(names.length).toBeGreaterThan(10);
  const pages = await Promise.all([...names, 'all'].map((name) => run('help', name)));
  const wide = [main, ...pages]
    // Commands are never wrapped, so allow for a prefix longer than this one.
    .flatMap(({ out }) =>
      out.replaceAll(/npm run -s raft-sim --|node \S+run-cached\.js/g, 'npx raft-sim').split('\n'),
    )
    .filter((line) => line.length > 80);
  expect(wide).toEqual([]);
});

test('the main help fits 40 lines, and leads to the other commands', async () => {
  const { out } = await run('--help');
  expect(out.split('\n').length).toBeLessThanOrEqual(40);
  expect(out).toContain('help all');
  expect((await run('shrnk')).err).toContain('shrink');
});

test('--peer is the first option of every command that has it', async () => {
  const { commands } = await createProgram();
  const flags = commands.map((command) => command.helpInformation().match(/(?<=^ {2})-[\w-]+/gm)!);
  const firsts = flags.filter((each) => each.includes('--peer')).map(([first]) => first);
  expect(new Set(firsts)).toEqual(new Set(['--peer']));
});

test('the list of scenarios begins with the default', async () => {
  expect((await run('list', 'scenarios')).out.split('\n')[1]).toMatch(/^ +adaptive-5 /);
});

test.each(['fuzz', 'replay'])('the help of %s names the default of a lab too', async (name) => {
  const { out } = await run('help', name);
  expect(out.replaceAll(/\s+/g, ' ')).toContain('default: adaptive-5, or lab-3 for a lab solution');
});

test('commands are grouped by task, and the first four are those to start with', async () => {
  const { out } = await run('help', 'all');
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
