import { describe, expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { decisionNode, type Decision } from '../../sim/schedule/decision.ts';
import { deliver, drawn, timeout } from '../../sim/scheduler/decisions/testing.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { crashBase } from './base.ts';
import { crashAt, describeCrashPoint, findCrashPoints, type CrashPoint } from './find.ts';
import { ciTest } from '../../test/tiered-test.ts';

const persist = (node: number): Decision => ({ do: 'persist', node });

function decided(decisions: readonly Decision[]): Schedule {
  const config = { ...CALM_CONFIG, peers: 3 };
  const empty = { scenario: 'calm', seed: { high: 0, low: 1 }, config, faults: [] };
  return withDecisions(empty, decisions, true);
}

/** n1 is elected by n2, and replicates its no-op there. */
const TINY: readonly Decision[] = [
  timeout(1),
  persist(1),
  deliver('RequestVote', 1, 2),
  persist(2),
  deliver('RequestVoteReply', 2, 1),
  persist(1),
  { do: 'propose', node: 1, command: 7 },
  timeout(1, 'flush'),
  deliver('AppendEntries', 1, 2),
  persist(2),
];

/** `5 n1 1/1 in-write` means: after decision 5, with one of one writes kept. */
function describePoints(schedule: Schedule): string[] {
  return findCrashPoints(raft, schedule).points.map(({ position, node, survival, kind }) => {
    return `${position} n${node} ${survival.writes} ${kind}`;
  });
}

describe('crash points', () => {
  test('of a tiny run match a worked example', () => {
    expect(describePoints(decided(TINY))).toEqual([
      // n1 votes for itself.
      '0 n1 0 before-write',
      '1 n1 0 in-write',
      '1 n1 1 before-send',
      '2 n1 0 after-write',
      // So does n2, which had been unchanged since the beginning.
      '2 n2 0 before-write',
      '3 n2 0 in-write',
      '3 n2 1 before-send',
      '4 n2 0 after-write',
      // n1 leads and writes its no-op. No message waits for that write, so its completion is not a separate point ...
      '5 n1 0 in-write',
      '5 n1 1 in-write',
      // ... nor is the moment before the proposal.
      '7 n1 0 in-write',
      '7 n1 1 in-write',
      // n2 appends the no-op; n3 has received nothing.
      '9 n2 0 in-write',
      '9 n2 1 before-send',
      '10 n2 0 after-write',
    ]);
  });

  test('are counted before deduplication', () => {
    // Nine decisions change a disk: one outcome before each and two after it, or the reverse.
    expect(findCrashPoints(raft, decided(TINY)).ways).toBe(27);
    expect(findCrashPoints(raft, decided([]))).toEqual({ points: [], ways: 0 });
  });

  test('restart with each start of a server', () => {
    const again: Decision[] = [
      { do: 'crash', node: 2, writes: 0, torn: null },
      { do: 'restart', node: 2 },
      timeout(2),
    ];
    expect(describePoints(decided([...TINY, ...again])).slice(15)).toEqual([
      '12 n2 0 before-write',
      '13 n2 0 in-write',
      '13 n2 1 before-send',
    ]);
  });

  test('have a description', () => {
    const survival = { writes: 1, torn: null };
    const point: CrashPoint = { position: 3, node: 2, survival, kind: 'before-send' };
    expect(describeCrashPoint(point)).toBe(
      'after decision 3, n2 crashes; 1 unfinished write reached the disk',
    );
    expect(describeCrashPoint({ ...point, position: 0 })).toMatch(/^before the first decision, n2/);
  });

  ciTest('a server has one crash position between two of its decisions, whatever others do', () => {
    const scenario = scenarioNamed('chaos')!;
    const base = crashBase(raft, drawn(scenario, 2, 3), 200).schedule;
    const decisions = base.decisions!;
    const { points } = findCrashPoints(raft, base);
    let later = 0;
    for (const point of points) {
      const { position, node } = point;
      const next = decisions.findIndex((each, i) => i >= position && decisionNode(each) === node);
      if (next <= position) continue;
      later++;
      expect(endOf(base, point, next)).toEqual(endOf(base, point, position));
    }
    expect(later).toBeGreaterThan(50);
  });
});

/** The state of all servers after the server has crashed at `place` and restarted, and the run has continued. */
function endOf(base: Schedule, point: CrashPoint, place: number): unknown {
  const decisions = base.decisions!.slice();
  decisions.splice(place, 0, crashAt(point), { do: 'restart', node: point.node });
  const simulation = simulate({ peer: raft, ...withDecisions(base, decisions, false) });
  simulation.run();
  const { nodes, ledger } = simulation;
  return [ledger.committedIndex, nodes.slice(1).map(({ view, disk }) => [view, disk.load()])];
}
