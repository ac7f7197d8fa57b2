import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { createModernRaftPeer } from '../../../raft/index.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { Ledger } from '../ledger.ts';
import { commitKeepsUp } from './commit-keeps-up.ts';
import { runSchedule } from '../../run.ts';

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

describe('on scripted steps of a leader with two entries', () => {
  const DISK = { pendingWrites: 0, refuses: null, hasFailed: false };
  const MEMORY = { termAt: (index) => (index > 0 ? 1 : 0), changedAt: () => 0, sharedIndex: 2 };
  const withVoters = (...voters) => ({ configuration: { voters, outgoing: [], learners: [] } });
  const withTimer = (meaning, isRunning) => ({
    timers: {
      names: ['heartbeat', 'other'],
      meanings: ['heartbeat', meaning],
      isRunning: (slot) => slot === 0 || isRunning,
    },
  });

  /** n1 commits entry 1, learns that n2 holds entry 2, and sends five heartbeats a second apart. */
  function outcome({ commitsOn = 'message', effects = [{ type: 'send' }], own, ...changes }) {
    const viewOf = (commitIndex, matchIndex) => ({
      role: 'leader',
      term: 1,
      commitIndex,
      lastApplied: 0,
      log: { lastIndex: 2 },
      progress: [undefined, own, { matchIndex }, { matchIndex: 0 }],
    });
    const node = {
      id: 1,
      view: viewOf(0, 0),
      config: {},
      design: {},
      disk: DISK,
      memory: MEMORY,
      durable: { log: { lastIndex: 2 } },
      service: { busy: false },
      ...withVoters(1, 2, 3),
      ...withTimer('election', true),
      ...changes,
    };
    const ledger = new Ledger(3);
    const config = { clocks: { uncertaintyUs: 1e6 } };
    let nowUs = 5e6;
    const take = (input, after = node.view) => {
      const step = { node, input, effects, before: node.view, after };
      node.view = after;
      nowUs += 1e6;
      return commitKeepsUp.afterEachStep({ ledger, config, nowUs }, step);
    };
    take({ type: commitsOn }, viewOf(1, 1));
    take({ type: 'message' }, viewOf(1, 2));
    for (let round = 1; round <= 5; round++) {
      const finding = take({ type: 'timer', timer: 'heartbeat' });
      if (finding?.code === 'starved') return { round, hasAdvice: finding.note !== undefined };
    }
    return ledger.hasExcusedLateCommit ? 'excused' : 'passes';
  }

  test.each([
    ['three voters', {}, true],
    ['a stopped timer', withTimer('other', false), true],
    ['its own match index', { own: { matchIndex: 2 } }, true],
    ['two voters', withVoters(1, 2), false],
    ['a declared quorum', { design: { quorums: {} } }, false],
  ])('a leader with %s fails in the third round', (_, changes, hasAdvice) => {
    expect(outcome(changes)).toEqual({ round: 3, hasAdvice });
  });

  test.each([
    ['a pending write', { own: { matchIndex: 2 }, disk: { ...DISK, pendingWrites: 1 } }],
    ['a full disk', { disk: { ...DISK, refuses: 'full' } }],
    ['a failed call of its disk', { disk: { ...DISK, hasFailed: true } }],
    ['a busy service', { service: { busy: true } }],
    ['a timer that sends nothing', { effects: [{ type: 'setTimer' }] }],
    ['an entry that is not durable', { durable: { log: { lastIndex: 1 } } }],
    ['an entry that is not written', { memory: { ...MEMORY, sharedIndex: 1 } }],
    ['no commit in its term', { memory: { ...MEMORY, termAt: () => 0 } }],
    ['a change of voters', { memory: { ...MEMORY, changedAt: () => 1 } }],
    ['no vote of its own', withVoters(2)],
    ['no quorum', withVoters(1, 2, 3, 4)],
    ['a commit that only a write has caused', { commitsOn: 'persisted' }],
    ['an uncertain clock', { config: { clock: {} } }],
  ])('a leader with %s may wait', (_, changes) => {
    expect(outcome(changes)).toBe('passes');
  });

  test.each([
    ['has committed on a timer', { commitsOn: 'timer' }],
    ['has a slow timer', withTimer('other', true)],
  ])('the wait of a leader that %s is counted as excused', (_, changes) => {
    expect(outcome(changes)).toBe('excused');
  });
});

test('a step of a waiting leader counts as an evaluation only if it ends a round', () => {
  const cluster = behindByOne(onlyAtEnd);
  const evaluations = () =>
    runSchedule(onlyAtEnd, cluster.schedule()).checks.find(
      ({ name }) => name === commitKeepsUp.name,
    ).times;
  const before = evaluations();
  cluster.propose(1, 'c');
  cluster.settle();
  cluster.heartbeat(1);
  expect(evaluations()).toBe(before + 1);
});
