import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import {
  ednLines,
  jsonLines,
  SHAPES,
  succeeds,
  writesThenRead,
} from '../../../linearizability/testing/files.ts';
import { run, type Outcome } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { sized } from '../../../test/tier.ts';

const folder = temporaryFolder();

function fileWith(text: string | Buffer, name = 'history'): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

function checkText(text: string | Buffer, ...options: readonly string[]): Promise<Outcome> {
  return run('check-history', fileWith(text), ...options);
}

async function expectOutcome(
  outcome: Promise<Outcome>,
  code: number,
  words: string,
): Promise<void> {
  expect(await outcome).toMatchObject({ code, printed: expect.stringContaining(words) });
}

const STALE = writesThenRead(['7', '8'], '7');
const STALE_JSON = jsonLines([
  ...succeeds(0, 'write', 7),
  ...succeeds(0, 'write', 8),
  ...succeeds(1, 'read', 7),
]);

test('accepts a linearizable history (exit code 0), and states its model', async () => {
  const { code, out } = await checkText(
    ednLines('1 invoke write 1', '2 invoke read nil', '2 ok read 1', '1 info write 1'),
  );
  expect(out.split('\n')).toEqual([
    '  History    2 operations of 2 clients',
    '  Model      one register, initially nil',
    '  Verdict    LINEARIZABLE',
  ]);
  expect(code).toBe(0);
});

test('reports and draws a non-linearizable history (exit code 1)', async () => {
  const html = join(folder, 'history.html');
  const { code, out } = await checkText(writesThenRead(['"<b>"'], 'nil'), '--html', html);
  expect(out).toContain('  lines 1-2  client 0  write "<b>"\n  lines 3-4  client 1  read -> nil');
  expect(out).toContain('Client 1 read nil, although write "<b>" had ended before');
  expect(code).toBe(1);
  const page = readFileSync(html, 'utf8');
  expect(page).toContain('write &quot;&lt;b&gt;&quot;</text>');
  expect(page).not.toContain('<b>');
  expect(page.match(/<rect class="bad"/g)).toHaveLength(1);
});

test('stops a check that exceeds its limit (exit code 5)', () =>
  expectOutcome(
    checkText(jsonLines(SHAPES.crowd(50)), '--steps', '1000'),
    5,
    'UNKNOWN after 1,000 steps; --steps allows more',
  ));

test.each([
  ['a vector on one line', `[${STALE.replaceAll('\n', ' ')}]`, 'lines 1-1:51 '],
  ['a list', `(${STALE})`, 'lines 5-6 '],
  ['maps over several lines', STALE.replaceAll(' :f', '\n :f'), 'lines 9-11 '],
  ['a JSON array', `[${STALE_JSON.trim().replaceAll('\n', ',')}]`, 'client 1  read -> 7'],
  ['columns', STALE.replaceAll(/\{:process |\}/g, '').replaceAll(/, :\w+ /g, '\t'), 'lines 5-6 '],
  ['UTF-16', Buffer.from(`\u{feff}${STALE}`, 'utf16le'), 'lines 5-6 '],
  [
    'large integers',
    STALE.replaceAll(/[78]/g, '180000000000000000$&'),
    'read -> 1800000000000000007',
  ],
  [
    'maps with :tag and :val',
    STALE.replaceAll(/[78]/g, '{:tag $&, :val "x"}'),
    'read -> {:tag 7, :val "x"}',
  ],
])('finds a stale read in %s', (_name, text, words) => expectOutcome(checkText(text), 1, words));

test.each([
  [
    'a CAS that lists fields in another order',
    jsonLines([
      ...succeeds(0, 'write', { a: 1, b: 2 }),
      ...succeeds(0, 'cas', [{ b: 2, a: 1 }, 5]),
    ]),
    '2 operations',
  ],
  [
    'keyed values next to a failure without a key',
    ednLines(
      '0 invoke write [:a 1]',
      '0 ok write [:a 1]',
      '0 invoke write [:b 2]',
      '0 ok write [:b 2]',
      '1 invoke read [:a nil]',
      '1 ok read [:a 1]',
      '1 invoke read [:b nil]',
      '1 fail read :timeout',
    ),
    'one register per key of [key value]',
  ],
  [
    'events of any process that is not a client',
    ednLines(
      '0 invoke write 1',
      ':clock-nemesis info bump nil',
      ':setup info start nil',
      '0 ok write 1',
    ),
    'Skipped 2 events',
  ],
  [
    'clients with names',
    ednLines('"a" invoke write 1', '"a" info write 1', ':b invoke read nil', ':b ok read 1'),
    '2 clients',
  ],
  [
    'a history without a success, with a note',
    ednLines(':nemesis info start nil'),
    'No operation succeeded',
  ],
])('accepts %s', (_name, text, words) => expectOutcome(checkText(text), 0, words));

test.each([
  [
    'the end of another operation',
    ednLines('0 invoke read nil', '0 ok write 9'),
    'at line 2: found the completion of :write',
  ],
  [
    'a write without a value',
    jsonLines(succeeds(0, 'write', undefined)),
    'at line 1: found write without a value',
  ],
  [
    'appends to a list',
    ednLines('0 invoke append 5', '0 ok append 5', '0 invoke read nil', '0 ok read [5]'),
    'the list-append model',
  ],
  ['a mutex', ednLines('0 invoke acquire nil'), 'the mutex model'],
  ['deep EDN', ednLines(`0 invoke write ${'['.repeat(10_000)}${']'.repeat(10_000)}`), 'E_TOO_DEEP'],
  [
    'deep JSON',
    `{"process": 0, "value": ${'['.repeat(10_000)}${']'.repeat(10_000)}}`,
    'E_TOO_DEEP',
  ],
])('rejects %s (exit code 3)', (_name, text, words) => expectOutcome(checkText(text), 3, words));

describe('--initial', () => {
  test.each([
    ['0', '0', ednLines('0 invoke cas [0 6]', '0 ok cas [0 6]')],
    [
      '',
      `'""'`,
      ednLines(
        '0 invoke get nil :key 1',
        '0 ok get ""',
        '0 invoke append "a" :key 1',
        '0 ok append "a"',
      ),
    ],
    ['none', `'"none"'`, writesThenRead([], '"none"')],
    [':none', ':none', writesThenRead([], ':none')],
    ['{"a": 1}', `'{"a" 1}'`, writesThenRead([], '{"a" 1}')],
    [
      '0',
      '0',
      ednLines(
        '0 invoke txn [[:read :x nil] [:write :y 1]]',
        '0 ok txn [[:read :x 0] [:write :y 1]]',
      ),
    ],
  ])('%j is suggested, and makes the history legal', async (value, word, text) => {
    await expectOutcome(checkText(text), 1, `pass --initial ${word}.`);
    await expectOutcome(
      checkText(text, '--initial', value),
      0,
      `initially ${word.replaceAll("'", '')}`,
    );
  });

  test('is not suggested if it would not help', async () => {
    const { code, out } = await checkText(writesThenRead(['1'], '3'));
    expect([code, out.includes('--initial')]).toEqual([1, false]);
  });

  test('replaces nil', async () => {
    await expectOutcome(
      checkText(writesThenRead([], 'nil'), '--initial', '0'),
      1,
      'read nil, which no client',
    );
    await expectOutcome(
      checkText(writesThenRead([], 'nil'), '--initial', 'nil'),
      0,
      'initially nil',
    );
  });

  test('must be one value', () =>
    expectOutcome(checkText(STALE, '--initial', '[1'), 2, '--initial'));
});

describe('--keys', () => {
  const pairs = writesThenRead(['[1 7]', '[2 8]'], '[1 7]');

  test('is suggested if reads name their keys only in their answers', async () => {
    await expectOutcome(checkText(pairs), 1, 'pass --keys pairs');
    await expectOutcome(checkText(pairs, '--keys', 'pairs'), 0, 'per key');
  });

  test('is required if both readings fit', async () => {
    const text = pairs.replace('nil', '[1 7]');
    await expectOutcome(
      checkText(text),
      3,
      '--keys pairs if each value is [key value], or --keys none',
    );
    await expectOutcome(checkText(text, '--keys', 'pairs'), 0, 'per key');
    await expectOutcome(checkText(text, '--keys', 'none'), 1, 'one register, initially');
  });

  test('is required if only some operations have a key', async () => {
    const text = jsonLines([...succeeds(0, 'write', 1, 'x'), ...succeeds(0, 'read', null)]);
    await expectOutcome(checkText(text), 3, 'at line 3: found an operation without a key');
    await expectOutcome(checkText(text, '--keys', 'field'), 0, 'per key');
  });
});

describe('--order', () => {
  /** The log of client 1, whose write precedes the stale read, is appended to that of client 0. */
  const joined = (field: string, read = 7): string =>
    ednLines(
      ...[
        '0 invoke write 7',
        '0 ok write 7',
        '0 invoke read nil',
        `0 ok read ${read}`,
        '1 invoke write 8',
        '1 ok write 8',
      ].map((line, i) => `${line} :${field} ${[0, 1, 4, 5, 2, 3][i]}`),
    );

  test('is required if the index decreases', async () => {
    await expectOutcome(checkText(joined('index')), 3, 'at line 5: found index 2 after index 5');
    await expectOutcome(checkText(joined('index'), '--order', 'file'), 0, 'LINEARIZABLE');
    await expectOutcome(
      checkText(joined('index'), '--order', 'time'),
      3,
      'at line 1: found no time',
    );
  });

  test('is required if the times give another verdict than the file', async () => {
    await expectOutcome(
      checkText(joined('time')),
      3,
      'at line 5: found a time that goes backwards',
    );
    await expectOutcome(
      checkText(joined('time'), '--order', 'time'),
      1,
      'lines 5-6  client 1  write 8\n  lines 3-4',
    );
    await expectOutcome(checkText(joined('time', 9)), 1, 'NOT LINEARIZABLE');
  });
});

test('checks transactions as a whole', () => {
  const text = ednLines(
    '0 invoke txn [[:w :x 1] [:w :y 1]]',
    '1 invoke txn [[:r :x nil] [:r :y nil]]',
    '1 ok txn [[:r :x 1] [:r :y nil]]',
  );
  return expectOutcome(checkText(text), 1, 'read :x -> 1, read :y -> nil');
});

test('names a lost append', () => {
  const text = jsonLines([
    ...succeeds(0, 'write', 'a'),
    ...succeeds(0, 'append', 'b'),
    ...succeeds(1, 'read', 'a'),
  ]);
  return expectOutcome(
    checkText(text),
    1,
    'Client 1 read "a", which lacks the earlier append "b".',
  );
});

test('checks several files separately, and exits with the gravest outcome', async () => {
  const [good, bad, invalid] = [
    fileWith(writesThenRead(['1'], '1'), 'good'),
    fileWith(STALE, 'bad'),
    fileWith('{', 'invalid'),
  ];
  await expectOutcome(run('check-history', good, good), 0, '2 linearizable');
  await expectOutcome(run('check-history', invalid, good), 3, '1 invalid, 1 linearizable');
  await expectOutcome(
    run('check-history', invalid, bad, good),
    1,
    '1 not linearizable, 1 invalid, 1 linearizable',
  );
});

describe('a long history', () => {
  test('is shrunk to three operations if it has one stale read', async () => {
    const { code, out } = await checkText(jsonLines(SHAPES.stale(sized(100, 2_500))));
    expect([code, out.match(/^ {2}lines /gm)?.length]).toEqual([1, 3]);
  });

  test.each([
    ['operations', jsonLines(SHAPES.chain(sized(100, 2_000))), /more operations, from line 1 on/],
    ['characters', jsonLines(succeeds(0, 'read', 'x'.repeat(1_000_000))), /"x+\.\.\.x+"/],
  ])('gives a report of one screen, even if it needs many %s', async (_name, text, words) => {
    const { code, out } = await checkText(text);
    const lines = out.split('\n');
    expect([code, lines.filter(({ length }) => length > 80)]).toEqual([1, []]);
    expect(lines.length).toBeLessThanOrEqual(24);
    expect(out).toMatch(words);
  });

  test.each([
    ['keys', SHAPES.keys(300)],
    ['writes that time out', SHAPES.timeouts(300)],
  ])('needs a few steps for each of its %s', (_name, events) =>
    expectOutcome(checkText(jsonLines(events), '--steps', '5000'), 0, 'LINEARIZABLE'),
  );
});
