import { expect, test } from '@jest/globals';
import {
  appendAccepted,
  appendEntries,
  readIndex,
  readIndexReply,
  REFUSED,
} from '../messages/messages.ts';
import {
  diskWith,
  Driven,
  elected,
  modernConfig,
  sent,
  unsent,
  type RaftEffect,
} from '../testing/driven.ts';

const config = modernConfig(3, { followerReads: true }, { noopOnElection: true });

/** A follower of n2 in term 1. */
function follower(): Driven {
  const peer = new Driven(config, diskWith([1]));
  peer.receive(2, appendEntries(1, 1, 1, [], 1));
  return peer;
}

function read(peer: Driven): readonly RaftEffect[] {
  return peer.step({ type: 'read', id: 'c1.1' });
}

test('a follower asks its leader for a read index and serves the read at that index', () => {
  const peer = follower();
  expect(sent(read(peer))).toEqual(['2 ReadIndex t1 for c1.1']);
  // A client that retries gets one answer.
  expect(unsent(read(peer))).toEqual([]);
  expect(peer.receive(3, readIndexReply(1, 'c1.1', 9))).toEqual([]);
  expect(peer.receive(2, readIndexReply(1, 'c1.1', 5))).toEqual([
    { type: 'readReady', id: 'c1.1', index: 5 },
  ]);
  expect(peer.receive(2, readIndexReply(1, 'c1.1', 5))).toEqual([]);
});

test.each<[string, (peer: Driven) => readonly RaftEffect[], number]>([
  ['the leader cannot tell', (peer) => peer.receive(2, readIndexReply(1, 'c1.1', REFUSED)), 2],
  ['there is a newer leader', (peer) => peer.receive(3, appendEntries(2, 1, 1, [], 1)), 0],
  ['it gives its leader up', (peer) => peer.fire('election'), 0],
])('a read is rejected when %s', (_, happen, leader) => {
  const peer = follower();
  read(peer);
  expect(unsent(happen(peer))).toContainEqual({ type: 'requestDropped', id: 'c1.1', leader });
});

test('a leader replies once its leadership is confirmed, and rejects reads it cannot confirm', () => {
  const leader = elected(config);
  expect(sent(leader.receive(3, readIndex(1, 'c1.1')))).toEqual([
    '3 ReadIndexReply t1 c1.1 refused',
  ]);
  leader.persist();
  leader.receive(2, appendAccepted(1, 1));
  expect(sent(leader.receive(3, readIndex(1, 'c1.1')))).toEqual([]);
  leader.fire('flush');
  expect(sent(leader.receive(2, appendAccepted(1, 1, 1)))).toContain(
    '3 ReadIndexReply t1 c1.1 from 1 on',
  );
});
