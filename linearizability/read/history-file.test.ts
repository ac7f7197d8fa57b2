/** Seeded property tests: every layout of a history reads the same, and no damage goes unnoticed. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { RaftSimError } from '../../lib/errors.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { textOf } from '../model/operation.ts';
import { exactNumber, formatValue } from '../model/values.ts';
import { readHistoryFile, readValue } from './history-file.ts';

const RUNS = { seed: 1, numRuns: sized(30, 300) };

const { value: values } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom(null, true, 0, -7, 2.5, 1e21),
    fc.string({ unit: fc.constantFrom(...'a1 "\\;,:#(){}[]\n\té😀'), maxLength: 6 }),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom('tag', 'val', 'key', 'map', 'constructor'), tie('value'), {
      maxKeys: 2,
    }),
  ),
}));

interface Event {
  readonly process: number;
  readonly type: string;
  readonly f: string;
  readonly value: unknown;
}

/** Each value is written and then read. */
const histories = fc.array(values, { minLength: 1, maxLength: 3 }).map((written) =>
  written.flatMap((value): Event[] => [
    { process: 0, type: 'invoke', f: 'write', value },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'ok', f: 'write', value },
    { process: 1, type: 'ok', f: 'read', value },
  ]),
);

type Layout = (events: readonly Event[]) => string;

const ednLayouts = fc
  .tuple(
    fc.constantFrom(' ', ',', '\n', '\r\n', '\r', '\t', ';]"\n', ' #_{:type :ok} '),
    fc.constantFrom('', '[]', '()'),
    fc.constantFrom('', '#jepsen.history.Op'),
  )
  .map(([space, [open = '', close = ''], tag]): Layout => (events) => {
    const maps = events.map(({ process, type, f, value }) => {
      const items = [
        ':f',
        `:${f}`,
        ':value',
        formatValue(value),
        ':process',
        process,
        ':type',
        `:${type}`,
      ];
      return `${tag}{${items.join(space)}}`;
    });
    return `${open}${maps.join(space)}${close}`;
  });

const jsonLayouts = fc
  .tuple(fc.constantFrom(0, 2, '\t'), fc.constantFrom('list', '', '\n', '\r\n', '\n\n\u{feff}'))
  .map(([indent, between]): Layout => (events) => {
    const print = (value: unknown): string => JSON.stringify(value, null, indent);
    return between === 'list' ? print(events) : events.map(print).join(between);
  });

const columnLayouts = fc
  .tuple(
    fc.constantFrom('', 'INFO  jepsen.util - '),
    fc.constantFrom('\t', '  '),
    fc.constantFrom('\n', '\r\n'),
  )
  .map(
    ([prefix, space, end]): Layout =>
      (events) =>
        events
          .map(
            ({ process, type, f, value }) =>
              prefix + [process, `:${type}`, `:${f}`, formatValue(value)].join(space),
          )
          .join(end),
  );

const layouts = fc.oneof(ednLayouts, jsonLayouts, columnLayouts);

/** Returns null if the text is rejected in the documented way. */
function eventsIn(text: string): number | null {
  try {
    return readHistoryFile(text, 'file').calls.offsets.length;
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    if (error.code !== 'E_EMPTY') expect(error.message).toMatch(/line \d+/);
    return null;
  }
}

test('every layout gives the same operations', async () => {
  await fc.assert(
    fc.property(
      histories,
      layouts,
      fc.constantFrom('', '\u{feff}', '\n '),
      (events, layout, start) => {
        const { operations } = readHistoryFile(start + layout(events), 'file', { keys: 'none' });
        const expected = events.flatMap(({ type, f, value }, at) => {
          if (type !== 'ok') return [];
          const call =
            f === 'read' ? { input: { f }, output: value } : { input: { f, value }, output: null };
          return [{ process: f === 'read' ? '1' : '0', ...call, began: at - 2, ended: at }];
        });
        expect(textOf(operations)).toBe(textOf(expected));
      },
    ),
    RUNS,
  );
});

test('a damaged file is read or rejected with a line, and never crashes the reader', async () => {
  const edits = fc.tuple(
    fc.nat(),
    fc.nat(3),
    fc.constantFrom('', ...'"\\#;:{}[]()\n 0e', '#_', '##', '#inst'),
  );
  await fc.assert(
    fc.property(
      histories,
      layouts,
      fc.array(edits, { minLength: 1, maxLength: 3 }),
      (events, layout, changes) => {
        let text = layout(events);
        for (const [where, cut, insert] of changes) {
          const at = where % text.length;
          text = text.slice(0, at) + insert + text.slice(at + cut);
        }
        expect(eventsIn(text) ?? 0).toBeLessThanOrEqual(events.length + changes.length);
      },
    ),
    RUNS,
  );
});

test('nothing after the first document is ignored', async () => {
  await fc.assert(
    fc.property(histories, fc.oneof(ednLayouts, jsonLayouts), (events, layout) => {
      const text = layout(events);
      expect(eventsIn(`${text}\n${text}`)).toBe(2 * events.length);
      expect(eventsIn(`${text} x`)).toBeNull();
      expect(eventsIn(text.slice(0, -1))).toBeNull();
    }),
    RUNS,
  );
});

test('integers of any size keep their value', async () => {
  await fc.assert(
    fc.property(fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }), (integer) => {
      const value = exactNumber(`${integer}`);
      expect(value).not.toEqual(exactNumber(`${integer + 1n}`));
      expect([readValue(`${integer}N`, 'v'), readValue(`${integer}.0`, 'v')]).toEqual([
        value,
        value,
      ]);
    }),
    RUNS,
  );
});

ciTest.each([
  ['EDN', `{:process 0, :error [${'{}'.repeat(250_000)}]}`],
  ['JSON', `[{"process": 0, "error": [${'{},'.repeat(1_000_000)}0]}]`],
])('rejects an event in %s with too many values', (_name, text) => {
  expect(() => readHistoryFile(text, 'file')).toThrow(
    expect.objectContaining({ code: 'E_TOO_LARGE' }),
  );
});

test('rejects an event that is too long, and a history that would not fit in memory', () => {
  const long = `{"process": 0, "error": "${'x'.repeat(4 * 1024 * 1024)}"}`;
  expect(() => readHistoryFile(long, 'file')).toThrow('an event of more than 4194304 characters');
  const text = '0 :invoke :write 1\n0 :ok :write 1\n'.repeat(100);
  expect(() => readHistoryFile(text, 'file', { memoryBytes: 10_000 })).toThrow(
    'than fit in memory',
  );
});
