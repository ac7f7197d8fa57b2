/** The mistakes that only a special part of the generator exposes. The default scenario must find each. */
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
import { modernRaft, raft } from '../../raft/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { parseScheduleFile, printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { carefulClockLeases, ELUSIVE } from '../../test/peers/elusive.ts';
import { CLASSES } from '../../test/recovery/classes.ts';
import { BUGS } from '../../test/recovery/peers.ts';
import { replyOfAnyTerm } from '../bugs/progress.ts';
import { foundRun } from '../../test/found-seed.ts';

const MAX_SEED = 100_000;

/** Returns a run that ends in one of `codes`. */
function failureOf(name, peer, codes) {
  const shows = ({ violation }) => codes.includes(violation?.code);
  return foundRun(name, MAX_SEED, (seed) => run(peer, { seed }), shows);
}

/** The same run must pass with the correct `control`, and fail again when it is read from a file. */
function expectFound(name, peer, codes, control) {
  const { violation, schedule } = failureOf(name, peer, codes);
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

for (const [peer, codes] of ELUSIVE) {
  test(`finds ${peer.name}`, () => {
    expectFound(peer.name, peer, codes, peer.needs ? carefulClockLeases : modernRaft);
  });
}

test.each([
  ['reply-of-any-term', 'match-not-held', { default: replyOfAnyTerm, control: raft }],
  ['no-snapshot-from-empty-log', 'behind-while-idle', emptyLog],
  ['last-voter-removed', 'no-voters', lastVoter],
  ['full-cache-keeps-old-entry', 'applied-another', fullCache],
  ['late-append-at-snapshot', 'lost-acknowledged', lateAppend],
  ['read-index-taken-as-commit', 'committed-another', readIndex],
  ['pre-vote-ignores-log', 'term-raised', preVote],
  ['vote-cleared-on-step-down', 'forgot-vote', voteCleared],
  ['waiter-left-behind-snapshot', 'threw', waiter],
])('finds %s', (name, code, model) => {
  expectFound(name, model.default, [code], model.control);
});

test.each([
  ['counts a vote after a restart', 'written-otherwise-before'],
  ['handles a rejection after a restart', 'threw'],
  ['appends no no-op', 'not-read'],
  ['ignores an append below its snapshot', 'not-applied'],
  ['ignores a proposal while it is busy', 'left-unanswered'],
  ['postpones its quorum check with each proposal', 'not-stepped-down'],
  ['steps down at its second quorum check', 'leaders-change'],
  ['postpones its election with each read', 'no-leader'],
  ['never ends a lease of a minute', 'no-order'],
  ['follows a hint from its earlier, longer log', 'threw'],
  ['stores old data in its second snapshot', 'other-state'],
  ['revives truncated entries after a failed write', 'changed-entry'],
  ['forgets its offset at the second snapshot', 'written-otherwise-before'],
  ['keeps entries whose write failed', 'forgot-entries'],
])('finds a Raft that %s', async (bug, code) => {
  const peer = await { ...BUGS, ...CLASSES }[bug]();
  expect(failureOf(bug, peer, [code]).verdict).toBe('violation');
});
