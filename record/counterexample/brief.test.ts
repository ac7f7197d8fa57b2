import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { buildCounterexample } from './counterexample.ts';
import { printReport } from './report.ts';
import { crash, decided, deliver, persist, restart, timeout } from './testing.ts';

test('a report says what its sentences omit, and that a run has not become shorter', () => {
  const decisions = [
    timeout(1),
    persist(1),
    timeout(1),
    crash(1),
    restart(1),
    deliver('RequestVote', 1, 2),
  ];
  expect(printReport(buildCounterexample(raft, decided(decisions, 1)), 6)).toEqual([
    'Could not shrink the run of 6 events on 3 servers:',
    '  #0  n1 election timer fires: becomes candidate in term 1',
    '  #1  n1 write w1 is durable',
    '  #2  n1 election timer fires: becomes candidate again in term 2',
    '  #3  n1 CRASHES (during a write)',
    '  #4  n1 STARTS from its disk: follower t1 vote n1',
    '  #5  n2 receives RequestVote t1 last 0/0 from n1: enters term 1; votes for n1 (caused by #1)',
  ]);
});
