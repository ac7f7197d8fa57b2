import { expect, test } from '@jest/globals';
import { scenarioNamed } from '../../scenarios/index.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { buildCounterexample } from './counterexample.ts';
import { printCounterexample } from './print.ts';
import { crash, decided, restart, timeout, TWO_VOTES } from './testing.ts';

const { peer } = scenarioNamed('bug-double-vote')!;

function print(decisions: readonly Decision[], maxSteps?: number): string[] {
  return printCounterexample(buildCounterexample(peer, decided(decisions)), undefined, 200, {
    maxSteps,
  });
}

const stepsIn = (lines: readonly string[]): number[] =>
  lines.flatMap((line) => /^ +#(\d+) +~? *n\d /.exec(line)?.slice(1).map(Number) ?? []);

test('a long counterexample keeps its diagnosis and the steps that it names', () => {
  const [first, ...rest] = TWO_VOTES;
  const noise = Array.from({ length: 30 }, () => timeout(3));
  const decisions = [...noise, first!, ...noise, ...rest];
  const [whole, short] = [print(decisions), print(decisions, 12)];
  const head = whole.findIndex((line) => line.startsWith('63 steps'));
  expect(short.slice(0, head)).toEqual(whole.slice(0, head));
  expect(short.slice(0, head).join('\n')).toContain('Cause      #124: n1 voted for n2');
  expect(stepsIn(whole)).toHaveLength(63);
  expect(stepsIn(short)).toEqual([0, 2, 4, 58, 60, 112, 114, 116, 118, 120, 122, 124]);
  expect(short.filter((line) => line.startsWith(' ...'))).toEqual([
    " ... #6 to #56 are omitted; 'step' and 'explore' show them",
    " ... #62 to #110 are omitted; 'step' and 'explore' show them",
  ]);
});

test('steps that repeat are folded', () => {
  const restarts = Array.from({ length: 10 }, () => [crash(3), restart(3)]).flat();
  const lines = print([...restarts, ...TWO_VOTES], 40);
  expect(stepsIn(lines)).toEqual([0, 1, 20, 22, 24]);
  expect(lines).toContain(' ... #2 to #19 repeat #0 to #1 9 times');
});
