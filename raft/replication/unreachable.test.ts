import { expect, test } from '@jest/globals';
import { appendAccepted, appendConflict, appendEntries } from '../messages/messages.ts';
import { diskWith, elected, modernConfig, sent, type Driven } from '../testing/driven.ts';

const snapshot = { index: 4, term: 1, data: 'state' };

/** A leader whose log begins after entry 4, and whose follower reports an empty log. */
function leaderAhead(options: Parameters<typeof modernConfig>[1]): Driven {
  const leader = elected(modernConfig(2, options), diskWith([1], { snapshot }));
  leader.fire('heartbeat');
  return leader;
}

const NOTHING = appendConflict(2, 5, 1, 0);

test('a follower that has not replied recently gets heartbeats but no snapshot', () => {
  const leader = leaderAhead({ checkQuorum: true });
  expect(sent(leader.receive(2, NOTHING))).toEqual(['2 InstallSnapshot t2 last 4/1']);
  leader.fire('quorum');
  for (let i = 0; i < 9; i++) {
    expect(sent(leader.fire('heartbeat'))).toEqual(['2 Heartbeat t2 prev 4/1 c4']);
  }
  leader.receive(2, appendConflict(2, 4, 1, 0));
  expect(sent(leader.fire('heartbeat'))).toEqual(['2 InstallSnapshot t2 last 4/1']);
});

test('a broken connection stops pipelining until the follower replies', () => {
  const leader = elected(modernConfig(2, {}, { maxEntriesPerMessage: 1 }));
  leader.receive(2, appendAccepted(1, 0));
  leader.propose('a');
  leader.propose('b');
  expect(sent(leader.fire('flush'))).toHaveLength(2);
  const message = appendEntries(1, 0, 0, [{ term: 1, command: 'a' }], 0);
  leader.step({ type: 'sendFailed', to: 2, message });
  expect(sent(leader.fire('heartbeat'))).toEqual(['2 Heartbeat t1 prev 0/0 c0']);
  expect(sent(leader.receive(2, appendAccepted(1, 0)))).toEqual([
    '2 AppendEntries t1 prev 0/0 [1/1] c0',
    '2 AppendEntries t1 prev 1/1 [2/1] c0',
  ]);
});

test('a broken connection from an earlier term is ignored', () => {
  const leader = elected(modernConfig(2, {}));
  leader.receive(2, appendAccepted(1, 0));
  const before = leader.state.progress;
  leader.step({ type: 'sendFailed', to: 2, message: appendEntries(0, 0, 0, [], 0) });
  expect(leader.state.progress).toBe(before);
});
