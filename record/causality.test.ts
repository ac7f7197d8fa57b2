import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { scenarioNamed } from '../scenarios/index.ts';
import { runSchedule } from '../sim/run.ts';
import { withDecisions } from '../sim/to-decisions.ts';
import { clocksOf, type CausalStep } from './causality.ts';
import { recordSteps } from './counterexample/record.ts';
import { normalise } from './counterexample/settle.ts';
import { decided, deliver, drawn, timeout, TWO_VOTES } from './counterexample/testing.ts';
import { findWitnesses, pastOfViolation } from './counterexample/witnesses.ts';
import { leading } from '../test/tier.ts';

const SERVERS = 4;

/** Arbitrary histories: each step happens at a server and may have an earlier step as its cause. */
const histories = fc
  .array(fc.record({ node: fc.integer({ min: 1, max: SERVERS }), back: fc.nat(20) }), {
    maxLength: 40,
  })
  .map((steps) =>
    steps.map(({ node, back }, at): CausalStep => ({ node, cause: back === 0 ? -1 : at - back })),
  )
  .filter((steps) => steps.every(({ cause }) => cause >= -1));

/** The relation by definition: all steps reachable along edges. */
function reachable(steps: readonly CausalStep[], from: number): Set<number> {
  const seen = new Set<number>();
  const open = [from];
  for (let at = open.pop(); at !== undefined; at = open.pop()) {
    if (seen.has(at)) continue;
    seen.add(at);
    const { node, cause } = steps[at]!;
    if (cause >= 0) open.push(cause);
    const before = steps.slice(0, at).findLastIndex((each) => each.node === node);
    if (before >= 0) open.push(before);
  }
  return seen;
}

describe('the causal past', () => {
  test('is the transitive closure of message delivery and per-server order', async () => {
    await fc.assert(
      fc.property(histories, (steps) => {
        const clocks = clocksOf(steps, SERVERS);
        steps.forEach((_, late) => {
          const past = reachable(steps, late);
          const inside = clocks.coneOf([late]);
          steps.forEach((_step, early) => {
            expect(clocks.isBefore(early, late)).toBe(past.has(early));
            expect(inside[early]).toBe(past.has(early));
          });
        });
      }),
      { numRuns: 200 },
    );
  });

  test('of several steps is the union of their pasts, and of no steps is empty', () => {
    const steps = [1, 2, 1, 3].map((node) => ({ node, cause: -1 }));
    const clocks = clocksOf(steps, SERVERS);
    expect(clocks.coneOf([1, 2])).toEqual([true, true, true, false]);
    expect(clocks.coneOf([])).toEqual([false, false, false, false]);
  });

  test('of a run follows its messages', () => {
    const { peer } = scenarioNamed('canary')!;
    const stray = [timeout(3), ...TWO_VOTES];
    const record = recordSteps(peer, normalise(peer, decided(stray)));
    expect(record.steps.map(({ cause }) => cause)).toEqual([-1, -1, -1, 2]);
    expect(pastOfViolation(record, findWitnesses(record))!.inside).toEqual([
      false,
      true,
      true,
      true,
    ]);
  });

  test('a message that arrives twice has the same cause both times', () => {
    const { peer } = scenarioNamed('calm')!;
    const vote = deliver('RequestVote', 1, 2);
    const decisions = [timeout(1), timeout(3), vote, { ...vote, again: true as const }];
    const { steps, messages } = recordSteps(peer, normalise(peer, decided(decisions)));
    expect(steps.map(({ cause }) => cause)).toEqual([-1, -1, 0, 0]);
    expect(messages.find(({ to, from }) => from === 1 && to === 2)!.arrivedIn).toEqual([2, 3]);
  });

  test.each(
    leading(
      [
        ['canary', [2]],
        ['bug-forgotten-vote', [1, 3]],
        ['bug-early-ack', [2, 3, 4]],
        ['bug-commit-by-counting', [22]],
      ],
      1,
    ),
  )('%s: events outside the causal past of a violation can be removed', (name, seeds) => {
    const scenario = scenarioNamed(name)!;
    let left = 0;
    for (const seed of seeds) {
      const settled = normalise(scenario.peer, drawn(scenario, seed));
      const { violation, schedule, decisions } = settled;
      expect(violation).not.toBeNull();
      const record = recordSteps(scenario.peer, settled);
      const witnesses = findWitnesses(record);
      const past = pastOfViolation(record, witnesses);
      if (past === null || witnesses.roots === null) continue;
      const cut = withDecisions(
        schedule,
        decisions.filter((_, at) => past.inside[at]),
        settled.heals,
      );
      left += decisions.length - cut.decisions!.length;
      const result = runSchedule(scenario.peer, cut);
      expect([seed, result.violation]).toEqual([seed, violation]);
      expect(result.inapplicable).toEqual([]);
    }
    expect(left).toBeGreaterThan(0);
  });
});
