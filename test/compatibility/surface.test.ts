/** Exports, flags and names. The lists in released/ were read from releases and never change. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { beforeAll, expect, test } from '@jest/globals';
import { createProgram } from '../../cli/testing.ts';
import { PACKAGE } from '../program.ts';
import { commandSurface, type Surface } from './surface.ts';

const RELEASED = 'test/compatibility/released';

// A separate process sees the built package, and nothing that other tests have registered.
const LIST_LIBRARY = `
  import { readFileSync } from 'node:fs';
  import { allRules, allStrategies, scenarios } from 'raft-sim';
  import { allExports } from 'raft-sim/debugger';
  const surface = {};
  for (const subpath of Object.keys(JSON.parse(readFileSync('package.json')).exports)) {
    const name = 'raft-sim' + subpath.slice(1);
    if (!name.endsWith('.json')) surface['import ' + name] = Object.keys(await import(name));
  }
  const names = (list) => list.map(({ name }) => name).sort();
  surface.scenarios = names(scenarios);
  surface.strategies = names(allStrategies());
  surface.invariants = names(allRules());
  surface['export formats'] = names(allExports());
  console.log(JSON.stringify(surface));
`;

let surface: Surface;

beforeAll(async () => {
  const library = execFileSync(process.execPath, ['--input-type=module', '-e', LIST_LIBRARY], {
    cwd: PACKAGE,
    encoding: 'utf8',
  });
  surface = {
    ...(JSON.parse(library) as Surface),
    ...commandSurface(await createProgram()),
  };
});

test('exports, flags and names match the snapshot', () => {
  expect(surface).toMatchSnapshot();
});

test.each(readdirSync(RELEASED))('everything in released/%s still exists', (file) => {
  const released = JSON.parse(readFileSync(`${RELEASED}/${file}`, 'utf8')) as Surface;
  const removed = Object.entries(released).flatMap(([group, names]) =>
    names
      // A flag may gain a short form, and an argument may become repeatable or optional.
      .filter(
        (name) =>
          !surface[group]?.some((now) =>
            [
              now,
              now.replace(/^-\w, /, ''),
              now.replace('...>', '>'),
              now.replace(/^(argument \d) \[value\]/, '$1 <value>'),
            ].includes(name),
          ),
      )
      .map((name) => `${group}: ${name}`),
  );
  expect(removed).toEqual([]);
});
