// Saved by raft-sim: a run that violated Vote Once.
// n1 voted for n2 in term 1 after it had voted for n1.
//
// What happens in it, step by step (votes-twice.json):
//   n1's election timer fires
//   n2's election timer fires
//   n1 receives RequestVote t1 last 0/0 from n2

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replayRegression } from 'raft-sim/regression';
import { raft as tested } from '../peer.ts';

const schedule = new URL('./votes-twice.json', import.meta.url);

test('votes-twice: Vote Once is not broken again', () => {
  assert.equal(replayRegression(schedule, tested).report, 'pass');
});
