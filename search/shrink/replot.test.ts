import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { guardedRaft, modernRaft, raft } from '../../raft/index.ts';
import { decided } from '../../record/counterexample/testing.ts';
import { Recording } from '../../record/recording.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { parseSeed } from '../../sim/random/choose.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { enact } from './enactment.ts';
import { outlineOf, type Goal } from './outline.ts';
import { Punctuality } from './punctuality.ts';
import { shrink } from './shrink.ts';

function drawn(scenario: string, digits: string): Schedule {
  const seed = parseSeed(digits)!;
  return { scenario, seed, ...scenarioNamed(scenario)!.draw(seed, 5) };
}

const GOALS: readonly Goal[] = [
  { do: 'elect', node: 1, asLeader: false, afterUs: 0 },
  { do: 'commit', node: 1, other: 2, asLeader: true, afterUs: 0 },
  { do: 'elect', node: 2, asLeader: false, afterUs: 0 },
  { do: 'replicate', node: 2, other: 3, asLeader: true, afterUs: 0 },
];

describe('an enactment', () => {
  test.each([
    ['the basic Raft', raft as Peer, {}],
    ['PreVote', modernRaft as Peer, { preVote: true, checkQuorum: false }],
    ['leases', modernRaft as Peer, { preVote: true, checkQuorum: false, leaseReads: true }],
    ['a clock', guardedRaft as Peer, { preVote: false, checkQuorum: false }],
  ])('reaches its goals with %s', (_name, peer, options) => {
    const empty = decided([]);
    const schedule = { ...empty, config: { ...empty.config, options } };
    const { decisions, violation } = enact(peer, schedule, GOALS);
    const recording = new Recording(peer, { ...schedule, decisions });
    const [n1, n2, n3] = [1, 2, 3].map((id) => recording.viewAt(id, recording.length)!);
    expect([violation, recording.result.inapplicable]).toEqual([null, []]);
    expect([n1!.commitIndex, n2!.role, n3!.log.lastTerm]).toEqual([1, 'leader', n2!.term]);
  });

  test('completes writes as it needs them, and leaves the last one pending', () => {
    const schedule = decided([], 1);
    const recording = new Recording(raft, {
      ...schedule,
      decisions: enact(raft, schedule, GOALS).decisions,
    });
    const { view, disk } = recording.worldAt(recording.length).nodes[3]!;
    expect([view.log.lastIndex, disk.log.lastIndex]).toEqual([2, 0]);
  });

  test('has the outline that it enacts', () => {
    const schedule = decided(enact(raft, decided([]), GOALS).decisions);
    expect(
      outlineOf(new Recording(raft, schedule)).map((goal) => `${goal.do} ${goal.node}`),
    ).toEqual(['elect 1', 'replicate 1', 'commit 1', 'elect 2', 'replicate 2']);
  });
});

describe('a peer that reads a clock', () => {
  test.each([
    [1_000, true],
    [300_000, false],
  ])('may not have its election timer fire after %i us: %s', (atUs, isBroken) => {
    const decisions: Decision[] = [{ do: 'timeout', node: 1, timer: 'election', atUs }];
    const schedule = decided(decisions);
    const observer = new Punctuality(guardedRaft, schedule.config);
    simulate({ peer: guardedRaft, ...schedule, observer }).run();
    expect(observer.isBroken).toBe(isBroken);
  });

  ciTest('is shrunk to a run with times that the correct peer passes', () => {
    const name = 'bug-commit-during-old-lease';
    const { best } = shrink(scenarioNamed(name)!.peer, drawn(name, '6'), 150)!;
    expect(best.decisions.length).toBeLessThanOrEqual(20);
    expect(best.decisions.every(({ atUs }) => atUs !== undefined)).toBe(true);
    expect(runSchedule(scenarioNamed(name)!.peer, best.schedule).violation?.property).toBe(
      'Fresh Reads',
    );
    expect(runSchedule(guardedRaft, best.schedule).violation).toBeNull();
  });
});

ciTest(
  'a failure that needs a membership change and several leaders loses its spare servers',
  () => {
    const name = 'bug-configuration-not-reverted';
    const { peer } = scenarioNamed(name)!;
    const failing = Array.from({ length: 50 }, (_, i) => drawn(name, String(i + 1))).find(
      (schedule) => runSchedule(peer, schedule).violation?.property === 'Configuration Truth',
    )!;
    const { best } = shrink(peer, failing, 400)!;
    expect(best.decisions.length).toBeLessThanOrEqual(30);
  },
);
