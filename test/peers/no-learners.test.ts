/** A Raft without learners passes if it declares so, and is otherwise told to. */
import { describe, expect, test } from '@jest/globals';
import { conformanceCases } from '../../api/conformance/cases.ts';
import { run } from '../../api/run.ts';
import type { Configuration, Peer } from '../../contract/index.ts';
import { modernRaft } from '../../raft/index.ts';
import { configured } from '../../scenarios/bugs/planting.ts';
import { NO_LEARNERS } from '../../sim/check/undeclared-design.ts';
import { alarmsOf } from '../metamorphic/alarms.ts';
import { sized } from '../tier.ts';
import { ciTest } from '../tiered-test.ts';
import { replaySaved } from './saved.ts';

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

describe.each<[string, typeof modernRaft]>([
  ['omits them', omitting],
  ['lets them vote', startingWith(({ voters, learners }) => [...voters, ...learners])],
  ['ignores them in requests', ignoringRequests],
  ['omits them from a snapshot', hiding],
])('a Raft that %s', (what, peer) => {
  test('is told the declaration, with which the same schedule passes', () => {
    const name = `learners and a Raft that ${what}`;
    const { violation } = replaySaved(peer, name);
    expect(violation?.message).toContain(NO_LEARNERS.text);
    expect(replaySaved(declared(peer), name).violation).toBeNull();
  });
});

ciTest('the declaration leaves no alarm', () => {
  const peers = [omitting, ignoringRequests].map(declared);
  expect(alarmsOf(peers, 1, sized(20), true)).toEqual([]);
});

test('a Raft that has the wrong voters is not told so', () => {
  const peer = startingWith(() => []);
  expect(run(peer, { seed: 1 }).violation.message).not.toContain(NO_LEARNERS.text);
});

test('the conformance cases about learners are skipped', () => {
  const cases = conformanceCases(declared(omitting)).filter(({ title }) =>
    title.includes('learner'),
  );
  expect(new Set(cases.map(({ why }) => why))).toEqual(new Set(['needs learners']));
});
