/**
 * The mistakes that only a special part of the generator exposes. The default scenario must find each. A
 * row names a failing seed only to save time: if that passes, the test searches for another.
 */
import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import * as fullCache from '../../bench/public-bugs/in-sample/full-cache-keeps-old-entry.ts';
import * as lastVoter from '../../bench/public-bugs/in-sample/last-voter-removed.ts';
import * as lateAppend from '../../bench/public-bugs/in-sample/late-append-at-snapshot.ts';
import * as emptyLog from '../../bench/public-bugs/in-sample/no-snapshot-from-empty-log.ts';
import * as preVote from '../../bench/public-bugs/in-sample/pre-vote-ignores-log.ts';
import * as readIndex from '../../bench/public-bugs/in-sample/read-index-taken-as-commit.ts';
import * as voteCleared from '../../bench/public-bugs/in-sample/vote-cleared-on-step-down.ts';
import * as waiter from '../../bench/public-bugs/in-sample/waiter-left-behind-snapshot.ts';
import { firstFailure } from '../../bench/public-bugs/search.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { parseScheduleFile, printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { carefulClockLeases, ELUSIVE } from '../../test/peers/elusive.ts';
import { CLASSES } from '../../test/recovery/classes.ts';
import { BUGS } from '../../test/recovery/peers.ts';
import { nightlyTest } from '../../test/tiered-test.ts';
import { adaptive } from '../adaptive.ts';
import { replyOfAnyTerm } from '../bugs/progress.ts';

const MAX_SEED = 10_000;

/** Returns a run that ends in one of `codes`. */
function failureOf(peer, codes, likely) {
  for (const seed of [likely, ...Array.from({ length: MAX_SEED }, (_, i) => i + 1)]) {
    const result = run(peer, { seed });
    if (codes.includes(result.violation?.code)) return result;
  }
  throw new Error(`no seed up to ${MAX_SEED} ends in ${codes.join(' or ')}`);
}

/** The same run must pass with the correct `control`, and fail again when it is read from a file. */
function expectFound(peer, codes, likely, control) {
  const { violation, schedule } = failureOf(peer, codes, likely);
  expect(run(control, { seed: schedule.seed }).verdict).toBe('pass');
  const text = printScheduleFile({
    engine: { name: 'raft-sim', version: '0', semantics: 1 },
    peer: { name: peer.name },
    schedule: toDecisions(peer, schedule).schedule,
    expect: null,
  });
  const replayed = runSchedule(peer, parseScheduleFile(text, 'test').schedule);
  expect(replayed.violation?.code).toBe(violation.code);
}

const SEEDS = {
  'any-reply-confirms': 56,
  'retry-keeps-round': 1000,
  'candidate-skips-pre-vote': 161,
  'learner-read-ignored': 13,
  'refusal-reported-as-accepted': 9,
  'change-reported-as-rejected': 5,
  'transfer-reported-early': 6,
  'snapshot-takes-newest': 9,
  'clock-taken-as-exact': 29,
};

for (const [peer, codes] of ELUSIVE) {
  test(`finds ${peer.name}`, () => {
    expectFound(peer, codes, SEEDS[peer.name], peer.needs ? carefulClockLeases : modernRaft);
  });

  nightlyTest(`finds ${peer.name} within a million events in 8 of 10 seed ranges`, () => {
    const ranges = Array.from({ length: 10 }, (_, i) =>
      firstFailure(peer, adaptive.name, (i + 1) * 1e6, 1e6),
    );
    expect(ranges.filter(({ failure }) => failure !== null).length).toBeGreaterThanOrEqual(8);
  });
}

test.each([
  ['reply-of-any-term', 57, 'match-not-held', { default: replyOfAnyTerm, control: raft }],
  ['no-snapshot-from-empty-log', 433, 'behind-while-idle', emptyLog],
  ['last-voter-removed', 3, 'no-voters', lastVoter],
  ['full-cache-keeps-old-entry', 4, 'applied-another', fullCache],
  ['late-append-at-snapshot', 18_934, 'lost-acknowledged', lateAppend],
  ['read-index-taken-as-commit', 56, 'committed-another', readIndex],
  ['pre-vote-ignores-log', 2_717, 'term-raised', preVote],
  ['vote-cleared-on-step-down', 41, 'forgot-vote', voteCleared],
  ['waiter-left-behind-snapshot', 56, 'threw', waiter],
])('finds %s', (_, seed, code, model) => {
  expectFound(model.default, [code], seed, model.control);
});

test.each([
  ['counts a vote after a restart', 1_977, 'written-otherwise-before'],
  ['handles a rejection after a restart', 5, 'threw'],
  ['appends no no-op', 6, 'not-read'],
  ['ignores an append below its snapshot', 9, 'not-applied'],
  ['ignores a proposal while it is busy', 9, 'left-unanswered'],
  ['postpones its quorum check with each proposal', 11, 'not-stepped-down'],
  ['steps down at its second quorum check', 67, 'leaders-change'],
  ['postpones its election with each read', 19, 'no-leader'],
  ['never ends a lease of a minute', 3, 'no-order'],
  ['follows a hint from its earlier, longer log', 37, 'threw'],
  ['stores old data in its second snapshot', 400, 'other-state'],
  ['revives truncated entries after a failed write', 169, 'changed-entry'],
  ['forgets its offset at the second snapshot', 240, 'written-otherwise-before'],
  ['keeps entries whose write failed', 36, 'forgot-entries'],
])('finds a Raft that %s', async (bug, seed, code) => {
  const peer = await { ...BUGS, ...CLASSES }[bug]();
  expect(failureOf(peer, [code], seed).verdict).toBe('violation');
});
