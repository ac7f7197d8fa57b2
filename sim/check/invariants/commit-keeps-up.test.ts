import { expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { createModernRaftPeer } from '../../../raft/index.ts';
import { ciTest } from '../../../test/tiered-test.ts';

/** A leader that counts its followers only in the steps for which `counts` returns true. */
function counting(counts) {
  let isCounting = true;
  const inner = createModernRaftPeer({
    quorumMatchIndex: (ascending) => (isCounting ? ascending[(ascending.length - 1) >> 1] : 0),
  });
  return {
    ...inner,
    rules: [],
    step(config, state, input) {
      isCounting = state.commitIndex === 0 || counts(state, input);
      return inner.step(config, state, input);
    },
  };
}

/** n2 acknowledges entry 2 while the leader has gone on to entry 3, which nobody receives. */
function behindByOne(peer) {
  const cluster = new Cluster(peer, { options: { checkQuorum: false } });
  cluster.elect(1);
  cluster.isolate(3);
  const replies = cluster.hold(({ from }) => from === 2);
  cluster.propose(1, 'a');
  cluster.settle();
  cluster.hold(({ to }) => to === 2);
  cluster.propose(1, 'b');
  cluster.settle();
  cluster.release(replies);
  expect(cluster.view(1).progress[2].matchIndex).toBe(2);
  return cluster;
}

const onlyAtEnd = counting((state, { message }) => message?.matchIndex === state.log.lastIndex);

ciTest('a leader that commits only its last entry fails in the third round', () => {
  const cluster = behindByOne(onlyAtEnd);
  cluster.heartbeat(1, 2);
  expect(() => cluster.heartbeat(1)).toThrow(
    expect.objectContaining({
      violation: expect.objectContaining({
        property: 'Commit Keeps Up',
        facts: expect.objectContaining({ server: 1, index: 2, follower: 2 }),
      }),
    }),
  );
});

test('no round ends while the leader waits for its disk', () => {
  const cluster = behindByOne(onlyAtEnd);
  cluster.stall(1);
  cluster.propose(1, 'c');
  cluster.heartbeat(1, 10);
  expect(cluster.view(1).commitIndex).toBe(1);
});

test('no round ends before a timer that may bring the commit has fired', () => {
  const waiting = {
    ...onlyAtEnd,
    step(config, before, input) {
      if (input.timer === 'deadline') return { state: before, effects: [] };
      const { state, effects } = onlyAtEnd.step(config, before, input);
      if (input.type !== 'propose') return { state, effects };
      const timer = { type: 'setTimer', timer: 'deadline', minUs: 1e6, maxUs: 1e6 };
      return { state, effects: [...effects, timer] };
    },
  };
  const cluster = behindByOne(waiting);
  for (let round = 0; round < 10; round++) cluster.timeout(1, 'heartbeat');
  expect(cluster.view(1).commitIndex).toBe(1);
});

test('a leader that commits at once passes', () => {
  const cluster = behindByOne(counting(() => true));
  cluster.heartbeat(1, 10);
  expect(cluster.view(1).commitIndex).toBe(2);
});
