import { expect, test } from '@jest/globals';
import { showIndented } from '../../record/shown/values.ts';
import { resolveReferences } from './fields.ts';
import { StateTexts } from './state-texts.ts';

test('a long list is stored once, and reads as if it were printed in its place', () => {
  const log = Array.from({ length: 100 }, (_, term) => ({ term, command: '\u00021\u0003' }));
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
