// Saved by raft-sim: a run that violated Effect Ordering.
// n1 sent AppendEntriesReply of term 1 to n2, vouching for its log up to 1, but its disk ends at 0.
//
// What happens in it, step by step (acknowledged-before-written.json):
//   n2's election timer fires
//   n1 receives RequestVote t1 last 0/0 from n2
//   n2 receives RequestVoteReply t1 granted from n1
//   n1 receives AppendEntries t1 prev 0/0 [1/1] c0 from n2

import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { replayRegression } from '../../api/regression.ts';

const schedule = new URL('./acknowledged-before-written.json', import.meta.url);

test('acknowledged-before-written: the peer of scenario bug-early-ack breaks Effect Ordering', () => {
  expect(replayRegression(schedule).violation?.property).toBe('Effect Ordering');
});

test('acknowledged-before-written: the correct peer does not', () => {
  expect(replayRegression(schedule, raft).report).toBe('pass');
});
