import { expect, test } from '@jest/globals';
import { caveatRows, shortCaveatRows } from './caveats.ts';

const many = (name: string) =>
  Array.from({ length: 9 }, (_, at) => ({
    what: `${name}${at}`.padEnd(40, '.'),
    remedy: `add ${name}${at}`,
  }));

test('a short summary counts the minor caveats that do not fit', () => {
  const [list, remedy] = shortCaveatRows({ major: [{ what: 'first' }], minor: many('b') });
  expect(list![1]).toMatch(/^first; b0.*; b1\.+; 7 more/);
  expect(remedy![1]).toBe('add b0');
});

test('it names every major caveat, and the long form names all', () => {
  const caveats = { major: many('a'), minor: many('b') };
  expect(shortCaveatRows(caveats)[0]![1]).toMatch(/^(?:a\d\.+; ){9}9 more/);
  expect(caveatRows(caveats)).toHaveLength(18);
});
