import { describe, expect, test } from '@jest/globals';
import type { Effect, Peer } from '../../contract/index.ts';
import { modernRaft, raft, type RaftMessage, type RaftState } from '../../raft/index.ts';
import { simulate } from '../property/index.ts';
import { inPlace } from '../../test/peers/in-place.ts';
import { operated } from '../../test/peers/operated.ts';
import { logStreaming } from '../../test/peers/log-streaming.ts';
import { preVoting } from '../../test/peers/pre-vote.ts';
import { terse } from '../../test/peers/terse.ts';
import { sized } from '../../test/tier.ts';
import { Cluster, contractCases } from './index.ts';
import { ciTest } from '../../test/tiered-test.ts';

/** Runs for each case; five expose every broken peer below. */
const RUNS = sized(2);

type RaftLike = Peer<RaftState, RaftMessage>;

describe('a scripted cluster', () => {
  test('elects a leader, commits, and survives a crash', () => {
    const cluster = new Cluster(raft);
    cluster.timeout(1);
    cluster.settle();
    expect(cluster.view(1)).toMatchObject({ role: 'leader', term: 1, commitIndex: 1 });
    expect(cluster.propose(1, 'a')).toEqual({ index: 2, term: 1, leader: 1 });
    expect(cluster.propose(2, 'b')).toEqual({ index: 0, term: 0, leader: 1 });
    cluster.settle(({ to }) => to === 3);
    expect([1, 2, 3].map((id) => cluster.view(id).log.lastIndex)).toEqual([2, 2, 1]);
    expect(cluster.appliedIndex(1)).toBe(2);
    cluster.crash(1);
    expect(cluster.isUp(1)).toBe(false);
    cluster.timeout(2);
    cluster.settle();
    cluster.restart(1);
    // The first heartbeat finds where the logs diverge.
    for (let round = 0; round < 2; round++) {
      cluster.timeout(2, 'heartbeat');
      cluster.settle();
    }
    expect([1, 2, 3].map((id) => cluster.view(id).commitIndex)).toEqual([3, 3, 3]);
  });

  test.each([{ preVote: false }, { preVote: true }])('partitions and heals with %j', (options) => {
    const cluster = new Cluster(modernRaft, { options });
    cluster.timeout(1);
    expect(cluster.view(1).term).toBe(options.preVote ? 0 : 1);
    cluster.elect(1);
    cluster.partition([1], [2, 3]);
    cluster.elect(2);
    expect([cluster.isLeader(1), cluster.reaches(1, 2), cluster.messages()]).toEqual([
      true,
      false,
      [],
    ]);
    cluster.heal();
    cluster.heartbeat(2);
    expect(cluster.view(1)).toMatchObject({ role: 'follower', leader: 2 });
    cluster.isolate(3);
    expect(() => cluster.elect(3)).toThrow('n3 did not win an election');
  });

  test('holds messages until they are released', () => {
    const cluster = new Cluster(raft);
    const votes = cluster.hold(({ meaning }) => meaning === 'vote reply');
    cluster.campaign(1);
    expect([cluster.isLeader(1), cluster.messages().length]).toEqual([false, 2]);
    cluster.release(votes);
    expect(cluster.isLeader(1)).toBe(true);
    expect(() => cluster.release(votes)).toThrow('a hold that is in effect');
  });

  test('rejects unknown options and servers', () => {
    expect(() => new Cluster(modernRaft, { options: { preVot: true } })).toThrow('preVot');
    expect(() => new Cluster(raft).partition([1, 4])).toThrow('server 4');
    expect(() => new Cluster(raft).partition([1, 2], [2, 3])).toThrow('each server once');
  });

  test('may have servers that do not vote', () => {
    const bootstrap = { voters: [1, 2], learners: [3] };
    const cluster = new Cluster(raft, { bootstrap });
    cluster.timeout(3);
    expect(cluster.messages()).toEqual([]);
    cluster.timeout(1);
    cluster.settle(({ to }) => to === 2);
    expect(cluster.view(1).role).toBe('candidate');
    cluster.timeout(1);
    cluster.settle();
    expect(cluster.view(1).role).toBe('leader');
    expect(cluster.view(3).log.lastIndex).toBe(1);
  });

  test('delivers individual messages and completes individual writes', () => {
    const cluster = new Cluster(raft, { servers: 2 });
    cluster.timeout(1);
    expect(cluster.messages()).toEqual([]);
    cluster.persist(1);
    const [request] = cluster.messages();
    expect(request).toEqual({
      from: 1,
      to: 2,
      kind: 'RequestVote',
      nth: 1,
      says: 'RequestVote t1 last 0/0',
    });
    cluster.deliver(request!);
    expect(cluster.view(2).votedFor).toBe(1);
  });

  test('settles while a disk is stalled', () => {
    const cluster = new Cluster(raft);
    cluster.timeout(1);
    cluster.settle(() => false, [2, 3]);
    // Votes leave when they are durable.
    expect(cluster.view(1).role).toBe('candidate');
    expect(cluster.underWay()).toContainEqual({ do: 'persist', node: 2 });
    cluster.settle();
    expect(cluster.view(1).role).toBe('leader');
  });

  test('sends a peer the requests that it handles, in a reproducible run', () => {
    const cluster = new Cluster(operated);
    cluster.timeout(1);
    cluster.settle();
    expect(cluster.ask(2, { type: 'read', id: 'r1' })).toEqual({ index: 0, term: 0, leader: 1 });
    expect(cluster.ask(1, { type: 'read', id: 'r2' })).toBeNull();
    cluster.settle();
    cluster.ask(1, { type: 'transfer', to: 3 });
    cluster.settle();
    expect(cluster.view(3).role).toBe('leader');
    const { evaluations, inapplicable } = simulate(operated, cluster.schedule());
    expect([evaluations['Fresh Reads'], inapplicable]).toEqual([1, []]);
    expect(() => new Cluster(raft).ask(1, { type: 'read', id: 'r1' })).toThrow(
      "the peer does not handle the input 'read'",
    );
  });

  test('breaks connections, and notifies peers that handle it', () => {
    const cluster = new Cluster(logStreaming, { servers: 2, transport: 'connections' });
    cluster.timeout(1, 'start');
    cluster.persist(1);
    const rounds = (): number[] => cluster.messages().map(({ nth }) => nth);
    expect(rounds()).toEqual([1]);
    cluster.disconnect(1, 2);
    // It greets again.
    expect(rounds()).toEqual([2]);
    cluster.settle();
    expect(cluster.propose(1, 'a')).toMatchObject({ index: 1 });
    cluster.settle();
    expect(cluster.appliedIndex(2)).toBe(1);
    const again = simulate(logStreaming, cluster.schedule());
    expect([again.inapplicable, again.committed]).toEqual([[], 1]);
  });

  test('lists the possible actions when one is impossible', () => {
    const cluster = new Cluster(raft);
    expect(() => cluster.persist(2)).toThrow(
      'found n2 has no unfinished write, expected another decision: nothing can persist now',
    );
    expect(() => cluster.timeout(2, 'heartbeat')).toThrow(/such as .*"timer":"election"/);
    expect(() => cluster.view(4)).toThrow('server 4: expected 1 to 3');
  });

  test('throws a violation with its counterexample, and returns the run as a schedule', () => {
    const forgetful: RaftLike = {
      ...raft,
      step: (config, state, input) => raft.step(config, { ...state, votedFor: 0 }, input),
    };
    const cluster = new Cluster(forgetful);
    cluster.timeout(3);
    cluster.timeout(2);
    // The counterexample keeps the numbers of the script.
    expect(() => cluster.settle()).toThrow(
      /^Vote Once violated[^]*Shrunk from.*\n +#0 +n3 .*\n +#1 +n2 /,
    );
    const { violation } = simulate(forgetful, cluster.schedule());
    expect(violation?.property).toBe('Vote Once');
  });
});

describe('the peer contract checks', () => {
  ciTest.each<[string, Peer<never, never>]>([
    ['raft', raft as never],
    ['four members', terse as never],
    ['a pre-vote', preVoting as never],
    ['a Raft that changes in place', inPlace(raft, { saves: true }) as never],
  ])('pass for %s', (_, peer) => {
    for (const { check } of contractCases(peer, { runs: RUNS })) expect(check).not.toThrow();
  });

  /** Raft with its effects replaced by `changed`. */
  const asking = (changed: (effect: Effect<RaftMessage>) => unknown): RaftLike => ({
    ...raft,
    step(config, state, input) {
      const { state: next, effects } = raft.step(config, state, input);
      return { state: next, effects: effects.flatMap(changed) as Effect<RaftMessage>[] };
    },
  });
  let calls = 0;

  ciTest.each<[string, RaftLike]>([
    [
      'does the same again when it is given the same',
      {
        ...raft,
        digest: (message) => raft.digest(message) ^ calls++,
      },
    ],
    [
      'throws nothing, and changes nothing that it was given',
      {
        ...raft,
        step(config, state, input) {
          (state as { term: number }).term += 0;
          return raft.step(config, state, input);
        },
      },
    ],
    [
      'asks the world for what there is',
      asking((effect) => (effect.type === 'send' ? { ...effect, to: 9 } : effect)),
    ],
    [
      'sets a few timers, to delays that can be',
      asking((effect) => (effect.type === 'setTimer' ? { ...effect, maxUs: -1 } : effect)),
    ],
    [
      'numbers its writes upwards, and waits for none that it has not issued',
      asking((effect) => (effect.type === 'send' ? { ...effect, requires: 1e6 } : effect)),
    ],
    [
      'writes the log that it shows',
      asking((effect) =>
        effect.type === 'appendEntries' ? { ...effect, after: effect.after + 1 } : effect,
      ),
    ],
    [
      'answers each request once',
      asking((effect) => (effect.type === 'proposalAccepted' ? [effect, effect] : effect)),
    ],
    [
      'hands each committed entry to its service once, in order',
      asking((effect) => (effect.type === 'apply' ? [effect, effect] : effect)),
    ],
  ])('%s: a peer that breaks this fails the case', (name, peer) => {
    const { check } = contractCases(peer, { runs: 5 }).find((each) => each.name === name)!;
    expect(check).toThrow(/Violation +n\d|gave another run/);
  });

  test('can each be made to fail', () => {
    expect(contractCases(raft)).toHaveLength(8);
  });

  ciTest('report whether a mutable peer is restored to the same state', () => {
    const changing = inPlace(raft, { saves: true });
    const forgetful: typeof changing = {
      ...changing,
      restore: (config, saved) =>
        changing.restore!(config, { ...(saved as RaftState), lastToken: 999 }),
    };
    const name = 'comes back to an earlier state, and goes on from there as it did';
    const { check } = contractCases(forgetful, { runs: 5 }).find((each) => each.name === name)!;
    expect(check).toThrow('gave another run after a checkpoint');
    const unrepeatable = { ...inPlace(raft, { saves: false }), states: 'unrepeatable' } as const;
    expect(contractCases(unrepeatable)).toHaveLength(7);
  });

  test('a mutable state is the object itself', () => {
    const cluster = new Cluster(inPlace(raft, { saves: false }));
    const state = cluster.state(1);
    cluster.timeout(1);
    cluster.settle();
    expect(cluster.state(1)).toBe(state);
    expect(state.state.role).toBe('leader');
  });
});
