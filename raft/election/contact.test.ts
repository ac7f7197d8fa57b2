import { expect, test } from '@jest/globals';
import { votersOnly } from '../../contract/index.ts';
import { appendAccepted, appendEntries, requestVote } from '../messages/messages.ts';
import { Driven, elected, modernConfig, sent } from '../testing/driven.ts';

const config = modernConfig(5, { checkQuorum: true });

test('a leader steps down when it loses contact with a majority', () => {
  const leader = elected(config);
  leader.receive(2, appendAccepted(1, 0));
  leader.receive(3, appendAccepted(1, 0));
  leader.fire('quorum');
  expect(leader.state.role).toBe('leader');
  leader.receive(2, appendAccepted(1, 0));
  leader.fire('quorum');
  expect(leader.state).toMatchObject({ role: 'follower', term: 1, leader: 0 });
});

test('a server in contact with a leader ignores a candidate and does not adopt its term', () => {
  const peer = new Driven(config);
  peer.receive(2, appendEntries(1, 0, 0, [], 0));
  expect(peer.receive(3, requestVote(9, 9, 9))).toEqual([]);
  expect(peer.state.term).toBe(1);
  peer.fire('election');
  expect(sent(peer.receive(3, requestVote(9, 9, 9)))).toEqual(['3 RequestVoteReply t9 granted']);
});

test('a leader ignores candidates as well', () => {
  const leader = elected(config);
  leader.receive(3, requestVote(9, 9, 9));
  expect(leader.state).toMatchObject({ role: 'leader', term: 1 });
});

test('the target of a transfer is not ignored', () => {
  const peer = new Driven(config);
  peer.receive(2, appendEntries(1, 0, 0, [], 0));
  expect(sent(peer.receive(3, requestVote(2, 0, 0, true)))).toEqual([
    '3 RequestVoteReply t2 granted',
  ]);
});

test('without the extension a candidate deposes the leader, if it has a vote', () => {
  const bootstrap = { ...votersOnly([1, 2, 3]), learners: [4] };
  const leader = elected(modernConfig(5, {}, { bootstrap }));
  for (const id of [4, 5]) leader.receive(id, requestVote(9, 9, 9));
  expect(leader.state).toMatchObject({ role: 'leader', term: 1 });
  leader.receive(3, requestVote(9, 9, 9));
  expect(leader.state).toMatchObject({ role: 'follower', term: 9 });
});
