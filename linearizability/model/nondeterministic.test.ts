import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { sized } from '../../test/tier.ts';
import { allowedAnswers } from '../allowed.ts';
import { check } from '../check.ts';
import { drawLanes } from '../lanes.ts';
import { smallest } from '../smallest.ts';
import { nondeterministic } from './nondeterministic.ts';
import type { Model, Operation } from './operation.ts';
import { register } from './register.ts';

type Call = Operation<number, number>;
const READ = 2;

/** A model of three states with a random table. Input 1 needs a late answer in the higher states. */
const models = fc
  .array(fc.shuffledSubarray([0, 1, 2]), { minLength: 18, maxLength: 18 })
  .map((table) =>
    nondeterministic<number, number, number>({
      name: 'table',
      initial: 0,
      changes: (input) => input !== READ,
      nextStates(state, input, output, { answeredMs }) {
        if (input === 1 && answeredMs < 4 * state) return [];
        const outputs = output === undefined ? [0, 1] : [output];
        const states = outputs.flatMap((each) => table[6 * state + 2 * input + each]!);
        return input === READ ? states.filter((each) => each === state) : states;
      },
    }),
  );

const histories = fc
  .array(fc.tuple(fc.nat(2), fc.constantFrom(0, 1, 0, 1, undefined), fc.nat(3)), {
    minLength: 2,
    maxLength: 7,
  })
  .map((calls) =>
    calls.map(([input, output, length], began): Call => {
      const ended = output === undefined ? Infinity : began + length + (began + 1) / 10;
      return {
        process: `c${began}`,
        input,
        output,
        began,
        ended,
        times: { calledMs: began, answeredMs: ended },
      };
    }),
  );

function bruteForce(model: Model, state: unknown, left: readonly Operation[]): boolean {
  if (left.every(({ output }) => output === undefined)) return true;
  return left.some((next, at) => {
    if (left.some(({ ended }) => ended < next.began)) return false;
    const states = model.nextStates!(state, next.input, next.output, {
      calledMs: next.began,
      answeredMs: next.ended,
    });
    return states.some((each) => bruteForce(model, each, left.toSpliced(at, 1)));
  });
}

test('the search and the shrinker agree with a brute-force search', async () => {
  const verdicts = new Set<string>();
  const property = fc.property(models, histories, (model, history) => {
    const result = check(model, history);
    verdicts.add(result.verdict);
    if (result.verdict !== 'not-linearizable') return bruteForce(model, 0, history);
    return !bruteForce(model, 0, history) && !bruteForce(model, 0, smallest(model, result.part));
  });
  await fc.assert(property, {
    seed: 1,
    numRuns: sized(500, 10_000),
  });
  expect([...verdicts].toSorted()).toEqual(['linearizable', 'not-linearizable']);
});

function operation(input: unknown, output: unknown, began: number, ended: number): Operation {
  return { process: 'c1', input, output, began, ended };
}

test.each([
  ['returns no list', { nextStates: () => true as never }],
  ['changes the state in a read', { nextStates: () => [1], changes: () => false }],
])('a model that %s is rejected', (_, members) => {
  const model = nondeterministic<number, unknown, unknown>({ name: 'bad', initial: 0, ...members });
  expect(() => check(model, [operation('get', 1, 0, 1)])).toThrow(
    expect.objectContaining({ code: 'E_USAGE' }),
  );
});

test('the allowed answers are those that some order explains', () => {
  const write = (value: number, began: number, ended: number): Operation =>
    operation({ f: 'write', value }, null, began, ended);
  const read = operation({ f: 'read' }, 1, 4, 7);
  const history = [write(1, 0, 1), write(2, 2, 3), read, write(3, 5, 6)];
  expect(allowedAnswers(register, history, read)).toEqual({
    allowed: [2, 3],
    isComplete: true,
    rejectedIn: [],
  });
});

test('a list that omits some allowed answers is not called complete', () => {
  const writes = [1, 2, 3, 4, 5, 6, 7].map((value) =>
    operation({ f: 'write', value }, null, value, 10 + value),
  );
  const read = operation({ f: 'read' }, 0, 20, 21);
  const { allowed, isComplete } = allowedAnswers(register, [...writes, read], read);
  expect(allowed).toHaveLength(6);
  expect(isComplete).toBe(false);
});

const plain: Model = { name: 'plain', initial: 0, apply: () => [0, 0] };

test('attempts that share a name and overlap are drawn in lanes of their own', () => {
  const lanes = drawLanes(plain, [operation('a', undefined, 0, Infinity), operation('b', 1, 1, 2)]);
  expect(lanes).toEqual([
    expect.stringContaining('"a" -> unknown'),
    expect.stringContaining('"b" -> 1'),
  ]);
});

test('a diagram that is too wide has each whole label beside its bar', () => {
  expect(
    drawLanes(plain, [operation('long '.repeat(8), 1, 0, 1), operation('b', 2, 2, 3)], 44),
  ).toEqual([
    'client c1  |-|     "long long long long long long long long " -> 1',
    'client c1     |-|  "b" -> 2',
  ]);
});

test('numbers replace bars that would leave no room for the labels', () => {
  const sequence = Array.from({ length: 30 }, (_, at) => operation('a', at, 10 * at, 10 * at + 5));
  const lines = drawLanes(plain, [...sequence, operation('b', undefined, 292, Infinity)], 76);
  expect([lines[0], ...lines.slice(-2)]).toEqual([
    'client c1  from 1 to 2    "a" -> 0',
    'client c1  from 59 to 61  "a" -> 29',
    'client c1  from 60 on     "b" -> unknown',
  ]);
});
