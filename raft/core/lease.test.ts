import { expect, test } from '@jest/globals';
import { NONE } from '../../contract/index.ts';
import { appendAccepted, appendEntries, requestVote } from '../messages/messages.ts';
import {
  diskWith,
  Driven,
  elected,
  modernConfig,
  sent,
  unsent,
  type RaftEffect,
} from '../testing/driven.ts';

/**
 * Clocks drift by 10 %: a promise of 150 may last only 136 on the fastest clock, and a lease of 122
 * just as long on the slowest.
 */
const config = modernConfig(3, { leaseReads: true }, { clockDriftPpm: 100_000 });
const LEASE = 122;

/**
 * A leader that has committed an entry of its term. It requested a lease on election, in round 1.
 */
function leader(): Driven {
  const peer = elected({ ...config, noopOnElection: true });
  peer.persist();
  peer.receive(2, appendAccepted(1, 1));
  return peer;
}

function read(peer: Driven): readonly RaftEffect[] {
  return unsent(peer.step({ type: 'read', id: 'c1.1' }));
}

const ANSWERED = [{ type: 'readReady', id: 'c1.1', index: 1 }];
const ROUND_FIRST = [{ type: 'setTimer', timer: 'flush', minUs: 0, maxUs: 0 }];

test('a leader serves reads locally until its lease expires, and renews the lease in time', () => {
  const peer = leader();
  expect(read(peer)).toEqual(ROUND_FIRST);
  peer.fire('flush');
  peer.receive(2, appendAccepted(1, 1, 1, true));
  expect(peer.state.lease.held).toBe('lease 1');
  expect(read(peer)).toEqual(ANSWERED);
  expect(peer.fire('heartbeat')).toContainEqual({
    type: 'setTimer',
    timer: 'lease 2',
    minUs: LEASE,
    maxUs: LEASE,
  });
  peer.receive(3, appendAccepted(1, 1, 3, true));
  peer.fire('lease 1');
  expect(read(peer)).toEqual(ANSWERED);
  peer.fire('lease 2');
  expect(read(peer)).toEqual(ROUND_FIRST);
});

test.each([
  ['an answer to an earlier round', appendAccepted(1, 1, 0, true)],
  ['an answer without a promise', appendAccepted(1, 1, 1, false)],
])('%s grants nothing', (_, answer) => {
  const peer = leader();
  peer.receive(2, answer);
  expect(peer.state.lease.held).toBeNull();
});

test('a lease that is not granted in time is requested again', () => {
  const peer = leader();
  expect(peer.fire('heartbeat').filter(({ type }) => type === 'setTimer')).toHaveLength(1);
  peer.fire('lease 1');
  peer.receive(2, appendAccepted(1, 1, 1, true));
  expect(peer.state.lease.held).toBeNull();
  expect(peer.fire('heartbeat').filter(({ type }) => type === 'setTimer')).toHaveLength(2);
});

test('a leader that transfers leadership has no lease for the rest of its term', () => {
  const peer = leader();
  peer.receive(3, appendAccepted(1, 1, 1, true));
  expect(sent(peer.step({ type: 'transfer', to: 3 }))).toContain('3 TimeoutNow t1');
  expect(read(peer)).toEqual(ROUND_FIRST);
  // The successor may receive the message much later.
  peer.fire('transfer');
  peer.fire('heartbeat');
  peer.receive(2, appendAccepted(1, 1, 9, true));
  expect(peer.state.lease.held).toBeNull();
});

test('a server that granted a lease casts no vote for the minimum election timeout', () => {
  const follower = new Driven(config, diskWith([1]));
  follower.fire('election');
  expect(sent(follower.receive(2, appendEntries(1, 1, 1, [], 0, 1)))).toHaveLength(1);
  expect(follower.state.hasPromised).toBe(true);
  expect(follower.receive(3, requestVote(2, 1, 1))).toEqual([]);
  // Learning of a newer term in another way does not release it from the promise.
  follower.receive(3, appendAccepted(2, 1));
  expect(follower.state.leader).toBe(NONE);
  expect(sent(follower.receive(3, requestVote(2, 1, 1)))).toEqual(['3 RequestVoteReply t2 denied']);
  follower.fire('election');
  expect(sent(follower.receive(3, requestVote(2, 1, 1)))).toEqual([
    '3 RequestVoteReply t2 granted',
  ]);
});

test('a promise survives a restart, but a leadership transfer overrides it', () => {
  const restarted = new Driven(config, diskWith([1]));
  expect(restarted.state.hasPromised).toBe(true);
  expect(restarted.receive(3, requestVote(2, 1, 1))).toEqual([]);
  expect(sent(restarted.receive(3, requestVote(2, 1, 1, true)))).toEqual([
    '3 RequestVoteReply t2 granted',
  ]);
  expect(new Driven(config).state.hasPromised).toBe(false);
});
