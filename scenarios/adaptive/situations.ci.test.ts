/** Each script builds the situation that it exists for. The default scenario finds those mistakes, and passes their twins. */
import { expect, test } from '@jest/globals';
import { run, subjectOf } from '../../api/run.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { runToEnd } from '../../sim/run.ts';
import { foundAlarm } from '../../test/first-alarm.ts';
import { peerOf } from '../../test/generated-peers/choices.ts';
import { SITUATIONS } from '../../test/peers/situations.ts';
import { second } from '../../test/recovery/peers.ts';
import { replace } from '../../tools/mutants/edits.ts';
import { drawKind } from './generator.ts';
import { KINDS } from './kinds.ts';

/** The mistake, the kind of run that finds it in a cluster of this size, and the code of its violation. */
const FINDS = [
  ['far-behind', 'left behind', 3, 'not-applied'],
  ['returning-reader', 'returning reader', 3, 'stale'],
  ['write-in-new-term', 'leaderless write', 5, 'threw'],
  ['late-snapshot', 'late snapshot', 3, 'rewound'],
  ['newer-reply-ignored', 'lone candidate', 5, 'not-applied'],
  ['failed-joiner', 'traffic', 5, 'not-reconfigured'],
];

test.each(FINDS)(
  '%s fails in one of a few runs of %s, and its twin does not',
  (name, kind, size, code) => {
    const pair = SITUATIONS.find(([faulty]) => faulty.name === name);
    const [faulty, twin] = pair.map((peer) => subjectOf('test', peer, {}).peer);
    const codeOf = (peer, seed) =>
      runToEnd(peer, { scenario: 'test', seed, ...drawKind(kind, peer, seed, size) }).violation
        ?.code;
    const seeds = Array.from({ length: 20 }, (_, i) => seedOf(i + 1)).filter((seed) =>
      KINDS[kind].suits(faulty, seed, size),
    );
    const failing = seeds.find((seed) => codeOf(faulty, seed) === code);
    expect(failing).toBeDefined();
    expect(codeOf(twin, failing)).toBeUndefined();
  },
);

function runsThatMiss(missed, peer) {
  return Array.from({ length: 300 }, (_, i) => seedOf(i + 1))
    .map((seed) => ({ scenario: 'test', seed, ...drawKind('traffic', peer, seed, 3) }))
    .filter(({ walk }) => walk.walker.direction.changesAfter !== undefined)
    .filter(({ config }) => (config.lostForGood === undefined) === (missed === 'removal'))
    .slice(0, 10);
}

test.each([
  ['lets a joiner catch up first', () => peerOf({ raft: 'second', edits: ['catches-up-first'] })],
  [
    'has unique ids and no learners',
    () => ({ ...second(), design: ['unique-ids'], learners: false }),
  ],
])('a Raft that %s can still recover after most missed promotions', (_, make) => {
  const { peer } = subjectOf('test', make(), {});
  const ends = runsThatMiss('promotion', peer).map((each) => runToEnd(peer, each).liveness.verdict);
  expect(ends.filter((end) => end === 'recovered').length).toBeGreaterThan(5);
});

/** Each replaces the condition under which a server ignores a vote request. */
test.each([
  ['heeds a removed voter', 'false', 'removal', 'leaders-change'],
  [
    'ignores every candidate that it does not know',
    '!isVoter(state, from)',
    'promotion',
    'no-leader',
  ],
])('a server that %s fails after most missed changes', (_name, condition, missed, code) => {
  const [faulty, correct] = [[replace('isDisruptive(state, from)', condition)], []].map(
    (edits) => subjectOf('test', second(...edits), {}).peer,
  );
  const schedules = runsThatMiss(missed, correct);
  const codesOf = (peer) => schedules.flatMap((each) => runToEnd(peer, each).violation?.code ?? []);
  expect(codesOf(faulty).filter((each) => each === code).length).toBeGreaterThan(5);
  expect(codesOf(correct)).toEqual([]);
});

test.each(SITUATIONS.map((pair) => [pair[0].name, ...pair]))(
  '%s fails, and its twin passes',
  (name, faulty, twin) => {
    const { seed } = foundAlarm(name, 2_000, faulty);
    expect([faulty, twin].map((peer) => run(peer, { seed }).verdict)).toEqual([
      'violation',
      'pass',
    ]);
  },
);
