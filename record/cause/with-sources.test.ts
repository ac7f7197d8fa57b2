import { expect, test } from '@jest/globals';
import { send, Sketch } from '../../test/reports/sketch.ts';
import { describeLines, diagnosisRows } from './print.ts';
import { withSources } from './sources.ts';

const row = (event, line, isContext = false) => ({
  event,
  node: 1,
  text: 'acts',
  stack: line ? [{ line }] : [],
  isContext,
});
const ROWS = [row(0, 10), row(1, 11), row(2, 12, true), row(2)];
const TERM = { property: 'Monotone Term', code: 'term-fell' };
const proven = () => new Sketch([{ term: 2 }]).fire(1, { term: 1 }).fail(TERM);
const unproven = () => new Sketch().fire(1).fail(TERM);

/** Every suspect that is looked for is in line 99. */
function located({ recording }, history, cause?) {
  const locate = (_, requests) => requests.map(() => ({ line: 99 }));
  locate.history = (_, request) =>
    history && { history, cause: request && cause, quote: ({ stack }) => stack[0] };
  const found = withSources(recording, locate);
  expect(found.history).toEqual(history);
  const lineOf = (side) => side?.source?.line;
  return {
    misstep: lineOf(found.misstep),
    lastWrite: lineOf(found.lastWrite),
    suspects: found.suspects.map(lineOf),
  };
}

test('a traced history gives the line of a proven cause, or else that of its last row', () => {
  const history = { rows: ROWS, isTraced: true };
  expect(located(proven(), history, { line: 5 })).toEqual({
    misstep: 5,
    lastWrite: 5,
    suspects: [5],
  });
  expect(located(proven(), history)).toEqual({ lastWrite: 11, suspects: [undefined] });
  expect(located(unproven(), history, { line: 5 })).toEqual({
    lastWrite: 11,
    suspects: [undefined],
  });
});

test.each([undefined, { rows: ROWS, isTraced: false }])(
  'without a traced history, the suspects are looked for (%#)',
  (history) => {
    expect(located(proven(), history)).toEqual({ misstep: 99, lastWrite: 99, suspects: [99] });
    expect(located(unproven(), history)).toEqual({ lastWrite: 99, suspects: [99] });
  },
);

test('the suspects of a stall take their lines from its rows', () => {
  const steps = new Sketch()
    .fire(1, { does: [send(2, 'Vote')] })
    .deliver(1, 2)
    .fire(3)
    .stall('');
  expect(located(steps, { rows: ROWS })).toEqual({ lastWrite: 11, suspects: [undefined, 11, 10] });
  expect(located(steps, { rows: [row(2, 7), ...ROWS] })).toEqual({
    lastWrite: 7,
    suspects: [7, 11, 10],
  });
});

const suspect = (line, source) => ({
  event: line,
  text: 'acts',
  source: { file: 'a.go', line, ...source },
});

test.each([
  [[{ action: 'send' }, { action: 'log' }], 'a.go:1, then a.go:0'],
  [[{ action: 'log' }, { action: 'send' }], 'a.go:0, then a.go:1'],
  [[{ action: 'log', isIncomplete: true }], 'near a.go:0'],
  [[{ action: 'write' }], 'near a.go:0'],
])('the lines %j are listed as "%s"', (sources, text) => {
  const suspects = sources.map((source, line) => suspect(line, source));
  expect(describeLines({ misstep: null, suspects })).toBe(text);
});

test('a line that no suspect has is the origin', () => {
  const rows = diagnosisRows({ misstep: null, lastWrite: suspect(1), suspects: [suspect(2)] });
  expect(rows.map(({ label, text }) => `${label} ${text}`)).toEqual([
    'Origin #1: acts',
    'Suspect #2: acts',
  ]);
});
