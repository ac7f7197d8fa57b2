import { expect, test } from '@jest/globals';
import { caveatRows, shortCaveatRows } from './caveats.ts';

const many = (name: string, isMinor = false) =>
  Array.from({ length: 9 }, (_, at) => ({
    names: [`${name}${at}`.padEnd(40, '.')],
    remedy: `add ${name}${at}`,
    isMinor,
  }));

test('a short summary counts the minor caveats that do not fit', () => {
  const [list, remedy] = shortCaveatRows([{ names: ['first'] }, ...many('b', true)]);
  expect(list![1]).toMatch(/^first; b0.*; b1\.+; 7 more/);
  expect(remedy![1]).toBe('add b0');
});

test('it names every major caveat, and the long form names all', () => {
  const caveats = [...many('a'), ...many('b', true)];
  expect(shortCaveatRows(caveats)[0]![1]).toMatch(/^(?:a\d\.+; ){9}9 more/);
  expect(caveatRows(caveats)).toHaveLength(18);
});

test.each([
  [[], false, undefined, undefined],
  [
    [
      { names: ['a'], isMinor: true },
      { names: ['b'], remedy: 'add b', isMinor: true },
    ],
    'a; b',
    undefined,
    'add b',
  ],
  [
    [{ names: ['a'] }, { names: ['long '.repeat(50)], remedy: 'unnamed', isMinor: true }],
    'a; 1 more (--verbose)',
    'yellow',
    undefined,
  ],
])(
  'only major caveats are yellow, and only a named one has a remedy: case %#',
  (caveats, text, colour, remedy) => {
    expect(shortCaveatRows(caveats)).toEqual([
      ['Not tested', text, colour],
      ['Remedy', remedy],
    ]);
  },
);

test('the long form has every name, and the remedy', () => {
  expect(caveatRows([{ names: [...'abcdef'], why: 'off', remedy: 'add them' }])).toEqual([
    ['Not tested', 'a, b, c, d, e, f (off): add them'],
  ]);
});
