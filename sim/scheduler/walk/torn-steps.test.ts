import { expect, test } from '@jest/globals';
import { raft } from '../../../raft/index.ts';
import { traffic } from '../../../search/strategies/traffic.ts';
import { runSchedule } from '../../run.ts';
import { toDecisions } from '../../to-decisions.ts';
import { TornSteps } from './torn-steps.ts';

test('a kind of step is torn less often each time, and a single write never', () => {
  const rolls = [];
  const steps = new TornSteps({ below: (n) => (rolls.push(n), 1) });
  for (const kinds of ['ab', 'ab', 'a', 'ac', 'ab']) {
    const oldestWrites = kinds.split('').map((says) => ({ says }));
    expect(steps.next({ node: () => ({ disk: { oldestWrites } }) }, {})).toBeNull();
  }
  expect(rolls).toEqual([3, 6, 3, 9]);
});

test('only a walk that asks for it crashes amid writes that complete at once, and its decisions replay', () => {
  const torn = (tearsSteps) =>
    Array.from({ length: 10 }, (_, low) => {
      const seed = { high: 0, low };
      const drawn = traffic.draw(seed, 3);
      const walk = { ...drawn.walk, events: 300, writesAtOnce: true, tearsSteps };
      const schedule = { ...drawn, scenario: 'portfolio', seed, walk };
      const decided = toDecisions(raft, schedule).schedule;
      expect(runSchedule(raft, decided)).toMatchObject({ verdict: 'pass', inapplicable: [] });
      return decided.decisions.filter((each) => each.do === 'crash' && each.torn?.parts > 0);
    }).flat();
  expect(torn(false)).toEqual([]);
  expect(torn(true)).not.toEqual([]);
});
