import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../contract/peer.ts';
import { modernRaft } from '../raft/index.ts';
import { parseSeed, type Seed } from '../sim/random/choose.ts';
import { runSchedule } from '../sim/run.ts';
import { CLOCK_BUGS } from './bugs/clocks.ts';
import { PLANTED_BUGS } from './bugs/index.ts';
import { scenarioNamed, scenarios } from './index.ts';
import type { Scenario } from './recipes/scenario.ts';
import { leading, sized } from '../test/tier.ts';
import { ciTest } from '../test/tiered-test.ts';

const BUGS = [...PLANTED_BUGS, ...CLOCK_BUGS];

const RECIPES = [...new Set(PLANTED_BUGS.flatMap(({ recipe }) => recipe ?? []))];

/** For each cluster size. */
const RUNS = sized(1);

const RECIPE_RUNS = sized(1);

function seedOf(number: number): Seed {
  return parseSeed(String(number))!;
}

/** Returns the invariant that a run violates. */
function violated(
  peer: Peer,
  scenario: string,
  number: number,
  drawn: ReturnType<Scenario['draw']>,
): string | null {
  const schedule = { scenario, seed: seedOf(number), ...drawn };
  return runSchedule(peer, schedule).violation?.property ?? null;
}

/** Returns the invariants violated with these seeds, up to the first run that violates `wanted`. */
function broken(name: string, seeds: number, peers = 5, wanted = ''): string[] {
  const { peer, draw } = scenarioNamed(name)!;
  const properties: string[] = [];
  for (let number = 1; number <= seeds && !properties.includes(wanted); number++) {
    const property = violated(peer, name, number, draw(seedOf(number), peers));
    if (property !== null) properties.push(property);
  }
  return properties;
}

test('names are unique, simple, and resolve to their scenario', () => {
  expect(new Set(scenarios.map(({ name }) => name)).size).toBe(scenarios.length);
  for (const scenario of scenarios) {
    expect(scenario.name).toMatch(/^[a-z][a-z0-9-]*$/);
    expect(scenarioNamed(scenario.name)).toBe(scenario);
  }
  for (const name of ['', 'Chaos', 'toString', '__proto__'])
    expect(scenarioNamed(name)).toBeUndefined();
});

test('generation is a pure function of seed and size', () => {
  const seed = parseSeed('77')!;
  for (const scenario of scenarios) expect(scenario.draw(seed, 3)).toEqual(scenario.draw(seed, 3));
});

test.each(
  leading(
    scenarios.filter(({ planted }) => !planted),
    1,
  ),
)('$name: a correct peer violates no invariant', ({ name }) => {
  expect([...broken(name, RUNS), ...broken(name, RUNS, 3)]).toEqual([]);
});

test('planted bug names identify their scenarios', () => {
  const planted = scenarios.filter((scenario) => scenario.planted).map(({ name }) => name);
  expect(planted).toEqual([
    'canary',
    ...BUGS.map(({ name }) => `bug-${name}`),
    'bug-timer-reset-by-any-request',
  ]);
});

describe('a planted bug is found', () => {
  ciTest('by the canary', () => {
    expect(broken('canary', 8)).toContain('Vote Once');
  });

  // The other bugs have stored schedules, which tools/bug-pages.test.ts replays. `raft-sim bugs` searches for them.
  ciTest.each(CLOCK_BUGS)('$name', ({ name, seeds, breaks }) => {
    const properties = broken(`bug-${name}`, seeds, 5, breaks);
    expect(properties).toContain(breaks);
    // The violation must be of Raft, not of the peer contract.
    expect(properties).not.toContain('Peer Contract');
  });
});

ciTest.each(RECIPES)(
  'runs $where are independent of the bugs: a correct peer violates no invariant',
  (recipe) => {
    for (const peers of [3, 4, 5])
      for (let number = 1; number <= RECIPE_RUNS; number++)
        expect(
          violated(modernRaft, 'recipe', number, recipe.draw(seedOf(number), peers)),
        ).toBeNull();
  },
);
