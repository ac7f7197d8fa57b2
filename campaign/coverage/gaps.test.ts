import { beforeAll, describe, expect, test } from '@jest/globals';
import { exitCodeFor } from '../../cli/output/exit-codes.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { withCheckChoice, type Scenario } from '../../scenarios/recipes/scenario.ts';
import { catalogueOf } from '../../sim/coverage/catalogue.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { drawSwarm, EVERYTHING } from '../../sim/faults/swarm.ts';
import { raft } from '../../raft/index.ts';
import { situationsOf } from '../../sim/coverage/tally.ts';
import { errorOf } from '../../test/error-of.ts';
import { cutOff, edit, halfWay } from '../../test/journals.ts';
import { findGaps, isExpected, listGaps } from './gaps.ts';
import { COVERAGE_RATES, RATE_RUNS } from './rates.ts';
import { openJournal } from '../kinds/fuzz/journal.ts';
import type { FuzzState } from '../kinds/fuzz/fuzz.ts';
import { RunningTotals, type Totals } from '../kinds/fuzz/totals.ts';
import { outcomeOf, runToEnd } from '../../sim/run.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

const chaos = scenarioNamed('chaos')!;
const CI_RUNS = 1_500;
/** Enough runs to expect half of the coverage points. */
const RUNS = sized(42);
const cells = catalogueOf(completePeer(chaos.peer)).cells;

function run(scenario: Scenario, runs: number, peers = 5): Totals {
  const sum = new RunningTotals();
  for (let low = 1; low <= runs; low++) {
    const seed = { high: 0, low };
    const schedule = { scenario: scenario.name, seed, ...scenario.draw(seed, peers) };
    const simulation = runToEnd(scenario.peer, schedule);
    sum.add(simulation, outcomeOf(simulation));
  }
  return sum.totals();
}

describe('the rates', () => {
  test('cover everything that is declared, and omit what is impossible', () => {
    const names = COVERAGE_RATES.map(([name]) => name);
    expect(names).toEqual([...situationsOf(raft), ...cells.map(({ name }) => name)]);
    const rates = new Map(COVERAGE_RATES);
    for (const { name, status } of cells) {
      if (status === 'impossible') expect([name, rates.get(name)]).toEqual([name, 0]);
    }
    for (const [, runs] of COVERAGE_RATES) expect(runs <= RATE_RUNS).toBe(true);
  });

  test('require more of a larger campaign, and over half of the cells in CI', () => {
    const expected = (runs: number): number =>
      cells.filter(({ name }) => isExpected(name, runs)).length;
    expect(expected(0)).toBe(0);
    expect(expected(100)).toBeLessThan(expected(CI_RUNS));
    expect(expected(CI_RUNS)).toBeGreaterThan(cells.length / 2);
    expect(expected(1_000_000)).toBeGreaterThan(expected(CI_RUNS));
  });
});

describe('the gate', () => {
  let totals = new RunningTotals().totals();
  ciTest('passes for unmodified runs', () => {
    totals = run(chaos, RUNS);
    const gaps = findGaps(chaos, totals);
    expect([gaps.cells, gaps.contradicted]).toEqual([[], []]);
    expect(cells.filter(({ name }) => isExpected(name, RUNS)).length).toBeGreaterThan(30);
  });

  ciTest('passes for other cluster sizes', () => {
    for (const peers of [3, 7])
      expect(findGaps(chaos, run(chaos, Math.ceil(RUNS / 3), peers)).cells).toEqual([]);
  });

  const holes = [
    ['no snapshots', { snapshots: false }, /InstallSnapshot/],
    ['no crashes', { faults: ['pause', 'partition', 'jump-clock'], adversaries: false }, /crash/],
  ] as const;

  ciTest.each(holes)('detects a gap: %s', (_name, changes, missing) => {
    const holed: Scenario = {
      ...chaos,
      draw: (seed, peers) =>
        drawSwarm(seed, peers, { ...EVERYTHING, ...(changes as Partial<typeof EVERYTHING>) }),
    };
    const gaps = findGaps(holed, run(holed, 50));
    expect(gaps.cells.some((name) => missing.test(name))).toBe(true);
    expect(listGaps(gaps, 'chaos')).not.toEqual([]);
  });

  test('names exactly the expected cells that are missing', () => {
    const emptied: Totals = { ...totals, tally: { ...totals.tally, cells: {} } };
    const expected = cells.map(({ name }) => name).filter((name) => isExpected(name, totals.runs));
    expect(findGaps(chaos, emptied).cells).toEqual(expected);
    // Neither a peer with a planted bug nor a scenario with fewer faults has to reach them.
    expect(findGaps(scenarioNamed('canary')!, emptied).cells).toEqual([]);
    expect(findGaps(scenarioNamed('crashes')!, emptied).cells).toEqual([]);
  });

  test('does not require the built-in cells and coverage points of another Raft', () => {
    const theirs: Scenario = { ...chaos, peer: { ...chaos.peer, name: 'theirs' } };
    const emptied = { ...new RunningTotals().totals(), runs: CI_RUNS };
    const { cells: missing, situations, faults, invariants } = findGaps(theirs, emptied);
    expect([missing, situations]).toEqual([[], []]);
    // It may have no snapshots, but it has a log.
    expect(invariants).toContain('Log Matching');
    expect(invariants).not.toContain('Snapshot Truth');
    expect(findGaps(chaos, emptied).invariants).toContain('Snapshot Truth');
    expect(faults.length).toBeGreaterThan(10);
    expect(findGaps(chaos, emptied).situations.length).toBeGreaterThan(30);
  });

  test('requires no local invariant of a narrow scenario, and no crash of a peer that cannot restart', () => {
    const peer = { ...chaos.peer, adapterTraits: { restarts: false } };
    const gaps = findGaps({ ...chaos, thorough: false, peer }, new RunningTotals().totals());
    expect(gaps.invariants).toContain('Election Safety');
    expect(gaps.invariants).not.toContain('Vote Once');
    expect(gaps.faults).toContain('pause');
    expect(gaps.faults).not.toContain('crash');
  });

  test('names the inputs that a peer lacks, and only the first of many cells', () => {
    const none = {
      faults: [],
      situations: [],
      invariants: [],
      blindRegressions: [],
    };
    const many = [...'abcdefgh'];
    const gaps = listGaps(
      { ...none, features: ['read'], cells: many, contradicted: many },
      'reads',
    );
    expect(gaps.map(({ text }) => text.split(': ')[1])).toEqual([
      'the peer must have read in its inputs',
      'a, b, c, d, e and 3 more',
      'a, b, c, d, e and 3 more',
    ]);
  });

  test('fails if a cell is reached that is declared impossible', () => {
    const wrong = 'leader Heartbeat same equal';
    const counts = { ...totals.tally.cells, [wrong]: 1 };
    const gaps = findGaps(chaos, { ...totals, tally: { ...totals.tally, cells: counts } });
    expect(gaps.contradicted).toEqual([wrong]);
    expect(listGaps(gaps, 'chaos')).not.toEqual([]);
  });
});

describe('a journal', () => {
  let state: FuzzState;
  beforeAll(async () => {
    state = await halfWay();
  });

  ciTest('keeps the counts', () => {
    const path = cutOff(temporaryFolder(), state);
    expect(Object.keys(state.totals.tally.cells).length).toBeGreaterThan(50);
    expect(openJournal(path).state.totals).toEqual(state.totals);
  });

  test.each([
    ['of a version that had none', undefined],
    ['with a cell that there is not', [['leader Gossip same equal', 1]]],
    ['with a cell named for a prototype', [['__proto__', 1]]],
    [
      'with a cell twice',
      [
        ['leader crash', 1],
        ['leader crash', 2],
      ],
    ],
    ['with a count that is none', [['leader crash', -1]]],
  ])('%s is rejected', (_name, value) => {
    const path = cutOff(temporaryFolder(), state);
    edit(path, ['done', 'totals', 'tally', 'cells'], value);
    const error = errorOf(() => openJournal(path));
    expect([error.code, exitCodeFor(error)]).toEqual(['E_SCHEMA', 3]);
  });
});

test('a check that was asked for and cannot run is a gap', () => {
  const asking = withCheckChoice(chaos, { with: ['Backtracking'] });
  expect(findGaps(asking, new RunningTotals().totals()).invariants).toContain(
    'Backtracking (the peer must be the built-in Raft of scenario audit)',
  );
});
