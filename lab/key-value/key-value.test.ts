/** The key/value tests on the built-in Raft and on a lab-style one, and the bugs that they find. */
import { describe, expect, test } from '@jest/globals';
import { optionalCheckNames } from '../../sim/check/invariants/rules.ts';
import { raft } from '../../raft/index.ts';
import { leading, sized } from '../../test/tier.ts';
import { make } from '../examples/complete/raft.ts';
import makeFigure2 from '../examples/figure-2-raft.ts';
import { runLab, runLabClass } from '../run.ts';
import { KEY_VALUE_TESTS, labTestNamed } from '../suite/index.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { LAB_BUGS } from '../../scenarios/bugs/testing/lab-bugs.ts';

const SEEDS = sized(1);

/** One short test of each kind. The others together take ten times as long. */
const QUICK = [
  'TestUnreliableOneKey3A',
  'TestOnePartition3A',
  'TestPersistOneClient3A',
  'TestSnapshotRPC3B',
  'TestSnapshotSize3B',
];
const all = KEY_VALUE_TESTS.map((each) => [each.name, each] as const).toSorted(
  ([a], [b]) => Number(QUICK.includes(b)) - Number(QUICK.includes(a)),
);
const TESTS = leading(all, QUICK.length, QUICK.length);

test('there are 14 and 9 tests, as in the lab', () => {
  const parts = KEY_VALUE_TESTS.map(({ part }) => part);
  expect(parts.filter((part) => part === '3A')).toHaveLength(14);
  expect(parts.filter((part) => part === '3B')).toHaveLength(9);
  expect(new Set(KEY_VALUE_TESTS.map(({ name }) => name)).size).toBe(23);
});

describe('a correct Raft passes', () => {
  test.each(leading(TESTS, 1))('%s', async (_name, each) => {
    for (let low = 1; low <= SEEDS; low++) {
      const { report } = await runLab(each, { peer: raft, seed: { high: 0, low } });
      expect([low, report.failure, report.warnings]).toEqual([low, null, []]);
      expect(report.commands).toBeGreaterThan(5);
    }
  });

  ciTest.each(['TestOnePartition3A', 'TestUnreliableOneKey3A', 'TestSnapshotRPC3B'])(
    'with a lab-style Raft: %s',
    async (name) => {
      const { report } = await runLabClass(labTestNamed(name)!, {
        make,
        seed: { high: 0, low: 1 },
      });
      expect(report.failure).toBeNull();
    },
  );
});

/** A planted bug that each test finds by itself; zero-based indexes are omitted. */
const FOUND: Readonly<Record<string, string>> = {
  TestBasic3A: 'stale-vote-reply',
  TestSpeed3A: 'commit-by-counting',
  TestOnePartition3A: 'vote-kept-in-new-term',
  TestManyPartitionsOneClient3A: 'vote-kept-in-new-term',
  TestPersistOneClient3A: 'vote-kept-in-new-term',
  TestPersistPartitionUnreliable3A: 'vote-kept-in-new-term',
  TestSnapshotRPC3B: 'vote-kept-in-new-term',
  TestSnapshotSize3B: 'never-compacts',
  TestSpeed3B: 'commit-by-counting',
  TestSnapshotRecover3B: 'vote-kept-in-new-term',
  TestSnapshotUnreliableRecover3B: 'never-compacts',
};

ciTest.each(TESTS)('%s finds a planted bug without the invariants', async (name, each) => {
  const bug = LAB_BUGS.find((planted) => planted.name === (FOUND[name] ?? 'index-from-zero'))!;
  const peer = bug.lab.peer ?? bug.peer;
  const { report } = await runLab(each, {
    peer,
    seed: { high: 0, low: 1 },
    without: optionalCheckNames(),
  });
  expect(report.failure).toMatch(/^expected /);
});

ciTest('a Raft that stores nothing fails', async () => {
  const options = { make: makeFigure2, seed: { high: 0, low: 1 }, without: optionalCheckNames() };
  const { report } = await runLabClass(labTestNamed('TestPersistOneClient3A')!, options);
  expect(report.failure).toMatch(/^expected /);
});

ciTest('a run is deterministic', async () => {
  const run = (): ReturnType<typeof runLab> =>
    runLab(labTestNamed('TestPersistPartitionUnreliable3A')!, {
      peer: raft,
      seed: { high: 0, low: 3 },
    });
  expect((await run()).hash).toBe((await run()).hash);
});
