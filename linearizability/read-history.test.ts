import { describe, expect, test } from '@jest/globals';
import { check } from './check.ts';
import { register } from './model/register.ts';
import { readHistory } from './read-history.ts';
import { ednLines, writesThenRead } from './testing/files.ts';

const OPERATIONS = [
  { process: '0', input: { f: 'write', value: 3 }, output: null, began: 0, ended: 2 },
  { process: '1', input: { f: 'read' }, output: 3, began: 1, ended: 3 },
];

describe('a history', () => {
  test.each([
    [
      'of Jepsen',
      `{:process 0, :type :invoke, :f :write, :value 3}
       {:process 1, :type :invoke, :f :read, :value nil}
       {:process :nemesis, :type :info, :f :start, :value nil}
       {:process 0, :type :ok, :f :write, :value 3}
       {:process 1, :type :ok, :f :read, :value 3}`,
    ],
    [
      'of a newer Jepsen, in brackets',
      `[#jepsen.history.Op{:index 0, :process 0, :type :invoke, :f :write, :value 3}
        #jepsen.history.Op{:index 1, :process 1, :type :invoke, :f :read, :value nil}
        #jepsen.history.Op{:index 2, :process 0, :type :ok, :f :write, :value 3}
        #jepsen.history.Op{:index 3, :process 1, :type :ok, :f :read, :value 3}]`,
    ],
    [
      'in JSON',
      `{"process":0,"type":"invoke","f":"put","value":3}
       {"process":1,"type":"invoke","f":"get"}
       {"process":0,"type":"ok","f":"put"}
       {"process":1,"type":"ok","f":"get","value":3}`,
    ],
    [
      'in a log, between other messages',
      `2024-01-01 10:00:00,001{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test
       2024-01-01 10:00:01,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:write\t3
       INFO  jepsen.util - 1   :invoke :read   nil
       INFO  jepsen.util - :nemesis\t:info\t:start\tCut off {n1 [n2
       INFO [2024-01-01 10:00:02,001] jepsen worker 0 - jepsen.print 0\t:ok\t:write\t3
       INFO  jepsen.util - 1\t:ok\t:read\t3\tretried once`,
    ],
  ])('%s', (_, text) => {
    expect(readHistory(text, 'file')).toEqual(OPERATIONS);
  });

  test('may have several keys, as in jepsen.independent', () => {
    const text = `{:process 0, :type :invoke, :f :write, :value [7 3]}
      {:process 0, :type :ok, :f :write, :value [7 3]}
      {:process 0, :type :invoke, :f :cas, :value [7 [3 4]]}
      {:process 0, :type :ok, :f :cas, :value [7 [3 4]]}`;
    expect(readHistory(text, 'file').map(({ input }) => input)).toEqual([
      { key: 7, f: 'write', value: 3 },
      { key: 7, f: 'cas', from: 3, to: 4 },
    ]);
  });

  test('omits failed operations and leaves incomplete ones unanswered', () => {
    const text = `{:process 0, :type :invoke, :f :write, :value 1}
      {:process 0, :type :fail, :f :write, :value 1}
      {:process 0, :type :invoke, :f :write, :value 2}
      {:process 0, :type :info, :f :write, :value 2, :error :timeout}
      {:process 1, :type :invoke, :f :write, :value 3}`;
    expect(readHistory(text, 'file')).toEqual([
      {
        process: '0',
        input: { f: 'write', value: 2 },
        output: undefined,
        began: 2,
        ended: Infinity,
      },
      {
        process: '1',
        input: { f: 'write', value: 3 },
        output: undefined,
        began: 4,
        ended: Infinity,
      },
    ]);
  });
});

describe('values', () => {
  const verdictOf = (text: string): string => check(register, readHistory(text, 'file')).verdict;
  const inJson = (written: readonly string[], read: string): string =>
    writesThenRead(written, read)
      .replaceAll(/:(\w+) /g, '"$1": ')
      .replaceAll(/:(\w+)/g, '"$1"')
      .replace('nil', 'null');

  test.each([
    ['1800000000000000001', '1800000000000000002'],
    ['9007199254740992', '9007199254740993N'],
    ['1800000000000000001', '"1800000000000000001"'],
    ['0.1', '0.10000000000000000001M'],
    ['1e400', '1e401'],
    ['##Inf', '##-Inf'],
    [':a', '"a"'],
    [':a', 'a'],
    ['\\;', '\\('],
    ['\\a', '"a"'],
    ['#{1 2}', '[1 2]'],
    ['{:tag 1, :val "x"}', '{:tag 2, :val "x"}'],
    ['{:sym 1, :a 1}', '{:sym 1, :a 2}'],
    ['{1 0}', '{"1" 0}'],
    ['{[{:a 1}] 0}', '{[{:a 2}] 0}'],
    ['{"$keyword" "a"}', ':a'],
    ['{"__proto__" 1}', '{"__proto__" 2}'],
    ['#a 1', '#b 1'],
    ['#toString 1', '#toString 2'],
    ['#inst "2020-01-01T00:00:00.000001Z"', '#inst "2020-01-01T00:00:00.000002Z"'],
    ['[1;comment\n2 3]', '[12 3]'],
  ])('%s differs from %s', (a, b) => {
    expect(verdictOf(writesThenRead([a, b], a))).toBe('not-linearizable');
    expect(verdictOf(writesThenRead([a, b], b))).toBe('linearizable');
  });

  test.each([
    ['1', '1N'],
    ['100', '1.00e2M'],
    ['0', '-0'],
    ['1800000000000000001', '+1800000000000000001N'],
    ['#{1 2 3}', '#{3 1 2}'],
    ['[1 2]', '(1, 2)'],
    ['[1 2]', '[1 #_ #_ 7 [8] 2]'],
    ['{:a 1, :b #{[1] [2]}}', '{:b #{[2] [1]}, :a 1}'],
    ['#:a{:b 1}', '{:a/b 1}'],
    ['"\\u0041"', '"A"'],
    ['\\u0020', '\\space'],
    ['#inst "2020-01-01T01:00:00+01:00"', '#inst "2020-01-01T00:00:00.000-00:00"'],
  ])('%s equals %s', (a, b) => {
    expect(verdictOf(writesThenRead([a], b))).toBe('linearizable');
  });

  test.each([
    ['1800000000000000001', '1800000000000000002', 'not-linearizable'],
    [
      '{"a": ["1\\"2", 1800000000000000001]}',
      '{"a": ["1\\"2", 1800000000000000002]}',
      'not-linearizable',
    ],
    ['1e400', '2e400', 'not-linearizable'],
    ['{"__proto__": 1}', '{"__proto__": 2}', 'not-linearizable'],
    ['1800000000000000001', '1.800000000000000001e18', 'linearizable'],
    ['{"a": 1, "b": 2.0}', '{"b": 2, "a": 1}', 'linearizable'],
  ])('in JSON, %s overwritten with %s and read again is %s', (a, b, verdict) => {
    expect(verdictOf(inJson([a, b], a))).toBe(verdict);
  });

  test('are JSON values unless that would confuse two of them', () => {
    const outputOf = (...written: string[]): unknown =>
      readHistory(writesThenRead(written, '{:a #{:b}}'), 'file').at(-1)!.output;
    expect(outputOf('1')).toEqual({ a: ['b'] });
    expect(outputOf('{"a" ["b"]}')).toEqual({
      $map: [[{ $keyword: 'a' }, { $set: [{ $keyword: 'b' }] }]],
    });
  });

  test('in fields that play no role may be anything that Clojure prints', () => {
    const error =
      '[#object[java.net.Socket 0x1f2e "x"] #"\\d+" #\'a/b 1/3 ##NaN #error{:via []} x#{1 2}]';
    expect(
      readHistory(ednLines('0 invoke write 1', `0 info write 1 :error ${error}`), 'file'),
    ).toHaveLength(1);
  });
});

const WRITE = ednLines('0 invoke write 1');

test.each([
  ['', 'E_EMPTY', 'found no operations, expected a history'],
  ['[ ; nothing\n]', 'E_EMPTY', 'found no operations'],
  ['{"process":0', 'E_TRUNCATED', 'line 1, column 13'],
  ['{"process":0,\n"type" "ok"}', 'E_SYNTAX', 'line 2, column 8'],
  ['{"process":0,"process":1}', 'E_KEY', 'line 1, column 14'],
  ['{"history": []}', 'E_SCHEMA', 'at line 1: found a map without these fields'],
  ['{:process 0, :type :invoke', 'E_TRUNCATED', 'expected } to close the { at line 1, column 1'],
  [`[${WRITE}\n)`, 'E_SYNTAX', 'at line 2, column 1: found ")", expected ] to close the ['],
  [`${WRITE})`, 'E_SYNTAX', 'at line 1, column 49: found ")", expected a value'],
  [`${WRITE} 7`, 'E_SCHEMA', 'at line 1, column 50: found 7, expected an event'],
  ['{:process 0, :type}', 'E_SYNTAX', 'found a map with an odd number of items'],
  [ednLines('0 invoke write 1 :value 2'), 'E_KEY', 'found :value a second time'],
  [ednLines('0 invoke write 1x'), 'E_SYNTAX', 'column 47: found "1x", expected a number'],
  [ednLines('0 invoke write "\\q"'), 'E_SYNTAX', 'column 48'],
  [ednLines(`0 invoke write ${'#_'.repeat(10_000)}`), 'E_TOO_DEEP', 'expected at most 64'],
  [
    '\n{:process 0, :type :began}',
    'E_SCHEMA',
    'at line 2: found type "began", expected invoke, ok, fail, info',
  ],
  [
    ednLines('0 ok read 1'),
    'E_SCHEMA',
    'at line 1: found a completion, expected an earlier invocation by process 0',
  ],
  [
    `${WRITE}\r${WRITE}`,
    'E_SCHEMA',
    'at line 2: found another invocation, expected process 0 to complete the operation from line 1',
  ],
  [
    ednLines('0 invoke write 1', '0 ok write 2'),
    'E_SCHEMA',
    'at line 2: found the value 2, expected 1',
  ],
  [
    ednLines('0 invoke cas [1 2]', '0 ok cas false'),
    'E_SCHEMA',
    'at line 2: found the value false',
  ],
  [
    ednLines('0 invoke read nil :key 1', '0 ok read 1 :key 2'),
    'E_SCHEMA',
    'at line 2: found key 2, expected key 1',
  ],
  [
    ednLines('0 invoke read [1 nil]', '0 ok read [2 3]'),
    'E_SCHEMA',
    'at line 2: found [2 3], expected a pair with the key 1',
  ],
  [ednLines('0 invoke dequeue nil'), 'E_SCHEMA', 'at line 1: found "dequeue" (the queue model)'],
  [
    ednLines('"c1" invoke delete nil'),
    'E_SCHEMA',
    'found "delete", expected read, write, append, cas or txn',
  ],
  [ednLines('0 invoke txn [[:append :x 1]]'), 'E_SCHEMA', '(the list-append model)'],
  ['0 :invoke :write 1\nhello', 'E_SYNTAX', 'at line 2: found "hello"'],
  ['0 :invoke :write 1 2', 'E_SYNTAX', 'at line 1, column 20: found "2"'],
  ['0 :invoke :cas [1\n2]', 'E_SYNTAX', 'found the end of the line'],
  ['INFO jepsen.util - 0 :invoke :write 1\nINFO jepsen.util - 0 :o', 'E_SYNTAX', 'at line 2'],
  ['INFO jepsen.util - 0 :invoke :write 1\nINFO other - 0 :ok :write 1', 'E_SYNTAX', 'at line 2'],
])('rejects bad file %#', (text, code, message) => {
  expect(() => readHistory(text, 'file')).toThrow(
    expect.objectContaining({ code, message: expect.stringContaining(message) }),
  );
});
