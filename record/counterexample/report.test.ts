import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { buildCounterexample } from './counterexample.ts';
import {
  describeShrinking,
  findingLines,
  foldDrawing,
  printReport,
  violationLines,
} from './report.ts';
import { decided, timeout } from './testing.ts';

const VIOLATION = { message: 'It broke.', statement: 'It holds.', source: '§1' };
const source = {
  file: 'a.go',
  line: 2,
  action: 'log',
  callers: [],
  code: { first: 1, lines: ['before()', `cut(${'x'.repeat(40)})`] },
};
const side = { event: 4, node: 1, text: 'n1 cut', source };
const row = { event: 4, node: 1, text: 'acts', stack: [], isContext: false };
const history = { subject: 'the log', rows: [row], isTraced: true };

test('a drawing that is too wide continues below', () => {
  expect(foldDrawing(['abcdef', '1234'], 3)).toEqual(['abc', '123', '(continued)', 'def', '4']);
  expect(violationLines({ ...VIOLATION, drawing: ['-'.repeat(27)] }, 30)).toEqual([
    '  Violation  It broke.',
    '  Rule       It holds. [§1]',
    '    --------------------------',
    '    (continued)',
    '    -',
  ]);
});

test('a traced history follows the line of a proven cause, and replaces the suspects', () => {
  const condition = { file: 'a.go', line: 9, returned: 'true' };
  const misstep = { ...side, rule: '§2', source: { ...source, condition } };
  expect(findingLines({ misstep, history }, { columns: 50 })).toEqual([
    '  Cause      #4: n1 cut [§2], at a.go:2',
    '             > 2 | cut(xxxxxxxxxxxxxxxxxxxxxxxx...',
    '             after a.go:9 returned true',
    '',
    'History of the log:',
    '  #4  n1  acts',
  ]);
  expect(
    findingLines({ misstep: null, suspects: [side], history: { ...history, rows: [] } }),
  ).toEqual([]);
  expect(findingLines(null)).toEqual([]);
});

test('without a history, a suspect has its code', () => {
  expect(findingLines({ misstep: null, suspects: [side] }, { columns: 50 })).toEqual([
    '  Look at    a.go:2',
    '  Suspect    #4: n1 cut',
    '             at a.go:2',
    '               1 | before()',
    '             > 2 | cut(xxxxxxxxxxxxxxxxxxxxxxxx...',
  ]);
});

test('only a verbose report has all the rows, and the file calls beside a history', () => {
  const findings = { misstep: null, files: { needs: 'kill', node: 1, crashes: [] } };
  const long = {
    ...findings,
    history: { ...history, isTraced: false, rows: Array.from({ length: 30 }, () => ({ ...row })) },
  };
  expect(findingLines(findings)).toEqual(['  Files      a kill is enough; the last calls of n1:']);
  expect(findingLines(long).slice(0, 2)).toEqual([
    '',
    'History of the log (--verbose adds 4 rows):',
  ]);
  expect(findingLines(long, { verbose: true }).slice(0, 3)).toEqual([
    ...findingLines(findings),
    '',
    'History of the log:',
  ]);
});

test('a stall says what repeats only if it has no history', () => {
  const stall = { awaited: null, servers: [['server'], ['n1']] };
  const findings = {
    misstep: null,
    suspects: [side],
    stall,
    repeats: 'a timer',
    waits: ['for a lock'],
    firstServerNumber: 0,
  };
  expect(findingLines(findings)).toEqual([
    '  Repeats    a timer',
    '  Waiting    for a lock',
    '  Servers    In messages and code, n1 is server 0, n2 is 1, and so on',
    '',
    '  server',
    '  n1',
  ]);
  expect(findingLines({ ...findings, history: { rows: [] } })).toEqual(
    findingLines(findings).slice(1),
  );
});

test('more than twelve steps are listed only if there is no violation', () => {
  const base = buildCounterexample(raft, decided([timeout(1)]));
  const brief = {
    events: [{ event: 0, sentences: ['acts'], isMajor: true, printed: ['hello'] }],
    omitted: 0,
  };
  const ending = (length, violation, options?) => {
    const steps = Array.from({ length }, () => base.steps[0]);
    return printReport(
      { ...base, brief, steps, header: { ...base.header, violation } },
      99,
      options,
    ).slice(violation ? 3 : 0);
  };
  expect(ending(12, VIOLATION)).toEqual([
    'Shrunk from 99 events to 12 steps on 3 servers:',
    '  #0  acts',
  ]);
  expect(ending(13, VIOLATION)).toEqual(['Shrunk from 99 events to 13 steps on 3 servers.']);
  expect(ending(13, VIOLATION, { prints: true })).toEqual([
    'Shrunk from 99 events to 13 steps on 3 servers. The last events that printed:',
    '  #0  acts',
    '      > hello',
  ]);
  expect(ending(13, null)).toEqual([
    'Shrunk from 99 events to 13 steps on 3 servers:',
    '  #0  acts',
  ]);
  expect(describeShrinking(null, 1)).toBe('Shrunk earlier to 1 step');
});
