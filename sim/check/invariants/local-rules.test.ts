/** The invariants about Raft's local rules: what they find, what they allow, and stored runs. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { NONE, votersOnly, type LogEntry, type Peer } from '../../../contract/index.ts';
import { raft } from '../../../raft/index.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import { Recording } from '../../../record/recording.ts';
import { drawAdaptive } from '../../../scenarios/adaptive/generator.ts';
import { commitByCounting } from '../../../scenarios/bugs/commitment.ts';
import { rewritingInputs } from '../../../scenarios/bugs/planting.ts';
import { isTimer, layered, setTimer, type AnyPeer } from '../../../test/metamorphic/layer.ts';
import { withTicks } from '../../../test/metamorphic/timers.ts';
import { Cluster } from '../../../api/cluster/index.ts';
import { runSchedule } from '../../run.ts';
import { CALM_CONFIG } from '../../schedule/config.ts';
import { parseScheduleFile } from '../../schedule/file/schedule-file.ts';
import { entry, FakeCluster, write } from '../testing.ts';
import { commitDurability, commitOwnTerm } from './commit.ts';
import { electedByMajority, electionRestriction } from './election.ts';
import { oneChangeAtATime } from './membership.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { violationIn } from '../../../test/violation-in.ts';
import { designOf } from '../../node/design.ts';
import { changeAnswerTruth } from './operator.ts';

describe('Commit Own Term', () => {
  /** n1 wrote entry 1 in term 1 and leads term 3. `holders` got the entry in term `got`. */
  function reelected(size: number, holders: readonly number[], got = 3): FakeCluster {
    const cluster = new FakeCluster(size, [commitOwnTerm]);
    cluster.elect(1, 1, write(0, entry(1, 'old')));
    for (const id of holders) cluster.follow(id, got, 1, write(0, entry(1, 'old')));
    if (size > 1) cluster.ledger.recordElected(2, size);
    for (const id of holders) cluster.follow(id, 3, 1);
    cluster.elect(1, 3, write(1, entry(3)));
    return cluster;
  }

  test('breaks when a majority holds only the older entry', () => {
    const cluster = reelected(3, [2]);
    cluster.commit(1, 1);
    expect(cluster.checker.violation?.message).toBe(
      'n1, leader of term 3, committed index 1, an entry of term 1, before a majority had acknowledged an entry of term 3.',
    );
  });

  test.each([
    ['a sole voter', 1, []],
    ['an entry that every voter holds', 3, [2, 3]],
  ])('holds for %s', (_, size, holders) => {
    const cluster = reelected(size, holders);
    cluster.commit(1, 1);
    expect(cluster.broken).toBeNull();
  });

  test('holds for a commit in small steps, once an entry of its term is safe', () => {
    const cluster = reelected(3, [2]);
    cluster.follow(2, 3, 1, write(1, entry(3)));
    cluster.match(1, { 1: 2, 2: 2 });
    cluster.commit(1, 1);
    expect(cluster.broken).toBeNull();
  });

  test('holds for the only server that has ever led', () => {
    const cluster = new FakeCluster(3, [commitOwnTerm]);
    cluster.elect(1, 1, write(0, entry(1, 'old')));
    cluster.elect(1, 2);
    cluster.follow(2, 2, 1, write(0, entry(1, 'old')));
    cluster.commit(1, 1);
    expect(cluster.broken).toBeNull();
  });

  test('holds for a commit that another server has made before', () => {
    const cluster = reelected(3, [2], 1);
    cluster.commit(2, 1);
    cluster.commit(1, 1);
    expect(cluster.broken).toBeNull();
  });

  test.each([
    [1, null],
    [3, 'Commit Own Term'],
  ])('without progress in the view, an entry replicated in term %i gives %s', (got, broken) => {
    const cluster = reelected(3, [2], got);
    cluster.step(1, { progress: null, commitIndex: 1 });
    expect(cluster.broken).toBe(broken);
  });
});

describe('Election Restriction', () => {
  function afterVote(change: (cluster: FakeCluster) => void): string | null {
    const cluster = new FakeCluster(3, [electionRestriction]);
    cluster.follow(2, 1, 3, write(0, entry(1)));
    cluster.step(1, { role: 'candidate', term: 2, votedFor: 1 });
    change(cluster);
    cluster.send(2, 1, { type: 'Vote', term: 2, vote: 1 });
    return cluster.broken;
  }

  test('breaks for a vote for a shorter log', () => {
    expect(afterVote((cluster) => cluster.flush(2))).toBe('Election Restriction');
  });

  test('holds if the voter is ahead only in memory', () => {
    expect(afterVote(() => {})).toBeNull();
  });

  test('holds if the voter may have got its entries from a leader of that term', () => {
    const broken = afterVote((cluster) => {
      cluster.flush(2);
      cluster.elect(3, 2);
    });
    expect(broken).toBeNull();
  });
});

test.each([
  ['has not reached the term', { term: 1, votedFor: 1 }, 'Elected By Majority'],
  ['has not voted', { term: 2, votedFor: NONE }, 'Elected By Majority'],
  ['has voted without a claim', { term: 2, votedFor: 1 }, null],
  ['has moved on', { term: 3, votedFor: NONE }, null],
])('Elected By Majority, if the needed voter %s', (_, voter, broken) => {
  const cluster = new FakeCluster(3, [electedByMajority]);
  cluster.step(1, { role: 'candidate', term: 2, votedFor: 1 });
  cluster.step(2, voter);
  cluster.elect(1, 2);
  expect(cluster.broken).toBe(broken);
});

describe('Leader Heeded', () => {
  /** Ignores the leader of a term in which it voted for another server. */
  const stubborn = rewritingInputs(raft, (input, { term, votedFor }) => {
    if (input.type !== 'message' || input.message.type !== 'AppendEntries') return input;
    const isIgnored = input.message.term === term && ![NONE, input.from].includes(votedFor);
    return isIgnored ? null : input;
  });

  /** n2 loses an election to n1, gets `heartbeats` from it, and times out. */
  function contest(
    peer: Peer,
    heartbeats: number,
    cluster = new Cluster(peer, { raft: { noopOnElection: false } }),
  ): void {
    cluster.timeout(1);
    cluster.timeout(2);
    cluster.settle();
    // The first message does not count, as n3 does not follow n1 yet.
    cluster.heartbeat(1, heartbeats);
    cluster.timeout(2);
  }

  ciTest('breaks after three ignored messages', () => {
    expect(() => contest(stubborn, 2)).not.toThrow();
    expect(() => contest(stubborn, 3)).toThrow('ignored 3 messages in a row from n1');
  });

  ciTest('names the step that ignored the last of them', () => {
    const cluster = new Cluster(stubborn, { raft: { noopOnElection: false } });
    expect(() => contest(stubborn, 3, cluster)).toThrow('Leader Heeded');
    const recording = new Recording(stubborn, cluster.schedule());
    const { later } = conflictOf(recording)!;
    expect(later.text).toBe('n2 ignored a message from n1, leader of term 1');
    expect(recording.events[later.event]).toMatchObject({ name: 'deliver', node: 2 });
  });

  test('breaks for a server that still ignores each message after its timer has fired', () => {
    const polling = layered(stubborn, {
      initial: {},
      onInput(turn, input) {
        turn.effects.push(setTimer('poll', 1_000));
        if (!isTimer(input, 'poll')) turn.step(input);
      },
    });
    const cluster = new Cluster(polling, { raft: { noopOnElection: false } });
    cluster.timeout(1);
    cluster.timeout(2);
    cluster.settle();
    for (let round = 0; round < 3; round++) {
      cluster.timeout(1, 'heartbeat');
      cluster.settle();
      cluster.timeout(2, 'poll');
    }
    expect(violationIn(() => cluster.timeout(2, 'election'))?.property).toBe('Leader Heeded');
  });

  test('holds for a server that reads its messages when a timer fires', () => {
    const polling = layered<{ inbox: readonly never[] }>(raft, {
      initial: { inbox: [] },
      onInput(turn, input) {
        const { own, config, effects } = turn;
        if (config.id === 2 && input.type === 'message') {
          own.inbox = [...own.inbox, input as never];
          effects.push(setTimer('poll', 1_000));
        } else if (isTimer(input, 'poll')) {
          for (const each of own.inbox) turn.step(each);
          own.inbox = [];
        } else turn.step(input);
      },
    });
    expect(() => contest(polling as Peer, 6)).not.toThrow();
  });

  ciTest.each([
    ['timers', stubborn as Peer],
    ['ticks', withTicks(stubborn as unknown as AnyPeer) as Peer],
  ])('the default scenario finds it in a Raft with %s', (_, peer) => {
    const isFound = (low: number): boolean => {
      const seed = { high: 0, low };
      const schedule = { scenario: 'default', seed, ...drawAdaptive(peer, seed, 3 + (low % 3)) };
      return runSchedule(peer, schedule).violation?.property === 'Leader Heeded';
    };
    const seeds = Array.from({ length: 100 }, (_unused, i) => i + 1);
    expect(seeds.some(isFound)).toBe(true);
  });
});

describe('membership changes', () => {
  function change(voters: readonly number[], learners: readonly number[] = []): LogEntry {
    return { term: 1, kind: 'config', configuration: { ...votersOnly(voters), learners } };
  }

  /** n1 leads and has committed `voters` at index 1. */
  function leading(voters: readonly number[]): FakeCluster {
    const cluster = new FakeCluster(4, [commitDurability, oneChangeAtATime]);
    for (const id of [1, 2, 3, 4]) cluster.follow(id, 1, 1, write(0, change(voters)));
    cluster.flush(1, 2, 3, 4);
    cluster.elect(1, 1);
    cluster.commit(1, 1);
    return cluster;
  }

  test('a leader may commit by the old voters and append a change in one step', () => {
    const cluster = leading([1, 2, 3]);
    for (const id of [1, 2]) cluster.step(id, {}, write(1, entry(1)));
    cluster.flush(1, 2);
    cluster.step(1, { commitIndex: 2 }, write(2, change([1, 2, 3, 4])));
    expect(cluster.broken).toBeNull();
  });

  test('a sole voter may commit the entry that adds a second, but no later one', () => {
    const cluster = leading([1]);
    cluster.step(1, {}, write(1, change([1, 2]), entry(1)));
    cluster.flush(1);
    cluster.commit(1, 2);
    expect(cluster.broken).toBeNull();
    cluster.commit(1, 3);
    expect(cluster.broken).toBe('Commit Durability');
  });

  test('only changes of the voters must wait for each other', () => {
    const cluster = leading([1, 2, 3]);
    cluster.step(1, {}, write(1, change([1, 2, 3], [4])));
    cluster.step(1, {}, write(2, change([1, 2, 3, 4])));
    cluster.step(1, {}, write(3, change([4, 3, 2, 1])));
    expect(cluster.broken).toBeNull();
    cluster.step(1, {}, write(4, change([1, 2, 4])));
    expect(cluster.checker.violation?.facts).toMatchObject({ index: 5, pending: 3 });
  });
});

test('Commit Own Term ends figure 8 before an entry is lost', () => {
  const path = 'scenarios/regressions/figure-8.json';
  const { schedule } = parseScheduleFile(readFileSync(path, 'utf8'), path);
  const violated = (without: string[]) =>
    runSchedule(commitByCounting, { ...schedule, config: { ...schedule.config, without } })
      .violation?.property;
  expect(violated([])).toBe('Commit Own Term');
  expect(violated(['Commit Own Term'])).toBe('Leader Completeness');
});

test('a check that is asked for and cannot run says what it needs', () => {
  const config = { ...CALM_CONFIG, durationUs: 1_000_000, with: ['Leader Heeded', 'Backtracking'] };
  const schedule = { scenario: 'calm', seed: { high: 0, low: 1 }, config, faults: [] };
  const { checks } = runSchedule({ ...raft, kinds: undefined } as unknown as Peer, schedule);
  const asked = checks!.filter(({ name }) => config.with.includes(name));
  expect(asked.map(({ status, reason }) => `${status}: ${reason}`)).toEqual([
    "not applicable: the peer's `kinds` must include an append or a heartbeat",
    'not applicable: the peer must be the built-in Raft of scenario audit',
  ]);
});

test.each([
  [[1, 2, 3, 4], null],
  [[3, 4, 5], 'elected-behind'],
])('a leader that has not applied its changes to %j needs overlapping quorums', (voters, code) => {
  const cluster = new FakeCluster(5, [oneChangeAtATime]);
  const node = cluster.node(1);
  node.design = designOf({ design: ['applied-configurations'] });
  Object.defineProperty(node, 'configuration', { value: votersOnly([1, 2, 3]) });
  const change = { term: 1, kind: 'config', configuration: votersOnly(voters) };
  cluster.follow(1, 1, 2, write(0, change, change));
  cluster.elect(1, 2);
  expect(cluster.checker.violation?.code ?? null).toBe(code);
});

test.each([
  [0, 'rejected-but-appended'],
  [1, null],
  [null, null],
])(
  'a rejected change must not be appended after its request, at last index %p',
  (lastIndexBefore, code) => {
    const cluster = new FakeCluster(3, [changeAnswerTruth]);
    const wanted = votersOnly([1, 2]);
    cluster.elect(1, 1, write(0, { term: 1, kind: 'config', configuration: wanted }));
    cluster.checker.changeAnswered(cluster.node(1), { wanted, accepted: null, lastIndexBefore });
    expect(cluster.checker.violation?.code ?? null).toBe(code);
  },
);

test('a majority of an earlier configuration in its log may elect a leader', () => {
  const cluster = new FakeCluster(3, [electedByMajority]);
  const changes = [[1], [1, 2]].map((voters) => ({
    term: 1,
    kind: 'config',
    configuration: votersOnly(voters),
  }));
  cluster.step(1, { role: 'candidate', term: 2, votedFor: 1 }, write(0, ...changes));
  cluster.elect(1, 2);
  expect(cluster.broken).toBeNull();
});
