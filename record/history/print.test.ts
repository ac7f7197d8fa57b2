import { expect, test } from '@jest/globals';
import { describeStack, printHistory, tableOf } from './print.ts';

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

const frame = (name, file = 'src/a.ts') => ({ file, line: 1, function: name });

test('a row that wraps counts with all its lines, but the last row always stays', () => {
  const long = { ...history, rows: [rows[0], row(2, 'word '.repeat(12).trim())] };
  expect([3, 2, 1].map((lines) => printHistory(long, 50, lines).length)).toEqual([4, 3, 3]);
});

test('the heading explains "<" only if a row has a caller', () => {
  const heading = (...stack) =>
    printHistory({ ...history, rows: [rows[0], { ...rows[2], stack }] }, 100)[0];
  expect(heading(frame('f'))).toBe('History of the votes:');
  expect(heading(frame('f'), frame('g'))).toBe('History of the votes ("<" reads "called from"):');
});

test('all locations begin in one column, and wrap before a caller', () => {
  const stacks = [
    ['f'],
    ['aNameThatJustFitsHere'],
    ['aNameThatIsJustTooLong'],
    ['aFirstLongName', 'aSecondLongName', 'aThirdLongName'],
  ];
  const table = stacks.map((names, at) => ({
    ...row(at, at === 0 ? 'votes' : 'ends'),
    stack: names.map((name) => frame(name)),
  }));
  expect(tableOf([row(-1, 'has no line at all'), ...table], 47)).toEqual([
    '  start  n1  has no line at all',
    '     #0  n1  votes',
    '                   f a.ts:1',
    '     #1  n1  ends  aNameThatJustFitsHere a.ts:1',
    '     #2  n1  ends  aNameThatIsJustTooLong',
    '                   a.ts:1',
    '     #3  n1  ends  aFirstLongName a.ts:1',
    '                   < aSecondLongName:1',
    '                   < aThirdLongName:1',
  ]);
});

test('a file has its path only if another has the same name', () => {
  const stack = [frame('f'), frame('g'), frame(undefined), frame('h', 'src\\b.ts')];
  expect(describeStack(stack)).toBe('f a.ts:1 < g:1 < a.ts:1 < h b.ts:1');
  expect(
    tableOf([{ ...row(1, 'votes'), stack: [frame('f'), frame('g', 'lib/a.ts')] }], 100),
  ).toEqual(['  #1  n1  votes  f src/a.ts:1 < g lib/a.ts:1']);
});
