import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { appendEntries } from '../messages/messages.ts';
import { entriesOf } from '../testing/driven.ts';
import {
  conflictReply,
  hintReply,
  nextIndexAfterConflict,
  nextIndexAfterHint,
} from './conflict.ts';
import { RaftLog } from './log.ts';
import { ciTest } from '../../test/tiered-test.ts';

function logOf(terms: readonly number[]): RaftLog {
  return RaftLog.startingAfter(0, 0).append(entriesOf(terms));
}

/**
 * Returns the index at which leader and follower agree, probing from the end of the leader's log,
 * and the number of rejections. Index 0 means that the leader must send its snapshot.
 */
function probe(leader: RaftLog, follower: RaftLog, hints: boolean): readonly [number, number] {
  let next = leader.lastIndex + 1;
  for (let rejections = 0; ; rejections++) {
    if (next <= leader.snapshotIndex) return [0, rejections];
    const prev = next - 1;
    const prevTerm = leader.termAt(prev);
    const isCovered = prev < follower.snapshotIndex;
    if (isCovered || follower.termAt(prev) === prevTerm) return [prev, rejections];
    const request = appendEntries(99, prev, prevTerm, [], 0);
    const reply = hints ? hintReply(99, follower, request) : conflictReply(99, follower, request);
    const after = (hints ? nextIndexAfterHint : nextIndexAfterConflict)(leader, reply);
    if (after >= next) throw new Error(`${next} follows ${after}`);
    next = after;
  }
}

const TWENTY = Array.from({ length: 20 }, (_, i) => i + 2);

test.each([
  ['earlier', 50],
  ['later', 1],
])('terms unknown to the leader cost one rejection in total when they are %s', (_, term) => {
  const leader = logOf([1, ...TWENTY.map(() => term)]);
  const follower = logOf([1, ...TWENTY]);
  expect(probe(leader, follower, true)).toEqual([1, 1]);
  expect(probe(leader, follower, false)).toEqual([1, 20]);
});

/** Ascending terms after `last`, either all even or all odd. */
function termsAfter(last: number, steps: readonly number[], parity: number): number[] {
  let term = 2 * last + parity;
  return steps.map((step) => (term += 2 * step));
}

const steps = fc.array(fc.integer({ min: 0, max: 2 }), { maxLength: 8 });

/**
 * Two logs that Raft could produce: equal up to some index, with no common term after it, and
 * compacted before it.
 */
const parted = fc
  .tuple(steps, steps, steps, fc.nat(8), fc.nat(8))
  .map(([shared, ours, theirs, ...compacted]) => {
    const common = termsAfter(0, shared, 2);
    const last = common.at(-1) ?? 2;
    const logs = [
      logOf([...common, ...termsAfter(last, ours, 2)]),
      logOf([...common, ...termsAfter(last, theirs, 3)]),
    ];
    return logs.map((log, i) => log.compactTo(Math.min(compacted[i]!, common.length)));
  });

ciTest('probing ends where the logs agree, with or without hints', async () => {
  await fc.assert(
    fc.property(parted, fc.boolean(), ([leader, follower], hints) => {
      const [index] = probe(leader!, follower!, hints);
      const from = Math.max(leader!.snapshotIndex, follower!.snapshotIndex);
      for (let i = from; i <= index; i++) expect(leader!.termAt(i)).toBe(follower!.termAt(i));
    }),
    { numRuns: 2_000 },
  );
});
