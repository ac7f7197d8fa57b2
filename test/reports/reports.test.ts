/** A whole report for each kind of history and of stall, as a host without source lines gets it. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { lateHeartbeats } from '../../lab/examples/testing/raft-bugs.ts';
import { recordLabClass } from '../../lab/record.ts';
import { labTestNamed } from '../../lab/suite/index.ts';
import { conflictOf, withLocalRules } from '../../record/cause/conflict.ts';
import { untracedHistory } from '../../record/history/history.ts';
import { printStates } from '../../record/history/print-stall.ts';
import type { Recording } from '../../record/recording.ts';
import {
  idleSnapshots,
  retriesAtOnce,
} from '../compatibility/stored/d3c11a21/projects/liveness/peers.ts';
import { recordingOfBug } from '../marked-bugs.ts';
import { ELUSIVE } from '../peers/elusive.ts';
import { leading } from '../tier.ts';
import { expectReport, recordSaved, untrue } from './expect-report.ts';
import { STALLING } from './peers.ts';
import { hastyHeartbeats } from '../../scenarios/bugs/testing/lab-bugs.ts';

function expectTrueReport(name: string, recording: Recording): void {
  const conflict = { ...conflictOf(recording)!, history: untracedHistory(recording)! };
  expectReport(name, recording, conflict);
  expect(untrue(recording, conflict)).toEqual([]);
}

test.each([
  ['entry', 'truncates-always'],
  ['votes', 'double-vote'],
  ['term', 'term-not-saved'],
  ['match', 'match-from-own-log'],
  ['configuration', 'configuration-not-reverted'],
  ['request', 'read-at-follower'],
])('the history of the %s', (subject, bug) => {
  expectTrueReport(`history-${subject}`, withLocalRules(recordingOfBug(bug)));
});

const [skipsPreVote] = ELUSIVE.find(([{ name }]) => name === 'candidate-skips-pre-vote')!;

/** Each has a planted bug, or a peer whose run is in runs/. */
const STALLS: readonly (readonly [name: string, faulty: string | Peer])[] = [
  ['no-leader', 'dead-leader-remembered'],
  ['leaders-change', 'removed-server-heeded'],
  ['no-leader-silent', STALLING['no timers']],
  ['not-read', STALLING['no reads']],
  ['no-leader-with-deviation', 'vote-kept-in-new-term'],
  ['not-committed', 'transfer-without-end'],
  ['not-applied', 'hint-never-goes-back'],
  ['still-joint', 'joint-for-ever'],
  ['not-answered', STALLING['no reads']],
  ['not-served', STALLING['no reads']],
  ['not-reconfigured', STALLING['no changes']],
  ['not-settled', STALLING['no heartbeats']],
  ['extra-election', STALLING['no heartbeats']],
  ['not-handed-over', STALLING['no takeover']],
  ['not-taken-over', STALLING['no takeover']],
  ['not-stepped-down', STALLING['no quorum check']],
  ['livelock', retriesAtOnce],
  ['behind-while-idle', idleSnapshots],
  ['follower-not-read', STALLING['no follower reads']],
  ['deposed', STALLING['yields to pre-votes']],
  ['term-raised', skipsPreVote],
  ['not-stepped-down-while-busy', STALLING['postpones its quorum check']],
  ['calm-not-announced', STALLING['no prompt commit']],
  ['economy-too-many-messages', hastyHeartbeats],
];

test.each(leading(STALLS, 4))('the stall %s', (name, faulty) => {
  const recording =
    typeof faulty === 'string' ? recordingOfBug(faulty) : recordSaved(faulty, `stall-${name}`);
  expect(name).toContain(recording.violation!.code);
  expectTrueReport(`stall-${name}`, recording);
});

test('a failed lab test has the exchange that follows a sleep', async () => {
  const options = { make: lateHeartbeats, seed: { high: 0, low: 1 } };
  const { recording } = await recordLabClass(labTestNamed('TestRPCBytes2B')!, options);
  const conflict = { ...conflictOf(recording)!, history: untracedHistory(recording)! };
  expect(expectReport('stall-lab-test', recording, conflict)).toContain('Repeats');
});

test('the check of the rows notices a wrong count, cell and message', () => {
  const recording = recordingOfBug('dead-leader-remembered');
  const text = JSON.stringify({
    ...conflictOf(recording),
    repeats: '',
    history: untracedHistory(recording),
  })
    .replace(/\d+ times/, '3 times')
    .replace('"election"', '"none"')
    .replace('sends PreVote t0', 'sends PreVote t9');
  expect(untrue(recording, JSON.parse(text))).toHaveLength(3);
});

test('a table that is too wide continues below, and escapes its cells', () => {
  const servers = [
    ['server', 'role', 'timers'],
    ['n1', 'follower', 'a\nb'],
  ];
  expect(printStates({ awaited: null, servers }, 20)).toEqual([
    '  server  role',
    '  n1      follower',
    '  server  timers',
    expect.stringMatching(/^ {2}n1 {6}a\\\S+b$/),
  ]);
});
