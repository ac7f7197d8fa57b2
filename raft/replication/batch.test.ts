import { expect, test } from '@jest/globals';
import { appendAccepted } from '../messages/messages.ts';
import { elected, modernConfig, sent, type Driven } from '../testing/driven.ts';

/** A leader that knows its one follower to be up to date, and has these commands for it. */
function leaderWith(
  commands: readonly unknown[],
  options: Parameters<typeof modernConfig>[1],
): Driven {
  const leader = elected(modernConfig(2, options, { maxInflight: 2 }));
  leader.receive(2, appendAccepted(1, 0));
  for (const command of commands) leader.propose(command);
  return leader;
}

test('a message takes as many bytes of commands as it may', () => {
  const leader = leaderWith(['aa', 'bb', 'cc', 'dd'], { maxBytesPerMessage: 8 });
  expect(sent(leader.fire('flush'))).toEqual([
    '2 AppendEntries t1 prev 0/0 [1-2/1] c0',
    '2 AppendEntries t1 prev 2/1 [3-4/1] c0',
  ]);
});

test('a command that is larger travels alone', () => {
  const leader = leaderWith(['aa', 'x'.repeat(99), 'cc'], { maxBytesPerMessage: 8 });
  expect(sent(leader.fire('flush'))).toEqual([
    '2 AppendEntries t1 prev 0/0 [1/1] c0',
    '2 AppendEntries t1 prev 1/1 [2/1] c0',
  ]);
});

test('nothing more leaves while too many bytes are on their way', () => {
  const leader = leaderWith(['aa', 'bb'], { maxInflightBytes: 8 });
  expect(sent(leader.fire('flush'))).toHaveLength(1);
  leader.propose('cc');
  expect(sent(leader.fire('flush'))).toEqual([]);
  expect(sent(leader.receive(2, appendAccepted(1, 1)))).toHaveLength(1);
});

test('what is not bounded leaves at once', () => {
  const leader = leaderWith(['aa', 'x'.repeat(99), 'cc'], {});
  expect(sent(leader.fire('flush'))).toEqual(['2 AppendEntries t1 prev 0/0 [1-3/1] c0']);
});
