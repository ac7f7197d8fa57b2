/** A Raft without learners passes if it declares so, and is otherwise told to. */
import { describe, expect, test } from '@jest/globals';
import { conformanceCases } from '../../api/conformance/index.ts';
import { run } from '../../api/run.ts';
import type { Configuration, Peer } from '../../contract/index.ts';
import { modernRaft } from '../../raft/index.ts';
import { configured } from '../../scenarios/bugs/planting.ts';
import { NO_LEARNERS } from '../../sim/check/undeclared-design.ts';
import { outcomeOf, runToEnd } from '../../sim/run.ts';
import { alarmsOf } from '../metamorphic/alarms.ts';
import { sized } from '../tier.ts';
import { ciTest } from '../tiered-test.ts';

const startingWith = (votersOf: (given: Configuration) => readonly number[]): typeof modernRaft =>
  configured(modernRaft, ({ bootstrap }) => ({
    bootstrap: { voters: votersOf(bootstrap), outgoing: [], learners: [] },
  }));

const omitting = startingWith(({ voters }) => voters);

const ignoringRequests: typeof modernRaft = {
  ...modernRaft,
  step: (config, state, input) =>
    modernRaft.step(
      config,
      state,
      input.type === 'reconfigure' ? { ...input, learners: [] } : input,
    ),
};

const hiding: typeof modernRaft = {
  ...omitting,
  view: (state) => ({ ...modernRaft.view(state), configuration: undefined }),
};

const declared = (peer: object): Peer => ({ ...(peer as Peer), learners: false });

describe.each<[string, typeof modernRaft, number]>([
  ['omits them', omitting, 1],
  ['lets them vote', startingWith(({ voters, learners }) => [...voters, ...learners]), 1],
  ['ignores them in requests', ignoringRequests, 9],
  ['omits them from a snapshot', hiding, 7],
])('a Raft that %s', (_, peer, seed) => {
  test('is told the declaration, with which the same schedule passes', () => {
    const { violation, schedule } = run(peer, { scenario: 'adaptive-3', seed });
    expect(violation?.message).toContain(NO_LEARNERS.text);
    expect(outcomeOf(runToEnd(declared(peer), schedule)).violation).toBeNull();
  });
});

ciTest('the declaration leaves no alarm', () => {
  const peers = [omitting, ignoringRequests].map(declared);
  expect(alarmsOf(peers, 1, sized({ check: 20, nightly: 5_000 }), true)).toEqual([]);
});

test('a Raft that has the wrong voters is not told so', () => {
  const peer = startingWith(() => []);
  expect(run(peer, { seed: 'adaptive-3:1' }).violation?.message).not.toContain(NO_LEARNERS.text);
});

test('the conformance cases about learners are skipped', () => {
  const cases = conformanceCases(declared(omitting)).filter(({ title }) =>
    title.includes('learner'),
  );
  expect(new Set(cases.map(({ why }) => why))).toEqual(new Set(['needs learners']));
});
