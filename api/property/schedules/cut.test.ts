import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Sequence } from '../../../sim/random/choose.ts';
import type { Link } from '../../../sim/schedule/fault.ts';
import { drawPartition } from '../../../sim/faults/partition-shapes.ts';
import { cutFromLinks, cutLinks, cutShape } from './cut.ts';

const sorted = (links: readonly Link[]): string[] =>
  links.map(([from, to]) => `${from}>${to}`).toSorted();

test('a cut contains the links that it was built from', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 9 }), (low, peers) => {
      const { links } = drawPartition(new Sequence({ high: 0, low }, 'test'), peers);
      expect(sorted(cutLinks(cutFromLinks(links, peers), peers))).toEqual(sorted(links));
    }),
  );
});

test('recognises the servers that are cut off', () => {
  const both: Link[] = [
    [2, 1],
    [1, 2],
    [2, 3],
    [3, 2],
  ];
  expect(cutFromLinks(both, 3)).toEqual({ by: 'side', side: [2], oneWay: false });
  expect(cutShape(cutFromLinks(both, 3), 3)).toBe('isolate');
  const deaf = both.filter(([, to]) => to === 2);
  expect(cutFromLinks(deaf, 3)).toEqual({ by: 'side', side: [1, 3], oneWay: true });
  const single = cutFromLinks([[1, 2]], 3);
  expect(single).toEqual({ by: 'links', links: [[1, 2]] });
  expect(cutShape(single, 3)).toBe('links');
});

test('a smaller cluster keeps the remaining links of a cut', () => {
  expect(cutLinks({ by: 'side', side: [2, 5], oneWay: true }, 3)).toEqual([
    [2, 1],
    [2, 3],
  ]);
  expect(cutLinks({ by: 'side', side: [4, 5], oneWay: false }, 3)).toEqual([]);
  expect(
    cutLinks(
      {
        by: 'links',
        links: [
          [1, 2],
          [1, 4],
          [1, 2],
        ],
      },
      3,
    ),
  ).toEqual([[1, 2]]);
});
