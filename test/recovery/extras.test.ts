/** Each of `config.extras` exposes a bug that the same run misses without it. */
import { describe, expect, test } from '@jest/globals';
import { modernRaft } from '../../raft/index.ts';
import { Calls } from '../../sim/check/calls.ts';
import { ciTest } from '../tiered-test.ts';
import { CLASSES } from './classes.ts';
import { BUGS, LEASE_MS, leasing, second } from './peers.ts';
import { replaySaved, savedRun } from '../peers/saved.ts';

ciTest.each([
  ['counts a vote after a restart', 'late-replies', 'written-otherwise-before', second],
  ['handles a rejection after a restart', 'late-replies', 'threw', second],
  ['appends no no-op', 'early-read', 'not-read', second],
  ['ignores an append below its snapshot', 'unheard-follower', 'not-applied', second],
  ['ignores a proposal while it is busy', 'all-answers', 'left-unanswered', second],
  [
    'postpones its quorum check with each proposal',
    'busy-clients',
    'not-stepped-down',
    () => modernRaft,
  ],
  ['steps down at its second quorum check', 'lasting-leader', 'leaders-change', second],
  ['postpones its election with each read', 'busy-clients', 'no-leader', second],
  ['never ends a lease of a minute', 'clock-jumps', 'no-order', () => leasing(LEASE_MS)],
])('a peer that %s fails only with %s', (bug, extra, code, correct) => {
  const peer = BUGS[bug]();
  expect(replaySaved(peer, bug).violation?.code).toBe(code);
  const extras = savedRun(bug).config.extras.filter((it) => it !== extra);
  expect(replaySaved(peer, bug, { extras }).violation).toBeNull();
  expect(replaySaved(correct(), bug).verdict).toBe('pass');
});

describe('late replies', () => {
  test('are declined with the declaration that their violation names', () => {
    const bug = 'handles a rejection after a restart';
    const peer = BUGS[bug]();
    expect(replaySaved(peer, bug).violation.message).toContain('`lateReplies: false`');
    expect(replaySaved({ ...peer, lateReplies: false }, bug).verdict).toBe('pass');
  });

  ciTest('are not named if the peer has ignored them', () => {
    const { violation } = replaySaved(BUGS['appends no no-op'](), 'ignored late reply');
    expect(violation.message).not.toContain('lateReplies');
  });
});

test('a repeated answer to a change is not taken for that of a later write with its id', () => {
  const calls = new Calls();
  calls.begin({ server: 1, id: 'a', kind: 'membership change' });
  for (const id of ['a', 'b']) calls.begin({ server: 2, id, kind: 'write' });
  expect(['a', 'b'].map((id) => calls.clone().wasWrite(id))).toEqual([false, true]);
});

ciTest('a crash reveals an entry that was kept although its write failed', async () => {
  const peer = await CLASSES['keeps entries whose write failed']();
  expect(replaySaved(peer, 'crash after a failed write').violation?.code).toBe('forgot-entries');
});
