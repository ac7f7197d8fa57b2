import { expect, test } from '@jest/globals';
import { allowedAnswers } from './allowed.ts';
import { nondeterministic } from './model/nondeterministic.ts';

/** The operations follow each other, and the last has the wrong answer. One without an answer never ends. */
function allowedAfter(model, ...calls) {
  const history = calls.map(([input, output], at) => ({
    process: `c${at}`,
    input,
    output,
    began: 2 * at,
    ended: output === undefined ? Infinity : 2 * at + 1,
  }));
  return allowedAnswers(model, history, history.at(-1));
}

const counter = { name: 'counter', initial: 0, apply: (sum, added) => [sum + added, sum + added] };

test('an operation without an answer may have happened, unless a later answer decides that', () => {
  expect(new Set(allowedAfter(counter, [1, 1], [2], [0, 9]).allowed)).toEqual(new Set([1, 3]));
  expect(allowedAfter(counter, [1], [2], [4], [0, 7], [0, 9])).toEqual({
    allowed: [7],
    isComplete: true,
    rejectedIn: [],
  });
});

/** A roll gives one of five states. A question must be answered with the state, or with whether it is positive. */
const die = nondeterministic({
  name: 'die',
  initial: 0,
  nextStates(state, input, output) {
    if (input === 'roll') return [1, 2, 3, 4, 5];
    return output === undefined || output === (input === 'rolled?' ? state > 0 : state)
      ? [state]
      : [];
  },
});
const ROLL = ['roll', null];

test('a model that cannot compute answers has three of the states that reject one', () => {
  expect(allowedAfter(die, ROLL, ['get', 9])).toEqual({
    allowed: [],
    isComplete: false,
    rejectedIn: [1, 2, 3],
  });
});

test.each([
  ['the other boolean', die, [ROLL, ['rolled?', false]], [true]],
  [
    'earlier answers to the same question',
    die,
    [['get', 0], ROLL, ['peek', 4], ROLL, ['get', 2], ROLL, ['get'], ['get', 9]],
    [2],
  ],
  [
    'its examples',
    { ...die, exampleAnswers: (state) => [state, -1] },
    [ROLL, ['peek', 4], ['get', 9]],
    [4],
  ],
])('such a model is asked about %s', (_, model, calls, allowed) => {
  expect(allowedAfter(model, ...calls)).toMatchObject({ allowed, isComplete: false });
});
