import { expect, test } from '@jest/globals';
import { appendAccepted, appendConflict, appendEntries } from '../messages/messages.ts';
import {
  diskWith,
  elected,
  modernConfig,
  sent,
  unsent,
  type Driven,
  type RaftEffect,
} from '../testing/driven.ts';

/** A leader of five that has committed the first entry of its term. */
function settled(): Driven {
  const leader = elected(modernConfig(5, {}, { noopOnElection: true }), diskWith([1, 1]));
  leader.persist();
  for (const follower of [2, 3]) leader.receive(follower, appendAccepted(2, 3));
  return leader;
}

function read(leader: Driven, id: string): readonly RaftEffect[] {
  return leader.step({ type: 'read', id });
}

test('a read is allowed once a majority has confirmed the leadership', () => {
  const leader = settled();
  expect(read(leader, 'c1.1')).toEqual([{ type: 'setTimer', timer: 'flush', minUs: 0, maxUs: 0 }]);
  expect(sent(leader.fire('flush'))).toContain('2 Heartbeat t2 prev 3/2 c3 round 1');
  expect(leader.receive(2, appendAccepted(2, 3, 1))).toEqual([]);
  // A follower that rejects the entries still recognizes the leader.
  const rejection = appendConflict(2, 3, 1, 0, 1);
  expect(unsent(leader.receive(4, rejection))).toEqual([
    { type: 'readReady', id: 'c1.1', index: 3 },
  ]);
});

test('replies from before the read do not confirm it', () => {
  const leader = settled();
  read(leader, 'c1.1');
  leader.fire('flush');
  for (const follower of [2, 3, 4, 5]) {
    expect(unsent(leader.receive(follower, appendAccepted(2, 3)))).toEqual([]);
  }
  read(leader, 'c1.2');
  leader.fire('flush');
  leader.receive(2, appendAccepted(2, 3, 1));
  expect(unsent(leader.receive(3, appendAccepted(2, 3, 1)))).toEqual([
    { type: 'readReady', id: 'c1.1', index: 3 },
  ]);
  leader.receive(2, appendAccepted(2, 3, 2));
  expect(unsent(leader.receive(3, appendAccepted(2, 3, 2)))).toEqual([
    { type: 'readReady', id: 'c1.2', index: 3 },
  ]);
});

test('simultaneous reads share a round', () => {
  const leader = settled();
  read(leader, 'c1.1');
  expect(read(leader, 'c2.1')).toEqual([]);
  expect(sent(leader.fire('flush'))).toHaveLength(4);
  leader.receive(2, appendAccepted(2, 3, 1));
  expect(unsent(leader.receive(3, appendAccepted(2, 3, 1)))).toHaveLength(2);
});

test('a new leader cannot confirm a read before committing an entry of its own term', () => {
  const leader = elected(modernConfig(3, {}), diskWith([1, 1]));
  expect(read(leader, 'c1.1')).toEqual([{ type: 'requestDropped', id: 'c1.1', leader: 1 }]);
});

test('a former leader or a follower redirects to the leader', () => {
  const leader = settled();
  read(leader, 'c1.1');
  expect(leader.receive(2, appendEntries(3, 0, 0, [], 0))).toContainEqual({
    type: 'requestDropped',
    id: 'c1.1',
    leader: 0,
  });
  expect(read(leader, 'c1.1')).toEqual([{ type: 'requestDropped', id: 'c1.1', leader: 2 }]);
});

test('a sole leader needs no confirmation', () => {
  const leader = elected(modernConfig(1, {}, { noopOnElection: true }));
  leader.persist();
  expect(read(leader, 'c1.1')).toEqual([{ type: 'readReady', id: 'c1.1', index: 1 }]);
});
