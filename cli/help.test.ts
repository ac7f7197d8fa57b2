/** Help has to be read where it is asked for. */
import { expect, test } from '@jest/globals';
import { run } from '../test/command-line.ts';
import { invocation } from './output/format.ts';

test('no line of any help is wider than a terminal', async () => {
  const main = await run('--help');
  const names = [...main.out.matchAll(/^ {2}([a-z-]+) \[options\]/gm)].map(([, name]) => name!);
  expect(names.length).toBeGreaterThan(10);
  const pages = await Promise.all(names.map((name) => run(name, '--help')));
  const wide = [main, ...pages]
    // As users see it who have installed the package.
    .flatMap(({ out }) => out.replaceAll(invocation(), 'npx raft-sim').split('\n'))
    .filter((line) => line.length > 80);
  expect(wide).toEqual([]);
});
