import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { MISTAKE_TABLES } from './mistakes.ts';
import { SOLUTION } from './solution.ts';
import { LEGAL_VARIANTS, UNFINISHED } from './variants.ts';

const entries = [
  ...Object.entries(MISTAKE_TABLES).flatMap(([table, { file, mistakes }]) =>
    Object.entries(mistakes).map(([name, { changes }]) => [`${table}/${name}`, file, changes]),
  ),
  ...[LEGAL_VARIANTS, UNFINISHED]
    .flatMap((variants) => Object.entries(variants))
    .map(([name, changes]) => [name, SOLUTION, changes]),
];

// `writeSolution` replaces the first match, so an ambiguous change could land in the wrong place.
test.each(entries)('every change of %s applies exactly once', (_, file, changes) => {
  let text = readFileSync(file, 'utf8');
  expect(changes).not.toHaveLength(0);
  for (const [old, replacement] of changes) {
    expect({ old, matches: text.split(old).length - 1 }).toEqual({ old, matches: 1 });
    const changed = text.replace(old, replacement);
    expect(changed).not.toBe(text);
    text = changed;
  }
});
