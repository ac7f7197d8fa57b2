import { expect, test } from '@jest/globals';
import { withMembers } from '../../lib/with-members.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { raft } from '../../raft/index.ts';
import { decidedRun } from './decided-run.ts';
import { recordRun } from './recorded-run.ts';

test('the conversion of a stall runs to the horizon only once', () => {
  let steps = 0;
  const peer = withMembers(raft, {
    step(config, state, input) {
      steps++;
      return input.type === 'message' ? { state, effects: [] } : raft.step(config, state, input);
    },
  });
  const [scenario, seed] = ['adaptive-5', seedOf(4)];
  const walk = { scenario, seed, ...scenarioNamed(scenario)!.draw(seed, 3) };
  const recorded = recordRun(peer, walk);
  const stepsPerRun = steps;
  const decided = decidedRun(peer, walk, recorded);
  expect(decided.recorded.result.violation).toMatchObject({ kind: 'liveness' });
  expect(steps - stepsPerRun).toBeLessThan(2 * stepsPerRun);
  expect(decided.schedule).toEqual(toDecisions(peer, walk).schedule);
});
