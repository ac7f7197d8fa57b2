import { expect, test } from '@jest/globals';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { withRules } from '../../sim/schedule/config.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import { drawn } from '../../sim/scheduler/decisions/testing.ts';
import { simulate } from '../../sim/simulate.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import { crashBase } from './base.ts';
import { findCrashPoints, sampleEvenly } from './find.ts';
import { CrashTrials } from './trials.ts';

const { peer: earlyAck } = scenarioNamed('bug-early-ack');

/** The same peer, which also gets `sendFailed` and by default ignores it. */
function notified(peer, onFailure = (state) => ({ state, effects: [] })) {
  const step = (context, state, input) =>
    input.type === 'sendFailed' ? onFailure(state) : peer.step(context, state, input);
  return { ...peer, inputs: ['sendFailed'], step };
}

function search(peer, seed, rules, limit = Infinity) {
  const world = drawn(scenarioNamed('connections'), seed, 3);
  const { schedule } = crashBase(peer, { ...world, config: withRules(world.config, rules) }, 80);
  const { points } = findCrashPoints(peer, schedule);
  const trials = new CrashTrials(peer, schedule);
  const outcomes = sampleEvenly(points, limit).map((point) => trials.try(point));
  const findings = outcomes
    .flatMap((outcome) => outcome.findings)
    .map((each) => [each.point, each.continuation, each.violation.property, each.schedule]);
  return { schedule, points, runs: outcomes.map(({ runs }) => runs), findings };
}

test('inputs that a peer ignores change neither its crash points nor what they find', () => {
  const expected = search(earlyAck, 2, { checks: 'end-to-end' });
  expect(expected.findings).toHaveLength(16);
  expect(search(notified(earlyAck), 2, { checks: 'end-to-end' })).toEqual(expected);
});

test('they add no heal phase to a finding that has none', () => {
  const peer = createRaftPeer({ mayVoteFor: () => true });
  const expected = search(peer, 1, {}, 5);
  expect(expected.findings).not.toEqual([]);
  expect(search(notified(peer), 1, {}, 5)).toEqual(expected);
});

test('a base ends before a decision whose inputs cause a violation', () => {
  const peer = notified(raft, () => {
    throw new Error('broken');
  });
  const { schedule, violation } = crashBase(peer, drawn(scenarioNamed('connections'), 2, 3), 80);
  expect(violation.message).toContain('broken');
  const { decisions } = schedule;
  expect(runSchedule(peer, withDecisions(schedule, decisions, false)).violation).toBeNull();
});

test('a server that writes because another has broken its connection can crash in that write', () => {
  const peer = notified({ ...raft, storage: 'log' }, (state) => {
    const token = state.lastToken + 1;
    const effects = [{ type: 'saveBlob', token, key: 'failures', data: token }];
    return { state: { ...state, lastToken: token }, effects };
  });
  const { schedule, points } = search(peer, 4, {}, 0);
  expect(schedule.decisions[8]).toEqual({ do: 'restart', node: 1 });
  expect(points).toContainEqual(expect.objectContaining({ position: 9, node: 2 }));
});

test('all decisions of a base are applicable', () => {
  const peer = { ...raft, design: ['blocking-writes'] };
  const { schedule } = crashBase(peer, drawn(scenarioNamed('connections'), 2, 3), 250);
  const replay = simulate({ peer, ...schedule });
  replay.run();
  expect(decisionsOf(replay).inapplicable).toEqual([]);
});
