/** The rows that say what a pass does not cover. */
import { describeCaveat, describeInFull, type Caveat } from '../../contract/caveat.ts';
import { wrap } from '../../lib/wrap.ts';
import { label } from './format.ts';
import type { Row } from './report.ts';

/** The room for caveats in a short summary of 100 columns. */
const ROOM = { lines: 2, columns: 100 - label('').length };

const MAX_NAMED = 3;

/** Lists every major caveat and the minor ones that fit in one row, followed by the first remedy among them. */
export function shortCaveatRows(all: readonly Caveat[]): readonly Row[] {
  const major = all.filter(({ isMinor }) => isMinor !== true).length;
  const list = (count: number): string =>
    [
      ...all.slice(0, count).map((each) => describeCaveat(each, MAX_NAMED)),
      ...(count < all.length ? [`${all.length - count} more (--verbose)`] : []),
    ].join('; ');
  let count = all.length;
  while (count > major && wrap(list(count), ROOM.columns).length > ROOM.lines) count--;
  return [
    ['Not tested', all.length > 0 && list(count), major > 0 ? 'yellow' : undefined],
    ['Remedy', all.slice(0, count).find(({ remedy }) => remedy !== undefined)?.remedy],
  ];
}

/** Gives each caveat a row, with its remedy. */
export function caveatRows(all: readonly Caveat[]): readonly Row[] {
  return all.map((each) => ['Not tested', describeInFull(each)]);
}
