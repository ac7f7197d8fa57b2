/**
 * How the lab reports typical student bugs. The table of common failures in docs/lab.md relies on
 * this. Infinite loops would block Jest, so cli/misbehaving.ci.test.ts runs those separately.
 */
import { expect, test } from '@jest/globals';
import { describeOpenCall } from '../acts/act-trace.ts';
import type { MakeRaft } from '../api/api.ts';
import { runLabClass } from '../run.ts';
import { LAB_TESTS, labTestNamed } from '../suite/index.ts';
import { leading, sized } from '../../test/tier.ts';
import { make } from './complete/raft.ts';
import * as bugs from './testing/raft-bugs.ts';

/** A bug, a test that it fails, the seed, and text from the report. Fast cases come first. */
const FOUND: readonly (readonly [
  bug: keyof typeof bugs,
  labTest: string,
  low: number,
  words: RegExp,
])[] = [
  [
    'lockTakenTwice',
    'TestInitialElection2A',
    1,
    /found none in 10 rounds.*; n\d has not returned from requestVote for 4\.\d+ s, called by n\d/,
  ],
  [
    'hostTimer',
    'TestInitialElection2A',
    1,
    /n1 threw .* called setTimeout; use env\.sleep instead.*, at .*raft-bugs\.ts:\d+/,
  ],
  [
    'mathRandom',
    'TestInitialElection2A',
    1,
    /n1 threw .* called Math\.random; use env\.int instead.*, at .*raft-bugs\.ts:\d+/,
  ],
  [
    'makeThrows',
    'TestInitialElection2A',
    1,
    /n2 threw RangeError: no entry behind 0 \(init\), at .*raft-bugs\.ts:\d+/,
  ],
  [
    'lockHeldWhileApplying',
    'TestSnapshotBasic2D',
    1,
    /found no agreement in 10 s.*; n\d has not returned from snapshot for \d+\.\d+ s, called by its service/,
  ],
  [
    'makeThrowsAfterRestart',
    'TestPersist12C',
    1,
    /n\d threw SyntaxError: .* \(init\), at .*raft-bugs\.ts:\d+/,
  ],
  [
    'storedTooEarly',
    'TestPersist32C',
    1,
    /^Leader Completeness: n\d leads term \d without entry 2 of term 1 \(102\), committed in term 1/,
  ],
  [
    'voteResetByAppendEntries',
    'TestManyElections2A',
    1,
    /^Vote Once: n\d voted for n\d in term \d+ after it had voted for n\d/,
  ],
  [
    'indexWithoutOffset',
    'TestSnapshotBasic2D',
    1,
    /n\d threw TypeError: .*undefined.*, at .*applier\.ts:\d+/,
  ],
  [
    'lateHeartbeats',
    'TestInitialElection2A',
    1,
    /^; the term went from 1 to 3 though nothing failed/,
  ],
  ['lateHeartbeats', 'TestRPCBytes2B', 1, /^expected 3 servers to apply .*, found .* on 1 /],
  [
    'lastAppliedNotRaised',
    'TestSnapshotInstall2D',
    1,
    /n\d threw TypeError: .*undefined.*, at .*applier\.ts:\d+/,
  ],
  [
    'installWithoutStoring',
    'TestSnapshotInstallCrash2D',
    1,
    /^expected server \d to apply index \d+, found \d+ /,
  ],
  [
    'repliesOfOldTerms',
    'TestFigure8Unreliable2C',
    6,
    /^Election Safety: n\d became leader of term \d+, which n\d had already led/,
  ],
  [
    'backByOne',
    'TestFigure8Unreliable2C',
    1,
    /^expected 5 servers to agree on \d+, found no agreement in 10 s /,
  ],
];

const PLANTED: Readonly<Record<string, MakeRaft>> = { ...bugs };

async function failureOf(planted: MakeRaft, name: string, low: number): Promise<string> {
  const seed = { high: 0, low };
  const { report, openCalls } = await runLabClass(labTestNamed(name)!, { make: planted, seed });
  const [longest] = openCalls.toSorted((a, b) => b.forMs - a.forMs);
  const isStuck = longest !== undefined && longest.forMs > 1_000;
  const { failure, warnings } = report;
  return `${[failure, ...warnings].join('; ')}${isStuck ? `; ${describeOpenCall(longest)}` : ''}`;
}

test.each(leading(FOUND, 4))('%s fails %s with seed %d', async (bug, name, low, words) => {
  expect(await failureOf(PLANTED[bug]!, name, low)).toMatch(words);
});

test('every bug is in the table', () => {
  expect(new Set(FOUND.map(([bug]) => bug))).toEqual(new Set(Object.keys(PLANTED)));
});

const SEEDS = sized(1);

const TESTS = leading(LAB_TESTS, 3, 12);

test.each(TESTS.map((each) => [each.name, each] as const))(
  'without a bug it passes %s',
  async (_name, each) => {
    for (let low = 1; low <= SEEDS; low++) {
      const { report } = await runLabClass(each, { make, seed: { high: 0, low } });
      expect([low, report.failure, report.warnings]).toEqual([low, null, []]);
    }
  },
);
