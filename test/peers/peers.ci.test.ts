/**
 * Peers that declare more or fewer optional members than the built-in Raft raise no false alarm.
 */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { plainConfig } from '../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../search/exhaustive/testing.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import {
  addReports,
  SITUATION_NAMES,
  type SituationName,
  type TallyReport,
} from '../../sim/coverage/tally.ts';
import { runSchedule } from '../../sim/run.ts';
import { sized } from '../tier.ts';
import { lateAnswers } from './late-answers.ts';
import { hasty, operated } from './operated.ts';
import { preVoting } from './pre-vote.ts';
import { terse } from './terse.ts';

/** The number of seeds for each of two strategies: timed runs and walks. */
const SEEDS = sized(20);

/** Runs `peer` under all faults and returns the coverage; fails at the first alarm. */
function survey(peer: Peer): TallyReport {
  let total: TallyReport | null = null;
  for (const name of ['timed', 'portfolio']) {
    const strategy = strategyNamed(name)!;
    for (let low = 1; low <= SEEDS; low++) {
      const seed = { high: 0, low };
      const run = runSchedule(peer, {
        scenario: peer.name,
        seed,
        ...strategy.draw(seed, 3 + (low % 3)),
      });
      expect([name, low, run.violation?.message]).toEqual([name, low, undefined]);
      total = total === null ? run.tally : addReports(total, run.tally);
    }
  }
  return total!;
}

function reached({ situations }: TallyReport, atLeast = 1): SituationName[] {
  return SITUATION_NAMES.filter((name) => situations[name] >= atLeast);
}

let surveyed: TallyReport | undefined;
const ours = () => (surveyed ??= survey(raft));

describe('a peer with the four required members', () => {
  let report: TallyReport | undefined;
  const surveyTerse = () => (report ??= survey(terse));

  test('is checked by its view and its writes', () => {
    const found = surveyTerse();
    for (const name of ['leader-elected', 'suffix-truncated', 'older-term-committed'] as const) {
      expect(found.situations[name]).toBeGreaterThan(ours().situations[name] / 2);
    }
  });

  test('declares no message kinds, so coverage that needs them is not counted', () => {
    const found = surveyTerse();
    expect(found.situations['vote-refused-log']).toBe(0);
    expect(Object.keys(found.cells)).toContain('follower message equal');
  });
});

describe('a peer that answers proposals three steps later', () => {
  test('serves its clients, and recovers', () => {
    const found = survey(lateAnswers);
    expect(found.situations['older-term-committed']).toBeGreaterThan(0);
    expect(found.situations['proposal-to-stale-leader']).toBeGreaterThan(0);
  });
});

describe('a peer that serves reads and hands its leadership over', () => {
  test('gives clients no stale reads', () => {
    const { cells } = survey(operated);
    expect(cells['leader read']).toBeGreaterThan(SEEDS);
    expect(cells['leader transfer']).toBeGreaterThan(0);
  });

  test.each(['timed', 'portfolio', 'uniform'])(
    'is caught if it serves stale reads, with the strategy %s',
    (name) => {
      const codes = Array.from({ length: 40 }, (_, i) => {
        const seed = { high: 0, low: i + 1 };
        const drawn = strategyNamed(name)!.draw(seed, 3);
        const config = { ...drawn.config, without: ['Read Quorum'] };
        return runSchedule(hasty, { scenario: 'reads', seed, ...drawn, config }).violation?.code;
      });
      expect(codes).toContain('stale');
    },
  );

  test('is caught by an exhaustive search, in the fewest decisions', () => {
    const bounds = { depth: 14, maxStates: 100_000, crashes: 0, proposals: 2, timeouts: 3 };
    const { violation } = searchExhaustively(hasty, plainConfig(2, { noop: false }), bounds);
    expect(violation?.property).toBe('Fresh Reads');
  });
});

describe('a Raft whose pre-vote carries a term that no server has reached', () => {
  test('reaches the same coverage points as the built-in Raft', () => {
    const found = reached(survey(preVoting));
    // Points that the built-in Raft reached only a few times may be missing by chance, and a
    // pre-vote makes elections rarer.
    expect(reached(ours(), SEEDS).filter((name) => !found.includes(name))).toEqual([]);
  });
});
