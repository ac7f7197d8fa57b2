import { afterEach, expect, test } from '@jest/globals';
import { raft } from '../raft/index.ts';
import { strategyNamed } from '../search/strategies/index.ts';
import { invariant } from '../sim/check/invariant.ts';
import { allChecks } from '../sim/check/invariants/catalogue.ts';
import { scenarioNamed } from './index.ts';
import { EMPTY_PROJECT, type Project, useProject } from './project.ts';

afterEach(() => useProject(EMPTY_PROJECT));

const project = (): Project => ({
  peer: { ...raft, name: 'mine' },
  invariants: [invariant({ name: 'Mine', kind: 'local', statement: '', source: '', breaches: {} })],
  scenarios: [{ ...scenarioNamed('calm')!, name: 'quiet' }],
  strategies: [{ ...strategyNamed('uniform')!, name: 'plain' }],
});

const inUse = () => [
  scenarioNamed('calm')!.peer.name,
  allChecks().some(({ name }) => name === 'Mine'),
  scenarioNamed('quiet') !== undefined,
  strategyNamed('plain') !== undefined,
];

test('a project replaces the previous one completely', () => {
  const [first, second] = [project(), project()];
  useProject(first);
  useProject(second);
  expect(inUse()).toEqual(['mine', true, true, true]);
  useProject(EMPTY_PROJECT);
  expect(inUse()).toEqual([raft.name, false, false, false]);
});

test("a copy of a built-in scenario runs the project's peer", () => {
  useProject(project());
  expect(['quiet', 'quiet@plain'].map((name) => scenarioNamed(name)!.peer.name)).toEqual([
    'mine',
    'mine',
  ]);
});

test('a project that uses a built-in name leaves no registrations behind', () => {
  const bad = { ...project(), scenarios: [{ ...scenarioNamed('calm')! }] };
  expect(() => useProject(bad)).toThrow('another scenario of this name');
  expect(inUse()).toEqual([raft.name, false, false, false]);
});
