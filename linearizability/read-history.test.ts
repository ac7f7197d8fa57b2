import { describe, expect, test } from '@jest/globals';
import { readHistory } from './read-history.ts';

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

test.each([
  ['', 'E_EMPTY', 'file: found no operations, expected a history'],
  ['{"process":0', 'E_SYNTAX', 'file: at line 1: found something else, expected JSON'],
  [
    '{:process 0, :type :invoke',
    'E_SYNTAX',
    'file: at line 1: found something else, expected a map in EDN',
  ],
  [
    '\n{:process 0, :type :began}',
    'E_SCHEMA',
    'file: at line 2: found type "began", expected invoke, ok, fail, info',
  ],
  [
    '{:process 0, :type :ok, :f :read}',
    'E_SCHEMA',
    'file: at line 1: found a completion, expected an earlier invocation by process 0',
  ],
  [
    '{:process 0, :type :invoke, :f :read}\n{:process 0, :type :invoke, :f :read}',
    'E_SCHEMA',
    'file: at line 2: found another invocation, expected process 0 to complete the operation from line 1',
  ],
  [
    '{:process 0, :type :invoke, :f :dequeue}',
    'E_SCHEMA',
    'file: at line 1: found "dequeue", expected read, write, append or cas',
  ],
])('rejects %j', (text, code, message) => {
  expect(() => readHistory(text, 'file')).toThrow(expect.objectContaining({ code, message }));
});
