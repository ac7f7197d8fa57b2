import { expect, test } from '@jest/globals';
import type { Row } from './journal.ts';
import { shareTable } from './shares.ts';

const ROWS = [
  { id: 'early', failedAt: '10' },
  { id: 'late', failedAt: '101' },
  { id: 'alarm', failedAt: '1' },
  ...['missed', 'same', 'allowed'].map((id) => ({ id, failedAt: '', passed: '500' })),
] as Row[];

test('the shares leave out harmless mutants, and budgets that a survivor has not reached', () => {
  const classes = { alarm: 'cost only', missed: 'harmful', same: 'equivalent', allowed: 'excused' };
  expect(shareTable(ROWS, new Map(Object.entries(classes))).split('\n')).toEqual([
    '6 mutants: 1 equivalent, 1 cost only, 3 harmful, 1 excused',
    'False alarms: alarm',
    '',
    '| Runs | Harmful mutants found | Including the excused |',
    '| --- | --- | --- |',
    '| 10 | 1 of 3 (33.3%) | 1 of 4 (25.0%) |',
    '| 100 | 1 of 3 (33.3%) | 1 of 4 (25.0%) |',
    '| 500 | 2 of 3 (66.7%) | 2 of 4 (50.0%) |',
    '| 2000 | not measured | not measured |',
  ]);
});

test('every survivor needs a class', () => {
  expect(() => shareTable(ROWS, new Map([['same', 'equivalent']]))).toThrow('missed,allowed');
});
