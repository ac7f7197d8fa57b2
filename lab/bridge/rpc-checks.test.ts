import { describe, expect, test } from '@jest/globals';
import type { Guest, Solution } from '../api/guest.ts';
import { Leadership } from './leadership.ts';
import type { CallMessage } from './messages.ts';
import { logEndIn } from './readings.ts';
import { RpcChecks } from './rpc-checks.ts';

/** A request of the leader of term 3, whose log ends at 2/1 unless `terms` follow. */
function append(LeaderCommit: number, ...terms: number[]): object {
  const Entries = terms.map((Term) => ({ Term }));
  return { Term: 3, PrevLogIndex: 2, PrevLogTerm: 1, LeaderCommit, Entries };
}

describe('a leader that announces the commit of an older entry', () => {
  function announce(first: object, replies: readonly object[], applied = 0): unknown {
    const leadership = new Leadership(3, 3);
    leadership.sent(first, applied);
    for (const [i, reply] of replies.entries()) leadership.received(i + 2, reply, true);
    return leadership.isSettled ? null : leadership.sent(append(2), applied);
  }
  const [yes, no] = [{ Success: true }, { Success: false }];

  test('has counted replicas', () => {
    expect(announce(append(1), [yes, no])).toEqual({ index: 2, entryTerm: 1 });
  });

  test.each([
    ['has inherited it', append(2), [yes], 0],
    ['may have had its own entry acknowledged', append(1, 3), [{}], 0],
    ['knows that every server holds it', append(1), [yes, yes], 0],
    ['may have been told by a follower', append(1), [{ CommitIndex: 2 }], 0],
    ['had announced less than it had applied', append(0), [yes], 1],
    ['sends entries in an unknown form', { Term: 3, Batch: [] }, [yes], 0],
  ])('is right if it %s', (_why, first, replies, applied) => {
    expect(announce(first, replies, applied)).toBeNull();
  });
});

describe('elections', () => {
  const solution = { decode: (body) => body } as Solution;

  /** n1 of three asks n2 in `ballots`, gets `reply` to the first, and leads term 2. */
  function win(ballots: readonly number[], reply: object | null): unknown {
    const guest = { status: { term: 2, isLeader: false } };
    const checks = new RpcChecks(solution, guest as Guest, 1, [1, 2, 3]);
    for (const [call, ballot] of ballots.entries())
      checks.called(2, { type: 'RequestVote', call, ballot } as CallMessage, 0);
    checks.returned(0, reply);
    guest.status.isLeader = true;
    checks.stepped();
    return checks.finding?.check;
  }

  test('a refusal, a failed call and a vote of an earlier term elect nobody', () => {
    expect(win([2], { VoteGranted: false })).toBe('Elected By Majority');
    expect(win([2], null)).toBe('Elected By Majority');
    expect(win([1, 2], { VoteGranted: true })).toBe('Elected By Majority');
  });

  test('a vote counts, and so does whatever cannot be read', () => {
    expect(win([2], { VoteGranted: true })).toBeUndefined();
    expect(win([2], { Answer: 1 })).toBeUndefined();
    expect(win([0, 2], { VoteGranted: true })).toBeUndefined();
  });

  test('a vote for a longer log of an older term breaks the Election Restriction', () => {
    const checks = new RpcChecks(solution, {} as Guest, 1, [1, 2, 3]);
    checks.voted(5, 2, { lastIndex: 3, lastTerm: 1 }, { lastIndex: 1, lastTerm: 2 });
    checks.voted(5, 2, { lastIndex: 1, lastTerm: 2 }, { lastIndex: 1, lastTerm: 2 });
    expect(checks.finding).toBeNull();
    checks.voted(5, 2, { lastIndex: 1, lastTerm: 2 }, { lastIndex: 3, lastTerm: 1 });
    expect(checks.finding?.check).toBe('Election Restriction');
  });

  test('a placeholder does not tell where a log ends', () => {
    expect(logEndIn([-1, [4, 2, 10]], true)).toEqual({ lastIndex: 4, lastTerm: 2 });
    expect(logEndIn([-1, [0, 0, null]], false)).toEqual({ lastIndex: 0, lastTerm: 0 });
    expect(logEndIn([-1, [0, 0, null]], true)).toBeNull();
    expect(logEndIn([-1, [4, 1, null]], true)).toBeNull();
  });
});
