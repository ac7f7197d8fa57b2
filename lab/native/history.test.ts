import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { History } from './history.ts';

/** A line is `ID Method ARGS` for a call, or `ID = RESULTS` for its answer. A dash is an empty string. */
function wrongIn(...lines) {
  const history = new History();
  for (const line of lines) {
    const [id, method, ...texts] = line.split(' ').map((each) => (each === '-' ? '' : each));
    history.add({ kind: method === '=' ? 'answer' : 'ask', fields: [id, method, ...texts] });
  }
  const found = history.firstWrongAnswer();
  return found && [found.wrong.process, ...found.right.map(([first]) => first)];
}

test.each([
  ['a stale read', '1 Put k a;1 =;2 Put k b;2 =;3 Get k;3 = a', ['3', 'b']],
  ['a repeated Append', '1 Append k a;1 =;2 Get k;2 = aa', ['2', 'a']],
  ['the result of an Append', '1 Append k a;1 = -;2 Append k b;2 = ab', ['2', 'a']],
  ['a key that has vanished', '1 Put k a 0;1 = OK;2 Get k;2 = - 0 ErrNoKey', ['2', 'a']],
  ['two winners', '1 Put k a 0;2 Put k b 0;1 = OK;2 = OK', ['2', 'ErrVersion']],
  [
    'a refusal of a Put on which another has built, and not that other',
    '1 Put k a 0;1 = OK;2 Put k b 1;3 Put k c 2;3 = OK;2 = ErrVersion',
    ['2', 'OK'],
  ],
  [
    'the earliest of two keys',
    '1 Put j a;1 =;2 Put k b;2 =;3 Get k;3 = -;4 Get j;4 = -',
    ['3', 'b'],
  ],
])('%s is wrong', (_, lines, expected) => {
  expect(wrongIn(...lines.split(';'))).toEqual(expected);
});

test.each([
  ['a call that is still open', '1 Append k a;2 Get k;2 = -;3 Get k;3 = a'],
  ['a key that the test resets', '1 Append k a;1 =;2 Put k -;2 =;3 Append k a;3 =;4 Get k;4 = a'],
  ['ErrMaybe without an effect', '1 Put k a 0;1 = ErrMaybe;2 Put k b 0;2 = OK'],
  [
    'ErrMaybe with a late effect',
    '1 Put k a 0;1 = ErrMaybe;2 Get k;2 = - 0 ErrNoKey;3 Get k;3 = a 1 OK',
  ],
  ['ErrNoKey for a version above 0', '1 Put k a 0;1 = OK;2 Put j b 3;2 = ErrNoKey'],
  [
    'another error',
    '1 Put k a 0;1 = ErrWrongGroup;2 Get k;2 = a 1 OK;3 Get k;3 = - 0 ErrWrongGroup',
  ],
  ['an Append that returns the new value', '1 Put k a;1 =;2 Append k b;2 = ab'],
  ['a default for unused keys', '1 Put j a;1 =;2 Get k;2 = none'],
])('%s is not wrong', (_, lines) => {
  expect(wrongIn(...lines.split(';'))).toBeNull();
});

test('a history that is too hard to decide has no wrong answer', () => {
  const ids = Array.from({ length: 12 }, (_, i) => i + 1);
  expect(wrongIn(...ids.map((id) => `${id} Append k ${id},`), '0 Get k', '0 = x')).toBeNull();
});

test('no answer of a correct service is wrong', async () => {
  const move = fc.record({ clerk: fc.nat(3), key: fc.nat(1), choice: fc.nat(5) });
  const property = fc.property(
    fc.boolean(),
    fc.array(move, { size: 'large', maxLength: 150 }),
    (hasVersions, moves) => {
      const [lines, calls, data] = [
        [],
        new Map(),
        [
          ['', 0],
          ['', 0],
        ],
      ];
      // Each call is asked, takes effect, and is answered in three moves of its clerk.
      for (const [id, { clerk, key, choice }] of moves.entries()) {
        const call = calls.get(clerk);
        if (call === undefined) {
          const method = ['Get', 'Put', hasVersions ? 'Put' : 'Append'][choice % 3];
          const args = method === 'Get' ? [] : [`v${id}`, ...(hasVersions ? [data[key][1]] : [])];
          calls.set(clerk, { id, method, key, args });
          lines.push([id, method, key, ...args].join(' '));
        } else if (call.results === undefined) {
          const [[old, version], [value, expected = version]] = [data[call.key], call.args];
          const isWrite = call.method !== 'Get' && expected === version;
          if (isWrite) data[call.key] = [call.method === 'Put' ? value : old + value, version + 1];
          const outcome = choice === 0 ? 'ErrMaybe' : isWrite ? 'OK' : 'ErrVersion';
          const read = [old || '-', ...(hasVersions ? [version, version ? 'OK' : 'ErrNoKey'] : [])];
          call.results = call.method === 'Put' ? (hasVersions ? [outcome] : []) : read;
        } else {
          lines.push([call.id, '=', ...call.results].join(' '));
          calls.delete(clerk);
        }
      }
      expect(wrongIn(...lines)).toBeNull();
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
