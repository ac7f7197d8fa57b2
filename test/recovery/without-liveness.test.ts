/** The recovery of a run in which Liveness After Heal is disabled. */
import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { raft } from '../../raft/index.ts';
import { runSchedule } from '../../sim/run.ts';
import {
  idleSnapshots,
  noReads,
  noStepBack,
  slowTimers,
} from '../compatibility/stored/d3c11a21/projects/liveness/peers.ts';
import { replaySaved } from '../peers/saved.ts';

const without = ['Liveness After Heal'];

test.each([
  ['the probe', noStepBack, 'not-applied'],
  ['the idle stage', idleSnapshots, 'behind-while-idle'],
  ['a request', noReads, 'not-read'],
])('%s does not wait for the horizon', (stage, peer, code) => {
  const name = `stall of ${stage}`;
  const checked = replaySaved(peer, name);
  const unchecked = replaySaved(peer, name, { without });
  expect([checked.violation?.code, unchecked.verdict]).toEqual([code, 'pass']);
  expect(unchecked.simulatedUs).toBeLessThan(checked.simulatedUs / 3);
});

test('a peer with slow timers still gets time to elect a leader', () => {
  expect(replaySaved(slowTimers, 'slow timers', { without }).recovery).toBe('recovered');
});

test('an unanswered proposal still violates Effect Consistency', () => {
  const silent = {
    ...raft,
    step(config, before, input) {
      const { state, effects } = raft.step(config, before, input);
      return { state, effects: effects.filter(({ type }) => type !== 'proposalAccepted') };
    },
  };
  const { schedule } = run(silent, { seed: 'calm:1', servers: 3, without });
  const config = { ...schedule.config, extras: ['all-answers'] };
  expect(runSchedule(silent, { ...schedule, config }).violation).toMatchObject({
    property: 'Effect Consistency',
    code: 'left-unanswered',
  });
});
