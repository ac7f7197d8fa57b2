import { describe, expect, test } from '@jest/globals';
import { RaftSimError } from '../../../lib/errors.ts';
import type { Progress } from '../../engine/kind.ts';
import { backwards } from '../../engine/testing.ts';
import type { Workers } from '../../engine/workers.ts';
import { runTrials, type TrialsOutcome } from './definition.ts';
import type { TrialId, TrialRequest, Trial } from './trial.ts';
import { summariseTrials } from './summary.ts';

const CAP = 1_000;

const request: TrialRequest = {
  bugs: ['double-vote', 'votes-counted-not-collected', 'vote-of-any-term'],
  strategies: ['slow', 'uniform'],
  oracles: ['all', 'end-to-end'],
  repeat: 4,
  cap: CAP,
  peersMin: 3,
  peersMax: 5,
  series: 1,
};

/** The result of a trial that needs this many events. */
function huntOf(id: TrialId, events: number, property = 'Vote Once'): Trial {
  const caught = { seed: 1n, peers: 3, property, kind: 'local', position: 1 };
  const found = events <= CAP;
  return {
    ...id,
    caught: found ? caught : null,
    events: Math.min(events, CAP),
    runs: 2,
    limited: 0,
    seconds: 0.5,
  };
}

/** Finishes the newest pending trial first. */
function workersFor(events: (id: TrialId) => number): Workers<TrialId, Trial> {
  return backwards((id) => huntOf(id, events(id)));
}

interface Host {
  readonly interrupt?: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
}

function hunts(events: (id: TrialId) => number, jobs = 1, host: Host = {}): Promise<TrialsOutcome> {
  const { interrupt = new AbortController().signal, onProgress = (): void => undefined } = host;
  return runTrials(request, jobs, { nowMs: () => 0, interrupt, onProgress }, workersFor(events));
}

/**
 * 100, 200, ... events by repetition; half as many with uniform. End-to-end invariants never find
 * one of the bugs.
 */
function eventsOf({ bug, strategy, oracles, repetition }: TrialId): number {
  if (bug === 'vote-of-any-term' && oracles === 'end-to-end') return Infinity;
  if (bug === 'double-vote' && strategy === 'slow' && repetition > 0) return CAP + 1;
  return 100 * (repetition + 1) * (strategy === 'slow' ? 2 : 1);
}

describe('trials', () => {
  test('give the same result with any number of workers, in whatever order they answer', async () => {
    const outcomes = await Promise.all([1, 2, 7].map((jobs) => hunts(eventsOf, jobs)));
    expect(outcomes[0]!.trials).toHaveLength(48);
    expect(outcomes[0]!.isComplete).toBe(true);
    expect(outcomes[1]).toEqual(outcomes[0]);
    expect(outcomes[2]).toEqual(outcomes[0]);
  });

  test('stop when interrupted, with gapless partial results', async () => {
    const controller = new AbortController();
    const all = await hunts(eventsOf);
    const some = await hunts(eventsOf, 2, {
      interrupt: controller.signal,
      onProgress: (progress) => {
        if (progress.done === 10) controller.abort();
      },
    });
    expect(some.isComplete).toBe(false);
    expect(some.trials.length).toBeGreaterThanOrEqual(10);
    expect(some.trials.length).toBeLessThan(16);
    expect(some.trials).toEqual(all.trials.slice(0, some.trials.length));
    // Trials take turns: no bug or strategy is more than one repetition ahead.
    const [table] = summariseTrials(request, some.trials);
    const counts = table!.bugs.flatMap(({ cells }) => cells.map((cell) => cell?.hunts ?? 0));
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
  });

  test('stop where a worker fails, keeping earlier results', async () => {
    const error = new RaftSimError('E_WORKER_LIMIT', { source: 'x', found: 'y', expected: 'z' });
    const outcome = await hunts((id) => {
      if (id.repetition === 1) throw error;
      return eventsOf(id);
    }, 3);
    expect(outcome.error).toBe(error);
    expect(outcome.trials).toHaveLength(12);
    expect(outcome.isComplete).toBe(false);
  });

  test('report progress', async () => {
    const seen: Progress[] = [];
    const { trials: done } = await hunts(eventsOf, 2, { onProgress: (each) => seen.push(each) });
    expect(seen).toHaveLength(48);
    expect(seen.at(-1)).toEqual({
      done: 48,
      simulatedUs: 0,
      faultsApplied: 0,
      found: done.filter(({ caught }) => caught !== null).length,
      events: done.reduce((sum, { events }) => sum + events, 0),
    });
  });
});

describe('the summary', () => {
  test('matches a worked example for each bug and strategy', async () => {
    const [all, endToEnd] = summariseTrials(request, (await hunts(eventsOf)).trials);
    const [slow, uniform] = all!.bugs[0]!.cells;
    // Found once, with 200 events; abandoned three times.
    expect(slow).toMatchObject({ hunts: 4, found: 1, medianEvents: null, restrictedMean: 800 });
    expect(slow!.comparison).toMatchObject({ ratio: 800 / 250 });
    // Of the 16 pairs, 200 is below two and equal to one.
    expect(slow!.comparison!.fewerEvents).toBe(2.5 / 16);
    expect(uniform).toMatchObject({
      found: 4,
      medianEvents: 200,
      restrictedMean: 250,
      runs: 2,
      seconds: 0.5,
      properties: { 'Vote Once': 4 },
      comparison: null,
    });
    expect(all!.bugs.map(({ isHeldOut }) => isHeldOut)).toEqual([false, false, true]);
    expect(all!.neverFound).toEqual([]);
    expect(endToEnd!.neverFound).toEqual(['vote-of-any-term']);
  });

  test('of a strategy counts a bug that neither finds with ratio 1', async () => {
    const [all, endToEnd] = summariseTrials(request, (await hunts(eventsOf)).trials);
    const [slow, uniform] = endToEnd!.strategies;
    // The ratios are 800/250, 500/250 and 1000/1000.
    expect(slow!.ratio!.mean).toBeCloseTo(Math.cbrt(3.2 * 2 * 1), 12);
    expect(slow!.ratio!.bugs).toBe(3);
    expect(slow!.ratioTuning!.mean).toBeCloseTo(Math.sqrt(3.2 * 2), 12);
    expect(slow!.ratioHeldOut!.mean).toBe(1);
    expect(slow!.ratio!.interval.low).toBeGreaterThanOrEqual(1 - 1e-12);
    expect(slow!.ratio!.interval.high).toBeLessThanOrEqual(3.2 + 1e-12);
    expect(slow).toMatchObject({ hunts: 12, found: 5, bugsFound: 2, runs: 24, seconds: 6 });
    expect(slow!.geometricMean).toBeCloseTo(Math.cbrt(800 * 500 * 1_000), 6);
    expect(uniform).toMatchObject({ found: 8, ratio: null, events: 6_000 });
    expect(all!.bestPerBug).toBeCloseTo(250, 9);
  });

  test('reports better or worse only if the difference is significant', async () => {
    const many = { ...request, oracles: ['all'] as const, repeat: 10 };
    const measured = async (factor: (bug: string) => number): Promise<Trial[]> => {
      const workers = workersFor(({ bug, strategy, repetition }) =>
        Math.round((strategy === 'slow' ? factor(bug) : 1) * (10 + repetition)),
      );
      const interrupt = new AbortController().signal;
      const host = { nowMs: () => 0, interrupt, onProgress: (): void => undefined };
      return [...(await runTrials(many, 1, host, workers)).trials];
    };
    const factors: Readonly<Record<string, number>> = { 'double-vote': 3, 'vote-of-any-term': 0.1 };
    const [table] = summariseTrials(many, await measured((bug) => factors[bug] ?? 1));
    expect(table!.strategies[0]!.worse).toEqual(['double-vote']);
    expect(table!.strategies[0]!.better).toEqual(['vote-of-any-term']);
    // Two of 184,756 arrangements, times three bugs, and times two for the second.
    const { comparison } = table!.bugs[0]!.cells[0]!;
    expect(comparison!.p).toBeCloseTo(2 / 184_756, 12);
    expect(comparison!.pCorrected).toBeCloseTo(6 / 184_756, 12);
  });

  test('is empty without trials, and has no comparison without uniform', async () => {
    const [empty] = summariseTrials(request, []);
    expect(empty).toMatchObject({ bestPerBug: null, neverFound: [] });
    expect(empty!.strategies[0]).toMatchObject({ hunts: 0, geometricMean: null, ratio: null });
    expect(empty!.bugs[0]!.cells).toEqual([null, null]);
    const alone = { ...request, strategies: ['slow'] };
    const { trials: done } = await hunts(eventsOf);
    const own = done.filter(({ strategy }) => strategy === 'slow');
    expect(summariseTrials(alone, own)[0]!.strategies[0]!.ratio).toBeNull();
  });
});
