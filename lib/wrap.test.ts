import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { wrap, wrapBelow, wrapRow } from './wrap.ts';

const words = fc.array(fc.stringMatching(/^[a-z]{1,20}$/), { minLength: 1, maxLength: 40 });

test('never breaks a word that fits, and loses no words', async () => {
  await fc.assert(
    fc.property(words, fc.integer({ min: 70, max: 120 }), (given, width) => {
      const lines = wrap(given.join(' '), width);
      expect(lines.join(' ')).toBe(given.join(' '));
      expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(width);
    }),
  );
});

test('breaks a word that is longer than a line', () => {
  expect(wrap('a'.repeat(25), 10)).toEqual(['a'.repeat(10), 'a'.repeat(10), 'a'.repeat(5)]);
});

describe('a row', () => {
  test('continues below its last column', () => {
    expect(wrapRow('  name  ', 'one two three and some more', 32)).toEqual([
      '  name  one two three and some',
      '        more',
    ]);
  });

  test('contains every word and fits the width', async () => {
    await fc.assert(
      fc.property(words, fc.integer({ min: 1, max: 40 }), (given, column) => {
        const lines = wrapRow('x'.repeat(column), given.join(' '));
        const text = lines.map((line, i) => (i === 0 ? line.slice(column) : line.trimStart()));
        expect(text.join(' ').trim()).toBe(given.join(' '));
        expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(80);
      }),
    );
  });
});

test('a word that is longer than a line, such as a path, gains no spaces', () => {
  const path = '/folder'.repeat(20);
  const lines = wrapBelow(`thrown in a file at ${path}`, 2, 40).slice(1);
  expect(lines.map((line) => line.trim()).join('')).toBe(path);
});

test('a location is never cut, whatever precedes it', async () => {
  const [before, depth, width] = [fc.nat(40), fc.nat(20), fc.integer({ min: 30, max: 100 })];
  await fc.assert(
    fc.property(before, depth, width, (count, folders, columns) => {
      const location = `${'/folder'.repeat(folders)}/raft.ts:24:7`;
      const lines = wrapRow(
        '  Cause      ',
        `${'word '.repeat(count)}${location} in vote`,
        columns,
      );
      expect(lines.flatMap((line) => line.split(' '))).toContain(location);
      expect(lines.filter((line) => line.length > columns && !line.endsWith(location))).toEqual([]);
    }),
  );
});

test('an absolute location stays whole although a folder has a space in its name', () => {
  const location = '/home/Drive - University of Somewhere/raft.ts:24:7';
  expect(wrapBelow(`the server threw, at ${location}`, 0, 40)).toEqual([
    'the server threw, at',
    location,
  ]);
});

test('the words between a path and a later location still wrap', () => {
  const text = 'POST /raft/append failed while n2 was the leader of term 3 in server.js:88';
  const lines = wrapBelow(text, 0, 30);
  expect(lines.filter((line) => line.length > 30)).toEqual([]);
});
