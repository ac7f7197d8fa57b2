import { expect, test } from '@jest/globals';
import { showIndented } from '../../record/shown/values.ts';
import { resolveReferences } from './fields.ts';
import { StateTexts } from './state-texts.ts';

test('a long list is stored once, and reads as if it were printed in its place', () => {
  const log = Array.from({ length: 100 }, (_, term) => ({ term, command: 'x' }));
  const name = 'a name that is too long for one line';
  const states = [1, 2, 3].map((term) => ({ term, name, disk: { name, log } }));
  const texts = new StateTexts();
  const numbers = states.map((state) => texts.numberOf(state, 20_000));
  let stored;
  texts.pack({ texts: (list) => (stored = list) });
  const textOf = (number) => stored[number - 1];
  expect(stored.map((text) => text.length > 1_000)).toEqual([true, false, false, false]);
  expect(numbers.map((number) => resolveReferences(textOf(number), textOf))).toEqual(
    states.map((state) => showIndented(state, 20_000)),
  );
});

function revoked() {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
}

function owner() {
  const server = { other: Array.from({ length: 60 }, (_, term) => ({ term })) };
  return Object.assign(server, { log: Array.from({ length: 70 }, (_, at) => ({ at, server })) });
}

function nested() {
  const list = Array.from({ length: 70 }, (_, at) => at);
  let history = { list };
  for (let depth = 0; depth < 49; depth++) history = { history };
  return { history, list };
}

test('numbers in a long list are not taken for commands', () => {
  const texts = new StateTexts();
  texts.numberOf({ list: Array.from({ length: 70 }, () => 16_777_217) }, 20_000);
  texts.pack({ texts: ([list]) => expect(list.match(/16777217/g)).toHaveLength(70) });
  expect.assertions(1);
});

test.each([
  ['a list that it also holds beyond the deepest level', nested],
  ['a revoked proxy', () => ({ draft: revoked() })],
  ['control characters in a name', () => ({ '\u00021\u0003': 7, '\u0002999\u0003': 8 })],
  ['a list that refers to its owner', () => ({ server: owner() })],
  ['a list as its only field', () => ({ log: Array.from({ length: 70 }, (_, at) => at) })],
])('a state with %s reads as if it were printed whole', (_, make) => {
  const [state, texts] = [make(), new StateTexts()];
  const number = texts.numberOf(state, 20_000);
  let stored;
  texts.pack({ texts: (list) => (stored = list) });
  const textOf = (each) => stored[each - 1];
  expect(resolveReferences(textOf(number), textOf)).toBe(showIndented(state, 20_000));
});
