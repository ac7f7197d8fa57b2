/** A whole report for each kind of history and of stall, as a host without source lines gets it. */
import { expect, test } from '@jest/globals';
import { lateHeartbeats } from '../../lab/examples/testing/raft-bugs.ts';
import { recordLabClass } from '../../lab/record.ts';
import { labTestNamed } from '../../lab/suite/index.ts';
import { conflictOf, withLocalRules } from '../../record/cause/conflict.ts';
import { untracedHistory } from '../../record/history/history.ts';
import { printStates } from '../../record/history/print-stall.ts';
import type { Recording } from '../../record/recording.ts';
import { hastyHeartbeats } from '../../scenarios/bugs/progress.ts';
import {
  idleSnapshots,
  retriesAtOnce,
} from '../compatibility/stored/d3c11a21/projects/liveness/peers.ts';
import { recordingOfBug } from '../marked-bugs.ts';
import { ELUSIVE } from '../peers/elusive.ts';
import { leading } from '../tier.ts';
import { expectReport, recordSeed, untrue } from './expect-report.ts';
import { STALLING } from './peers.ts';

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

const STALLS: readonly (readonly [name: string, record: () => Recording])[] = [
  ['no-leader', () => recordingOfBug('dead-leader-remembered')],
  ['leaders-change', () => recordingOfBug('removed-server-heeded')],
  ['no-leader-silent', () => recordSeed(STALLING['no timers'], 7)],
  ['not-read', () => recordSeed(STALLING['no reads'], 20)],
  ['no-leader-with-deviation', () => recordingOfBug('vote-kept-in-new-term')],
  ['not-committed', () => recordingOfBug('transfer-without-end')],
  ['not-applied', () => recordingOfBug('hint-never-goes-back')],
  ['still-joint', () => recordingOfBug('joint-for-ever')],
  ['not-answered', () => recordSeed(STALLING['no reads'], 29)],
  ['not-served', () => recordSeed(STALLING['no reads'], 16)],
  ['not-reconfigured', () => recordSeed(STALLING['no changes'], 13)],
  ['not-settled', () => recordSeed(STALLING['no heartbeats'], 14)],
  ['extra-election', () => recordSeed(STALLING['no heartbeats'], 20)],
  ['not-handed-over', () => recordSeed(STALLING['no takeover'], 1)],
  ['not-taken-over', () => recordSeed(STALLING['no takeover'], 20)],
  ['not-stepped-down', () => recordSeed(STALLING['no quorum check'], 21)],
  ['livelock', () => recordSeed(retriesAtOnce, 28)],
  ['behind-while-idle', () => recordSeed(idleSnapshots, 86)],
  ['follower-not-read', () => recordSeed(STALLING['no follower reads'], 13)],
  ['deposed', () => recordSeed(STALLING['yields to pre-votes'], 247)],
  ['term-raised', () => recordSeed(skipsPreVote, 201)],
  [
    'not-stepped-down-while-busy',
    () => recordSeed(STALLING['postpones its quorum check'], 197, 3, 'adaptive-4'),
  ],
  ['calm-not-announced', () => recordSeed(STALLING['no prompt commit'], 71)],
  ['economy-too-many-messages', () => recordSeed(hastyHeartbeats, 7)],
];

test.each(leading(STALLS, 4))('the stall %s', (name, record) => {
  const recording = record();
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
