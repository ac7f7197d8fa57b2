import { describe, expect, test } from '@jest/globals';
import { stepEvents } from '../record/counterexample/settle.ts';
import { Recording } from '../record/recording.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import { toDecisions } from '../sim/to-decisions.ts';
import { shrink } from '../search/shrink/shrink.ts';
import { counterexampleLines } from './counterexample.ts';
import { recordScenario } from './testing.ts';

describe('decisions as events', () => {
  test('each decision of a timed run has its event', () => {
    const recording = recordScenario('canary', 2);
    const { events, decisions } = recording;
    const found = stepEvents(recording);
    expect(found).toHaveLength(decisions.length);
    decisions.forEach((decision, i) => {
      if (decision.do !== 'deliver') return;
      const { from, to, kind, nth } = decision;
      expect(events[found[i]].arrived).toMatchObject({ from, to, kind, nth });
    });
  });

  test('a run that replays the decisions of another maps them to its own events', () => {
    const drawn = recordScenario('canary', 2);
    const { schedule } = toDecisions(drawn.peer, drawn.schedule);
    const decided = new Recording(drawn.peer, schedule);
    const found = stepEvents(decided);
    found.forEach((event, i) => {
      const decision = schedule.decisions![i]!;
      const node = decision.do === 'deliver' ? decision.to : decision.node;
      expect(decided.events[event]!.node).toBe(node);
    });
  });
});

describe('the counterexample of a run', () => {
  const peer = scenarioNamed('canary')!.peer;

  test('is empty without a violation', () => {
    expect(counterexampleLines(recordScenario('calm', 1, { maxEvents: 200 }))).toEqual([]);
  });

  test('lists the steps of a short run', () => {
    const { best } = shrink(peer, recordScenario('canary', 2).schedule, 300)!;
    const recording = new Recording(peer, best.schedule);
    const story = counterexampleLines(recording);
    const steps = story.filter(({ step }) => step !== '');
    expect(steps).toHaveLength(best.decisions.length);
    for (const { event, node } of steps) expect(recording.events[event]!.node).toBe(node);
    // References between steps use event numbers, and lead to deliveries.
    const text = story.map((line) => line.text).join('\n');
    const arrivals = [...text.matchAll(/\(->#(\d+)\)/g)].map(([, event]) => Number(event));
    expect(arrivals.length).toBeGreaterThan(0);
    for (const event of arrivals) expect(recording.events[event]!.name).toBe('deliver');
    expect(text).not.toMatch(/\(->\d|\(\d+->|step N/);
  });

  test('is omitted for a run that is too long to read', () => {
    expect(counterexampleLines(recordScenario('canary', 3))).toEqual([]);
  });
});
