/** Each addition of `adaptive-4` finds a bug that the same seed misses without it. */
import { describe, expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { modernRaft } from '../../raft/index.ts';
import { Calls } from '../../sim/check/calls.ts';
import { runSchedule } from '../../sim/run.ts';
import { ciTest } from '../tiered-test.ts';
import { CLASSES } from './classes.ts';
import { BUGS, LEASE_MS, leasing, second } from './peers.ts';

const runOf = (peer, seed) => run(peer, { scenario: 'adaptive-4', seed });

ciTest.each([
  ['counts a vote after a restart', 'late-replies', 240, 'written-otherwise-before', second],
  ['handles a rejection after a restart', 'late-replies', 5, 'threw', second],
  ['appends no no-op', 'early-read', 48, 'not-read', second],
  ['ignores an append below its snapshot', 'unheard-follower', 54, 'not-applied', second],
  ['ignores a proposal while it is busy', 'all-answers', 163, 'left-unanswered', second],
  [
    'postpones its quorum check with each proposal',
    'busy-clients',
    154,
    'not-stepped-down',
    () => modernRaft,
  ],
  ['steps down at its second quorum check', 'lasting-leader', 67, 'leaders-change', second],
  ['postpones its election with each read', 'busy-clients', 47, 'no-leader', second],
  ['never ends a lease of a minute', 'clock-jumps', 4, 'no-order', () => leasing(LEASE_MS)],
])('a peer that %s fails only with %s', (bug, extra, seed, code, correct) => {
  const peer = BUGS[bug]();
  const { violation, schedule } = runOf(peer, seed);
  expect(violation?.code).toBe(code);
  const config = {
    ...schedule.config,
    extras: schedule.config.extras.filter((it) => it !== extra),
  };
  expect(runSchedule(peer, { ...schedule, config }).violation).toBeNull();
  expect(runOf(correct(), seed).verdict).toBe('pass');
});

describe('late replies', () => {
  test('are declined with the declaration that their violation names', () => {
    const peer = BUGS['handles a rejection after a restart']();
    expect(runOf(peer, 5).violation.message).toContain('`lateReplies: false`');
    expect(runOf({ ...peer, lateReplies: false }, 5).verdict).toBe('pass');
  });

  ciTest('are not named if the peer has ignored them', () => {
    expect(runOf(BUGS['appends no no-op'](), 43).violation.message).not.toContain('lateReplies');
  });
});

ciTest.each([
  ['follows a hint from its earlier, longer log', 133, 'threw'],
  ['stores old data in its second snapshot', 400, 'other-state'],
  ['revives truncated entries after a failed write', 159, 'changed-entry'],
  ['forgets its offset at the second snapshot', 240, 'written-otherwise-before'],
])('a Raft that %s fails a seed that it passes in adaptive-3', async (bug, seed, code) => {
  const peer = await { ...BUGS, ...CLASSES }[bug]();
  expect(runOf(peer, seed).violation?.code).toBe(code);
  expect(run(peer, { scenario: 'adaptive-3', seed }).verdict).toBe('pass');
});

test('a repeated answer to a change is not taken for that of a later write with its id', () => {
  const calls = new Calls();
  calls.begin({ server: 1, id: 'a', kind: 'membership change' });
  for (const id of ['a', 'b']) calls.begin({ server: 2, id, kind: 'write' });
  expect(['a', 'b'].map((id) => calls.clone().wasWrite(id))).toEqual([false, true]);
});

ciTest('a crash reveals an entry that was kept although its write failed', async () => {
  const peer = await CLASSES['keeps entries whose write failed']();
  expect(runOf(peer, 8).violation?.code).toBe('forgot-entries');
});
