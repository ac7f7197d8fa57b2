import { withNotes } from '../../sim/check/violation.ts';
import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import * as designs from '../../sim/check/undeclared-design.ts';
import { buildCounterexample } from './counterexample.ts';
import { detailLines, findingLines, foldDrawing, printReport, violationLines } from './report.ts';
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

test('a row of a drawing continues below its last column, and no string is divided', () => {
  const rows = [
    'a  |-|  {"from":"b, \\" c","to":"ann"} -> \'no funds\'',
    `b  "${'x '.repeat(15)}"`,
  ];
  expect(foldDrawing(rows, 28)).toEqual([
    'a  |-|  {"from":"b, \\" c",',
    '        "to":"ann"} ->',
    "        'no funds'",
    'b',
    `"${'x '.repeat(15)}"`,
  ]);
  expect(violationLines({ ...VIOLATION, drawing: ['-'.repeat(27)] }, 30)).toEqual([
    '  Violation  It broke.',
    '  Rule       It holds. [§1]',
    '    --------------------------',
    '    -',
  ]);
});

test('a traced history follows the line of a proven cause, and replaces the suspects', () => {
  const condition = { file: 'a.go', line: 9, returned: 'true' };
  const misstep = { ...side, rule: '§2', source: { ...source, condition } };
  expect(findingLines({ misstep, suspects: [misstep], history }, { columns: 50 })).toEqual([
    '  Look at    a.go:2',
    '  Cause      #4: n1 cut [§2], at a.go:2',
    '             > 2 | cut(xxxxxxxxxxxxxxxxxxxxxxxx...',
    '             after a.go:9 returned true',
    '',
    'History of the log:',
    '  #4  n1  acts',
  ]);
  expect(
    detailLines({ misstep: null, suspects: [side], history: { ...history, rows: [] } }),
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
    history: { ...history, isTraced: false, rows: Array.from({ length: 34 }, () => ({ ...row })) },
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

test('a stall says what repeats whether or not it has a history', () => {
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
    '  Look at    a.go:2',
    '  Repeats    a timer',
    '  Waiting    for a lock',
    '  Servers    In messages and code, n1 is server 0, n2 is 1, and so on',
    '',
    'In the end:',
    '  server',
    '  n1',
  ]);
  expect(findingLines({ ...findings, history: { rows: [] } })).toEqual(findingLines(findings));
});

function reportWith(violation, more = {}) {
  const base = buildCounterexample(raft, decided([timeout(1)]));
  return printReport({ ...base, ...more, header: { ...base.header, violation } }, 99, {
    columns: 400,
  });
}

test('the notes follow the sentence, and the steps of a long run are listed', () => {
  const notes = [designs.fewestVoters(3), designs.lateReply(1)];
  const violation = withNotes({ ...VIOLATION, message: 'It broke.' }, ...notes);
  expect(violation.message).toBe(`It broke. ${notes[0].text} ${notes[1].text}`);
  expect(reportWith(violation, { steps: Array.from({ length: 13 }) })).toEqual([
    '  Violation  It broke.',
    `  Note       ${notes[0].text}`,
    `  Note       ${notes[1].text}`,
    '  Rule       It holds. [§1]',
    '',
    'Shrunk from 99 events to 13 steps on 3 servers:',
    '  #0  n1 election timer fires: becomes candidate in term 1',
  ]);
});

test.each([
  [3, 1, ['Violation', 'Look at', 'Note', 'Rule']],
  [4, 1, ['Look at', 'Violation', 'Note', 'Rule']],
  [2, 2, ['Violation', 'Look at', 'Note', 'Rule']],
  [3, 2, ['Look at', 'Violation', 'Note', 'Rule']],
])(
  'a sentence of %i lines below %i leaves the function in the first five',
  (lines, linesAbove, labels) => {
    const message = Array(lines).fill('x'.repeat(80)).join(' ');
    const violation = withNotes({ ...VIOLATION, message }, designs.lateReply(1));
    const printed = violationLines(violation, 100, { lookAt: ['  Look at    a.go:2'], linesAbove });
    expect(printed.map((line) => line.slice(0, 13).trim()).filter(Boolean)).toEqual(labels);
  },
);

test('a row of two lines precedes a sentence that would push its end out of the first five', () => {
  const violation = { ...VIOLATION, message: Array(3).fill('x'.repeat(80)).join(' ') };
  const lookAt = ['  Look at    a.go:2, then', '             a.go:9'];
  expect(violationLines(violation, 100, { lookAt }).slice(0, 2)).toEqual(lookAt);
});

test('a recovery has all its faults, no duration of its own, and no count of zero steps', () => {
  const healing = { forUs: 5_700_000, lost: [], faults: ['#1 a', '#2 b', '#3 c', '#4 d'] };
  const lines = reportWith(
    { ...VIOLATION, facts: {} },
    { steps: [], brief: { events: [] }, healing },
  );
  expect(lines.slice(3)).toEqual([
    'Shrunk from 99 events to an ordinary start on 3 servers.',
    'From the start, all servers run, and every message arrives, except for these faults: #1 a; #2 b; #3 c; #4 d. A client sends a request.',
  ]);
});
