import { describe, expect, test } from '@jest/globals';
import { Cluster, type InFlightMessage } from '../../../api/cluster/index.ts';
import type { AnyInput, OptionValues, Peer, PeerId } from '../../../contract/index.ts';
import { createModernRaftPeer, modernRaft, type RaftMessage } from '../../../raft/index.ts';
import { readAtFollower, unconfirmedRead } from '../../../scenarios/bugs/reads.ts';
import { resolvePeer } from '../../../scenarios/resolve-subject.ts';
import type { SafetyViolation } from '../../../api/property/index.ts';
import { searchExhaustively } from '../../../search/exhaustive/testing.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { runSchedule } from '../../run.ts';
import { CALM_CONFIG, withRules, type RuleChoice } from '../../schedule/config.ts';

const READ = { type: 'read', id: 'c1.1' } as const;
const PLAIN = { preVote: false, checkQuorum: false, leaseReads: false, followerReads: true };

const withOptions = (peer: object, options: OptionValues = {}): Peer =>
  resolvePeer(peer, 'test', { ...PLAIN, ...options });

/** A cluster in which n1 leads, and has committed an entry. */
function led(peer: Peer, servers = 3): Cluster<unknown, never> {
  const cluster = new Cluster(peer, { servers });
  cluster.timeout(1);
  cluster.settle();
  return cluster as never;
}

/** Allows {@link READ} at each input that `isEnough`, given the waiting reads, and at no other. */
function allowing(isEnough: (input: AnyInput<RaftMessage>, waiting: number) => boolean): Peer {
  const step: typeof modernRaft.step = (config, before, input) => {
    const { state, effects } = modernRaft.step(config, before, input);
    const others = effects.filter(({ type }) => !['readReady', 'requestDropped'].includes(type));
    const ready = { type: 'readReady', id: READ.id, index: state.commitIndex } as const;
    return { state, effects: isEnough(input, before.reads.length) ? [...others, ready] : others };
  };
  return withOptions({ ...modernRaft, step });
}

const takingAnyMessage = allowing(({ type }, waiting) => type === 'message' && waiting > 0);

/** The message with which `step` violates Read Quorum, or else what happens instead. */
function violationOf(step: () => unknown): string {
  try {
    step();
  } catch (error) {
    const { property, message } = (error as SafetyViolation).violation;
    return property === 'Read Quorum' ? message : property;
  }
  return 'none';
}

/** The result of the Read Quorum check when the steps of `cluster` run again. */
function checkOf(peer: Peer, cluster: Cluster<unknown, never>): unknown {
  return runSchedule(peer, cluster.schedule()).checks?.find(({ name }) => name === 'Read Quorum');
}

const CHECKED_ONCE = { status: 'evaluated', times: 1 };
const reachesOnly =
  (...ids: readonly PeerId[]) =>
  ({ from, to }: { from: PeerId; to: PeerId }): boolean =>
    !ids.includes(from) || !ids.includes(to);

describe('Read Quorum fails, although no read is stale,', () => {
  test.each([
    ['leader', unconfirmedRead, 1],
    ['follower', readAtFollower, 2],
  ])('if a %s answers at once', (_, peer, server) => {
    expect(violationOf(() => led(withOptions(peer)).ask(server, READ))).toMatch(
      'allowed read c1.1 after hearing from no other server',
    );
  });

  ciTest('if two of five servers confirm', () => {
    const cluster = led(withOptions(createModernRaftPeer({ quorumToRead: () => 2 })), 5);
    cluster.ask(1, READ);
    expect(violationOf(() => cluster.settle())).toMatch(
      /only from n2 .* a quorum of n1 n2 n3 n4 n5/,
    );
  });

  ciTest('if a reply was sent before the read began', () => {
    const cluster = led(takingAnyMessage);
    cluster.timeout(1, 'heartbeat');
    cluster.deliver(cluster.messages()[0]!);
    cluster.ask(1, READ);
    const reply = cluster.messages().find(({ to }) => to === 1)!;
    expect(violationOf(() => cluster.deliver(reply))).toMatch('from no other server');
  });

  ciTest('if a reply comes from a later term', () => {
    const cluster = led(takingAnyMessage);
    cluster.timeout(2);
    cluster.persist(2);
    cluster.ask(1, READ);
    const isLost = ({ kind, to }: InFlightMessage): boolean => kind === 'RequestVote' || to === 3;
    expect(violationOf(() => cluster.settle(isLost))).toMatch('n2 had already left its term');
  });

  ciTest('if only a learner confirms', () => {
    const cluster = led(takingAnyMessage, 4);
    cluster.ask(1, { type: 'reconfigure', id: 'c2.1', voters: [1, 2, 3], learners: [4] });
    cluster.settle();
    cluster.ask(1, READ);
    expect(violationOf(() => cluster.settle(reachesOnly(1, 4)))).toMatch(
      /only from n4 .* with learner n4/,
    );
  });
});

describe('Read Quorum accepts', () => {
  const correct = withOptions(modernRaft);

  test.each<[string, number, PeerId, readonly PeerId[]]>([
    ['a sole voter', 1, 1, []],
    ['a majority', 5, 1, [1, 2, 3]],
    ['a follower that has heard of the others only through its leader', 5, 2, [1, 2, 3]],
  ])('%s', (_, servers, server, reached) => {
    const cluster = led(correct, servers);
    cluster.ask(server, READ);
    cluster.settle(reachesOnly(...reached));
    expect(checkOf(correct, cluster)).toMatchObject(CHECKED_ONCE);
  });

  test('half of an even cluster, without which the others elect nobody', () => {
    const half = withOptions(createModernRaftPeer({ quorumToRead: () => 2 }));
    const cluster = led(half, 4);
    cluster.ask(1, READ);
    cluster.settle(reachesOnly(1, 2));
    expect(checkOf(half, cluster)).toMatchObject(CHECKED_ONCE);
  });

  test('a retry that the confirmation of its first attempt answers', () => {
    const cluster = led(correct);
    cluster.ask(1, READ);
    cluster.timeout(1, 'flush');
    cluster.deliver(cluster.messages()[0]!);
    cluster.ask(1, READ);
    cluster.deliver(cluster.messages().find(({ to }) => to === 1)!);
    expect(checkOf(correct, cluster)).toMatchObject(CHECKED_ONCE);
  });

  test('a follower that does not know the configuration in which its read was confirmed', () => {
    const cluster = led(correct, 5);
    cluster.ask(1, { type: 'reconfigure', id: 'c2.1', voters: [1], learners: [2] });
    cluster.settle(({ to }) => to === 2);
    cluster.ask(2, READ);
    cluster.settle(({ kind }) => !kind.startsWith('ReadIndex'));
    expect(cluster.view(2).configuration).toMatchObject({ voters: [1, 2, 3, 4, 5] });
    expect(checkOf(correct, cluster)).toMatchObject(CHECKED_ONCE);
  });

  test('a lease, and says that it checked nothing', () => {
    const leasing = withOptions(modernRaft, { leaseReads: true });
    const cluster = led(leasing);
    cluster.heartbeat(1);
    cluster.settle();
    cluster.ask(1, READ);
    expect(checkOf(leasing, cluster)).toMatchObject({
      status: 'not applicable',
      reason: expect.stringContaining('without a lease'),
    });
  });
});

ciTest('an exhaustive search checks the rule only on request, since it needs more states', () => {
  const bounds = { depth: 3, maxStates: 1_000, crashes: 0, proposals: 1, timeouts: 0 };
  const found = (choice: RuleChoice): string | undefined =>
    searchExhaustively(withOptions(readAtFollower), { ...CALM_CONFIG, peers: 3, ...choice }, bounds)
      .violation?.property;
  expect([found({}), found({ with: ['Read Quorum'] })]).toEqual([undefined, 'Read Quorum']);
});

test.each<[RuleChoice, string | undefined]>([
  [{}, 'Read Quorum'],
  [{ checks: 'end-to-end' }, undefined],
  [{ without: ['Read Quorum'] }, undefined],
])('with the checks %j, an unconfirmed read violates %s', (choice, property) => {
  const cluster = led(withOptions(modernRaft));
  cluster.ask(1, READ);
  const schedule = cluster.schedule();
  const config = withRules(schedule.config, choice);
  const result = runSchedule(withOptions(unconfirmedRead), { ...schedule, config });
  expect([result.violation?.property, result.evaluations['Fresh Reads']]).toEqual([property, 1]);
});
