import { expect, test } from '@jest/globals';
import { SentRange } from './monitor.ts';

test('a sent range counts only the entries that were sent before', () => {
  const range = new SentRange();
  const add = (from: number, count: number): number => {
    const entries = Array.from({ length: count }, () => ({ term: 1, command: 0 }));
    return range.add({ term: 1, prevLogIndex: from - 1, prevLogTerm: 1, entries, leaderCommit: 0 });
  };
  expect([add(5, 2), add(5, 4), add(6, 1), add(9, 1), add(5, 5)]).toEqual([0, 2, 1, 0, 5]);
  // It grows downwards, and never spans a gap.
  expect([add(3, 4), add(3, 9), add(13, 1), add(11, 3), add(3, 9)]).toEqual([0, 7, 0, 0, 0]);
});
