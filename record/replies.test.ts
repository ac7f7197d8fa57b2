import { expect, test } from '@jest/globals';
import { isReply } from './replies.ts';

test('replies are guessed from the last word of their name', () => {
  const replies = [
    'RequestVoteReply',
    'MsgAppResp',
    'AppendAck',
    'append_ack',
    'ack',
    'Nack',
    'ACK',
  ];
  const others = ['Rollback', 'ROLLBACK', 'callback', 'Track', 'AppendEntries'];
  expect([...replies, ...others].filter((kind) => isReply(kind))).toEqual(replies);
});

test('a declared meaning overrides the name', () => {
  expect(isReply('Have', 'append reply')).toBe(true);
  expect(isReply('WantAnswer', 'vote request')).toBe(false);
});
