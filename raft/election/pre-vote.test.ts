import { expect, test } from '@jest/globals';
import { appendEntries, preVote, preVoteReply } from '../messages/messages.ts';
import { modernRaft } from '../peer.ts';
import { diskWith, Driven, modernConfig, sent } from '../testing/driven.ts';

const config = modernConfig(3, { preVote: true });

test('a server requests pre-votes before raising its term, and campaigns if it would win', () => {
  const peer = new Driven(config, diskWith([1, 2]));
  expect(sent(peer.fire('election'))).toEqual(['2 PreVote t2 last 2/2', '3 PreVote t2 last 2/2']);
  expect(peer.state).toMatchObject({ role: 'follower', term: 2 });
  expect(sent(peer.receive(3, preVoteReply(2, true)))).toEqual([
    '2 RequestVote t3 last 2/2',
    '3 RequestVote t3 last 2/2',
  ]);
});

test('stale or unrequested pre-votes do not count', () => {
  const peer = new Driven(config, diskWith([1, 2]));
  expect(sent(peer.receive(2, preVoteReply(2, true)))).toEqual([]);
  peer.fire('election');
  peer.receive(2, preVoteReply(1, true));
  peer.receive(3, preVoteReply(2, false));
  expect(peer.state.role).toBe('follower');
});

test('a server with a leader grants no pre-vote for the minimum election timeout', () => {
  const peer = new Driven(config);
  const heard = peer.receive(2, appendEntries(1, 0, 0, [], 0));
  expect(heard).toContainEqual({ type: 'setTimer', timer: 'election', minUs: 150, maxUs: 150 });
  expect(sent(peer.receive(3, preVote(1, 9, 1)))).toEqual(['3 PreVoteReply t1 denied']);
  expect(peer.fire('election')).toEqual([
    { type: 'setTimer', timer: 'election', minUs: 1, maxUs: 150 },
  ]);
  expect(sent(peer.receive(3, preVote(1, 9, 1)))).toEqual(['3 PreVoteReply t1 granted']);
});

test('both sides of a pre-vote adopt a newer term', () => {
  const behind = new Driven(config);
  expect(sent(behind.receive(2, preVote(4, 0, 0)))).toEqual(['2 PreVoteReply t4 granted']);
  const ahead = new Driven(config, diskWith([], { term: 7 }));
  expect(sent(ahead.receive(2, preVote(4, 0, 0)))).toEqual(['2 PreVoteReply t7 denied']);
  behind.fire('election');
  behind.receive(3, preVoteReply(7, false));
  expect(behind.state.term).toBe(7);
});

test('a server with an outdated log gets no pre-vote', () => {
  const peer = new Driven(config, diskWith([1, 2]));
  expect(sent(peer.receive(2, preVote(2, 9, 1)))).toEqual(['2 PreVoteReply t2 denied']);
});

test('a sole voter needs no pre-votes', () => {
  const peer = new Driven(modernConfig(1, { preVote: true }));
  peer.fire('election');
  peer.persist();
  expect(peer.state).toMatchObject({ role: 'leader', term: 1 });
});

test('a sole voter does not wait', () => {
  const started = (size: number): unknown =>
    modernRaft.init(modernConfig(size, { electsItself: true }), diskWith([])).effects;
  expect(started(1)).toEqual([{ type: 'setTimer', timer: 'election', minUs: 0, maxUs: 0 }]);
  expect(started(3)).toEqual([{ type: 'setTimer', timer: 'election', minUs: 150, maxUs: 300 }]);
});
