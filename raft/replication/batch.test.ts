import { expect, test } from '@jest/globals';
import lock from '../../examples/lock/peer.ts';
import { replaySaved } from '../../test/peers/saved.ts';
import { appendAccepted } from '../messages/messages.ts';
import { diskWith, elected, modernConfig, sent, type Driven } from '../testing/driven.ts';

/** A leader with one up-to-date follower and these commands to send to it. */
function leaderWith(
  commands: readonly unknown[],
  options: Parameters<typeof modernConfig>[1],
): Driven {
  const leader = elected(modernConfig(2, options, { maxInflight: 2 }));
  leader.receive(2, appendAccepted(1, 0));
  for (const command of commands) leader.propose(command);
  return leader;
}

test('a message is filled with commands up to the byte limit', () => {
  const leader = leaderWith(['aa', 'bb', 'cc', 'dd'], { maxBytesPerMessage: 8 });
  expect(sent(leader.fire('flush'))).toEqual([
    '2 AppendEntries t1 prev 0/0 [1-2/1] c0',
    '2 AppendEntries t1 prev 2/1 [3-4/1] c0',
  ]);
});

test('a command above the limit is sent alone', () => {
  const leader = leaderWith(['aa', 'x'.repeat(99), 'cc'], { maxBytesPerMessage: 8 });
  expect(sent(leader.fire('flush'))).toEqual([
    '2 AppendEntries t1 prev 0/0 [1/1] c0',
    '2 AppendEntries t1 prev 1/1 [2/1] c0',
  ]);
});

test('nothing more is sent while too many bytes are in flight', () => {
  const leader = leaderWith(['aa', 'bb'], { maxInflightBytes: 8 });
  expect(sent(leader.fire('flush'))).toHaveLength(1);
  leader.propose('cc');
  expect(sent(leader.fire('flush'))).toEqual([]);
  expect(sent(leader.receive(2, appendAccepted(1, 1)))).toHaveLength(1);
});

test("a new leader's first probe does not count its old entries as in flight", () => {
  const disk = { ...diskWith([1]), entries: [{ term: 1, command: 'x'.repeat(99) }] };
  const leader = elected(modernConfig(2, { maxInflightBytes: 8 }), disk);
  leader.propose('aa');
  expect(sent(leader.fire('flush'))).toEqual(['2 AppendEntries t2 prev 1/1 [2/2] c0']);
});

test('leadership is stable although a long log exceeds the bytes in flight', () => {
  expect(replaySaved(lock, 'whole log in flight').verdict).toBe('pass');
});

test('without a limit, everything is sent at once', () => {
  const leader = leaderWith(['aa', 'x'.repeat(99), 'cc'], {});
  expect(sent(leader.fire('flush'))).toEqual(['2 AppendEntries t1 prev 0/0 [1-3/1] c0']);
});
