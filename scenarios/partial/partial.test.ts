/** Tests which Raft extensions make progress under partial connectivity and which stall. */
import { describe, expect, test } from '@jest/globals';
import { modernRaft } from '../../raft/index.ts';
import { sized } from '../../test/tier.ts';
import { drawPartial, type Graph } from './graphs.ts';
import { tallyPartially, type PartialOutcome } from './testing/trial.ts';
import { ciTest } from '../../test/tiered-test.ts';

const SEEDS = sized(1);

type How = PartialOutcome['how'];

/** For each graph: neither extension, pre-votes only, quorum checks only, both. */
const EXPECTED: Readonly<Record<Graph, readonly [How, How, How, How]>> = {
  'quorum-loss': ['commits', 'leader-without-majority', 'commits', 'commits'],
  'constrained-election': ['nobody-can-win', 'nobody-can-win', 'nobody-can-win', 'nobody-can-win'],
  chained: ['commits', 'commits', 'commits', 'commits'],
};

const OPTIONS = [
  { preVote: false, checkQuorum: false },
  { preVote: true, checkQuorum: false },
  { preVote: false, checkQuorum: true },
  { preVote: true, checkQuorum: true },
];

test('all generated times are whole microseconds', () => {
  for (let low = 1; low <= 50; low++) {
    const times = drawPartial({ high: 0, low }, 5).faults.flatMap(({ atUs, forUs }) => [
      atUs,
      forUs,
    ]);
    expect(times.filter((each) => !Number.isInteger(each))).toEqual([]);
  }
});

describe.each(Object.entries(EXPECTED))('%s', (graph, expected) => {
  ciTest.each(OPTIONS.map((options, i) => [options, expected[i]!] as const))(
    'with %j: %s',
    (options, how) => {
      const { counts } = tallyPartially(modernRaft, graph as Graph, options, SEEDS);
      expect(counts[how]).toBeGreaterThanOrEqual(0.99 * SEEDS);
    },
  );
});
