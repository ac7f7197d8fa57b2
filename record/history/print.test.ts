import { expect, test } from '@jest/globals';
import { printHistory } from './print.ts';

const row = (event, text, isContext = false) => ({ event, node: 1, text, stack: [], isContext });
const rows = [row(1, 'votes for n2'), row(2, 'crashes', true), row(3, 'votes for n3')];
const history = { subject: 'the votes', rows, isTraced: false };

test('a history that fits has every row', () => {
  expect(printHistory(history, 100, 3)).toEqual([
    'History of the votes:',
    '  #1  n1  votes for n2',
    '  #2  n1  crashes',
    '  #3  n1  votes for n3',
  ]);
});

test('a longer history omits its context and then its oldest rows, and counts them', () => {
  expect(printHistory(history, 100, 2)).toEqual([
    'History of the votes (--verbose adds 1 row):',
    '  #1  n1  votes for n2',
    '  #3  n1  votes for n3',
  ]);
  expect(printHistory(history, 100, 1)).toEqual([
    'History of the votes (--verbose adds 2 rows):',
    '  #3  n1  votes for n3',
  ]);
});
