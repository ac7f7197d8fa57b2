/** A state machine of one's own on a pure peer. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/cluster.ts';
import { simulate } from '../../api/property/simulate.ts';
import type { Peer, Service } from '../../contract/index.ts';
import { apply, initial } from '../../examples/lock/lock.ts';
import { model } from '../../examples/lock/model.ts';
import lock from '../../examples/lock/peer.ts';
import { unpackRun } from '../../explorer/decode.ts';
import { packRun } from '../../explorer/payload.ts';
import { drawSeed, outcomeOf, runSeeds } from '../../host/class/testing.ts';
import { check } from '../../linearizability/check.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import { Recording } from '../../record/recording.ts';
import { placeAt } from '../../record/server.ts';
import { replicaOf } from '../../sim/clients/sessions.ts';
import { simulate as begin } from '../../sim/simulate.ts';
import { sized } from '../tier.ts';

const USAGE = expect.objectContaining({ code: 'E_USAGE' });

const bank: Service<number, { take: number }, boolean> = {
  name: 'bank',
  initial: 100,
  apply: (balance, { take }) => (take > balance ? [balance, false] : [balance - take, true]),
  request: () => ({ take: 1 }),
};

test('clients release the lock with their own tokens, and a search accepts what the log explains', () => {
  const { history, verdict } = simulate(lock, drawSeed(lock, 1, 'chaos').schedule);
  expect([verdict, check(model, history).verdict]).toEqual(['pass', 'linearizable']);
  const releases = history.filter(({ input, output }) => input.f === 'release' && output === true);
  expect(releases).not.toEqual([]);
  for (const { process, input } of releases) {
    const grant = history.find(({ output }) => 'token' in input && output === input.token)!;
    expect(grant.process.split('.')[0]).toBe(process.split('.')[0]);
  }
});

test('a checkpoint holds what clients remember', () => {
  const simulation = begin({ peer: lock, ...drawSeed(lock, 1, 'chaos').schedule });
  simulation.runTo(300);
  const checkpoint = simulation.save();
  const finish = (): unknown => {
    simulation.restore(checkpoint);
    simulation.runTo(1_500);
    return [simulation.hash.digest(), simulation.ledger.history!.operations];
  };
  expect(finish()).toEqual(finish());
});

test('a grant during a lease is rejected, with the answer that was due', () => {
  const replica = replicaOf({
    initial,
    apply: (state, input: Parameters<typeof apply>[1]) =>
      apply(input.f === 'acquire' ? { ...state, holder: null } : state, input),
  });
  const { violation } = runSeeds({ ...raft, service: { ...model, replica } }, 1, 9, 'chaos').at(
    -1,
  )!;
  expect(violation?.wrongAnswer).toMatchObject({ input: { f: 'acquire' }, allowed: [false] });
});

test('a model that only checks answers needs a replica', () => {
  expect(() => new Cluster({ ...raft, service: model })).toThrow(USAGE);
});

test('scripted operations reach the service, also if they are equal, and replay', () => {
  const peer = { ...raft, service: bank };
  const cluster = new Cluster(peer);
  cluster.elect(1);
  const { index } = cluster.propose(1, { take: 40 })!;
  expect(cluster.view(1).log.entryAt(index)?.command).toEqual({ take: 40 });
  expect([1, 1, 2].map((server) => cluster.call(server, { take: 40 }))).toEqual([
    true,
    false,
    undefined,
  ]);
  cluster.heartbeat(1);
  expect(cluster.servers.map((server) => cluster.serviceState(server))).toEqual([20, 20, 20]);
  const { history, views } = simulate(peer, cluster.schedule());
  expect([history, views[0]!.service]).toEqual([cluster.operations(), 20]);
  const recording = new Recording(peer, cluster.schedule());
  const balanceAt = (position: number): unknown =>
    placeAt(recording, 2, position, ['service', 'state']);
  expect([0, recording.length].map(balanceAt)).toEqual([100, 20]);
  const page = unpackRun(packRun(recording, { story: [], commands: [] }));
  expect([0, recording.length].map((at) => page.serverAt(2, at).service)).toEqual(['100', '20']);
});

test('a script needs a service to call', () => {
  expect(() => new Cluster(raft).call(1, 'get')).toThrow(USAGE);
});

test('a run says that its model got no times', () => {
  const cluster = new Cluster(lock);
  cluster.elect(1);
  expect([0, 200].map((nowMs) => cluster.call(1, { f: 'acquire', nowMs }))).toEqual([1, 2]);
  const simulation = begin({ peer: lock, ...cluster.schedule() });
  simulation.run();
  expect(simulation.ledger.history!.callers.lacksTimes).toBe(true);
});

function promisingFollowerReads(serves: boolean): Peer {
  const options = { ...modernRaft.options, followerReads: { default: serves, tries: [serves] } };
  return { ...modernRaft, options, followerReads: true };
}

test('recovery requires the reads that a peer promises of its followers', () => {
  expect(outcomeOf(runSeeds(promisingFollowerReads(true), 1, sized(5)))).toBeNull();
  expect(outcomeOf(runSeeds(promisingFollowerReads(false), 1, 20))).toBe(
    'Liveness After Heal: follower-not-read',
  );
  expect(() => new Cluster({ ...raft, followerReads: true })).toThrow(/followerReads/);
});
