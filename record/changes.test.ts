import { expect, test } from '@jest/globals';
import { effectChanges } from './changes.ts';

test.each([
  [true, 6, false],
  [true, 7, true],
  [false, 6, true],
])(
  'a write (instant: %s) of term %i over an entry of term 6 cuts the log: %s',
  (isInstant, term, cuts) => {
    const entries = [{ kind: 'noop', term }];
    const write = { type: 'appendEntries', token: 1, after: 36, entries, isInstant };
    const changes = effectChanges(1, { lastIndex: 37, lastTerm: 6 }, [write]);
    expect(changes.some(({ code }) => code === 'cuts-log')).toBe(cuts);
  },
);
