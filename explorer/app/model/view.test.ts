import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parseHash, printHash, TABS, type View } from './view.ts';

const PLAIN: View = {
  at: 0,
  server: 0,
  message: -1,
  filter: '',
  tab: 'state',
  causes: false,
  index: 0,
  range: null,
  branch: '',
};

describe('the link', () => {
  test('lists what differs from the default view', () => {
    expect(printHash(PLAIN)).toBe('#event=start');
    expect(
      printHash({
        ...PLAIN,
        at: 812,
        server: 2,
        message: 77,
        filter: 'type:AppendEntries a&b=c',
        tab: 'log',
        causes: true,
      }),
    ).toBe('#event=811&sel=n2&msg=77&f=type:AppendEntries%20a%26b%3Dc&tab=log&causes=1');
  });

  test('round-trips any view', async () => {
    const views = fc.record({
      at: fc.integer({ min: 0, max: 999_999_999 }),
      server: fc.integer({ min: 0, max: 9 }),
      message: fc.integer({ min: -1, max: 999_999 }),
      filter: fc.string({ unit: 'grapheme' }),
      tab: fc.constantFrom(...TABS),
      causes: fc.boolean(),
      index: fc.nat(999),
      range: fc.option(fc.tuple(fc.nat(9), fc.integer({ min: 9, max: 999 }))),
      branch: fc.string(),
    });
    await fc.assert(
      fc.property(views, (view) => {
        expect({ ...PLAIN, ...parseHash(printHash(view)) }).toEqual(view);
      }),
    );
  });

  test('ignores invalid fields', () => {
    expect(parseHash('#event=x&event=-1')).toEqual({});
    expect(parseHash('')).toEqual({});
    expect(parseHash('#event=x&sel=n-1&tab=nothing&f=%E0%A4%A&what=1&&=')).toEqual({
      filter: '\uFFFD%A',
    });
    expect(parseHash('#f=100%+1')).toEqual({ filter: '100%+1' });
    expect(parseHash('#event=99999999999999999999')).toEqual({});
  });
});
