// Saved by raft-sim: a run that violated Leader Completeness.
// n3 leads term 5 without entry 1 of term 1 (c1.1), committed in term 4; it holds entry 1 of term 2 (c1.1) there.
//
// What happens in it, step by step (figure-8.json):
//   n1's election timer fires
//   n3 receives RequestVote t1 last 0/0 from n1
//   n1 receives RequestVoteReply t1 granted from n3
//   n3's election timer fires
//   n2 receives RequestVote t2 last 0/0 from n3
//   n3 receives RequestVoteReply t2 granted from n2
//   a client proposes c1.1 to n1
//   a client proposes c1.1 to n3
//   n2's election timer fires
//   n1 receives RequestVote t3 last 0/0 from n2
//   n1's election timer fires
//   n3 receives RequestVote t4 last 1/1 from n1
//   n2 receives RequestVote t4 last 1/1 from n1
//   n1 receives RequestVoteReply t4 granted from n2
//   n2 receives Heartbeat t4 prev 1/1 c0 from n1
//   n1 receives AppendEntriesReply t4 rejects 1, conflict 1/0 from n2
//   n2 receives AppendEntries t4 prev 0/0 [1/1] c0 from n1
//   n1 receives AppendEntriesReply t4 match 1 from n2
//   n3's election timer fires
//   n2 receives RequestVote t5 last 1/2 from n3
//   n3 receives RequestVoteReply t5 granted from n2

import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { replayRegression } from '../../api/regression.ts';

const schedule = new URL('./figure-8.json', import.meta.url);

test('figure-8: the peer of scenario bug-commit-by-counting breaks Leader Completeness', () => {
  expect(replayRegression(schedule).violation?.property).toBe('Leader Completeness');
});

test('figure-8: the correct peer does not', () => {
  expect(replayRegression(schedule, raft).report).toBe('pass');
});
