/** The built-in Raft on the scripted cluster, which checks every invariant after each action. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';
import { leading, sized } from '../../test/tier.ts';
import { Cluster } from './index.ts';

type RaftCluster = Cluster<RaftState, RaftMessage>;

function newCluster(servers = 3): RaftCluster {
  return new Cluster(raft, { servers, raft: { noopOnElection: false, maxEntriesPerMessage: 2 } });
}

/** The commands that a server has applied since its snapshot. */
function applied(cluster: RaftCluster, server: number): unknown[] {
  const { log } = cluster.view(server);
  const length = cluster.appliedIndex(server) - log.snapshotIndex;
  return Array.from({ length }, (_, i) => log.entryAt(log.snapshotIndex + 1 + i)!.command);
}

function propose(cluster: RaftCluster, leader: number, ...commands: readonly string[]): void {
  for (const command of commands) cluster.propose(leader, command);
  cluster.settle();
}

describe('three servers', () => {
  test('agree on entries, and followers learn of the commit by the next heartbeat', () => {
    const cluster = newCluster();
    cluster.campaign(1);
    expect(cluster.isLeader(1)).toBe(true);
    propose(cluster, 1, 'a', 'b');
    expect([applied(cluster, 1), applied(cluster, 2)]).toEqual([['a', 'b'], []]);
    cluster.heartbeat(1);
    for (const follower of [2, 3]) expect(applied(cluster, follower)).toEqual(['a', 'b']);
  });

  test('replace the entries of a deposed leader', () => {
    const cluster = newCluster();
    cluster.campaign(1);
    cluster.isolate(1);
    propose(cluster, 1, 'lost 1', 'lost 2', 'lost 3');
    cluster.campaign(2);
    propose(cluster, 2, 'kept');
    cluster.heal();
    cluster.heartbeat(2, 2);
    expect(cluster.state(1)).toMatchObject({ role: 'follower', leader: 2, commitIndex: 1 });
    expect(applied(cluster, 1)).toEqual(['kept']);
    expect(cluster.view(1).log.lastIndex).toBe(1);
  });

  test('send a snapshot and entries to a follower that missed compacted entries', () => {
    const cluster = newCluster();
    cluster.campaign(1);
    cluster.isolate(3);
    propose(cluster, 1, 'a', 'b', 'c', 'd');
    cluster.snapshot(1);
    propose(cluster, 1, 'e');
    cluster.heal();
    cluster.heartbeat(1, 2);
    expect(applied(cluster, 3)).toEqual(['e']);
    expect(cluster.state(3).log).toMatchObject({ snapshotIndex: 4, lastIndex: 5 });
  });

  test('keep a committed entry when all of them crash', () => {
    const cluster = newCluster();
    cluster.campaign(1);
    cluster.isolate(3);
    propose(cluster, 1, 'a');
    for (const server of cluster.servers) cluster.crash(server);
    for (const server of cluster.servers) cluster.restart(server);
    cluster.heal();
    cluster.campaign(3);
    expect(cluster.view(3).role).toBe('candidate');
    cluster.campaign(2);
    propose(cluster, 2, 'b');
    expect(applied(cluster, 2)).toEqual(['a', 'b']);
  });
});

/** A kind of decision, and a number that picks one of that kind. Deliveries include duplicates. */
const move = fc.tuple(
  fc.oneof(
    { weight: 12, arbitrary: fc.constantFrom('deliver', 'persist') },
    { weight: 6, arbitrary: fc.constantFrom('propose', 'apply', 'restart', 'settle') },
    { weight: 3, arbitrary: fc.constantFrom('timeout', 'timeout', 'crash', 'snapshot', 'isolate') },
  ),
  fc.nat(),
);

function perform(cluster: RaftCluster, [kind, choice]: readonly [string, number]): void {
  if (kind === 'settle') return cluster.settle();
  if (kind === 'isolate') return cluster.isolate(...cluster.servers.slice(choice % 8).slice(0, 1));
  if (kind === 'propose') {
    const leaders = cluster.servers.filter((server) => cluster.isLeader(server));
    for (const leader of leaders) cluster.propose(leader, choice);
    return;
  }
  const possible = cluster.enabled().filter((decision) => decision.do === kind);
  if (possible.length > 0) cluster.execute(possible[choice % possible.length]!);
}

describe('after lost, duplicated and late messages, crashes and compaction', () => {
  test.each(leading([2, 3, 5], 1, 2))('%i servers converge', async (size) => {
    const moves = fc.array(move, { minLength: 100, maxLength: 400, size: 'max' });
    const property = fc.property(moves, (script) => {
      const cluster = newCluster(size);
      for (const each of script) perform(cluster, each);
      cluster.heal();
      for (const server of cluster.servers) if (!cluster.isUp(server)) cluster.restart(server);
      for (const server of cluster.servers) cluster.heartbeat(server);
      const leader = cluster.servers.toSorted((a, b) => {
        const [one, other] = [cluster.view(a).log, cluster.view(b).log];
        return other.lastTerm - one.lastTerm || other.lastIndex - one.lastIndex;
      })[0]!;
      cluster.campaign(leader, 3);
      propose(cluster, leader, 'last');
      cluster.heartbeat(leader, 5);
      for (const server of cluster.servers) {
        expect(cluster.appliedIndex(server)).toBe(cluster.appliedIndex(leader));
        expect(applied(cluster, server).at(-1)).toBe('last');
      }
    });
    await fc.assert(property, { numRuns: sized(2, 30) });
  });
});
