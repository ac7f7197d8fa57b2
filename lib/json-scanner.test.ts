import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { sized } from '../test/tier.ts';
import { RaftSimError } from './errors.ts';
import { JsonScanner, positionIn, type JsonLimits } from './json-scanner.ts';

const UNLIMITED: JsonLimits = { depth: Infinity, fields: Infinity, parsedBytes: Infinity };
const RUNS = { seed: 1, numRuns: sized(150, 2_000) };

function errorIn(text: string, limits: Partial<JsonLimits> = {}): RaftSimError | null {
  try {
    new JsonScanner(text, 'x', { ...UNLIMITED, ...limits }).document();
    return null;
  } catch (error) {
    if (error instanceof RaftSimError) return error;
    throw error;
  }
}

function parses(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

test.each([
  ['// note\n{}', 'line 1, column 1: found "// note", expected a JSON value'],
  ['{\r\n  "a": 1\r\n  "b": 2}', 'line 3, column 3: found "\\"b\\": 2}", expected a comma or }'],
  ['[1,\n]', 'line 2, column 1: found "]", expected a JSON value'],
  ["{'a':1}", `line 1, column 2: found "'a':1}", expected the name of a field, in double quotes`],
  ['{"a" 1}', 'line 1, column 6: found "1}", expected a colon'],
  ['["C:\\dir"]', 'line 1, column 5: found "\\\\dir\\"]", expected an escape such as \\n or \\\\'],
  ['[NaN]', 'line 1, column 2: found "NaN]", expected a JSON value'],
  ['[01]', 'line 1, column 3: found "1]", expected a comma or ]'],
  ['{}\n{}', 'line 2, column 1: found "{}", expected the end of the file'],
  [
    '{"a":[1,\n2',
    'a[1]: found the end of the file (line 2, column 2), expected the rest of the file',
  ],
  [
    '{"a":{"a":1,"b":2},"b":3,"\\u0062":4}',
    'b: found the same field a second time (line 1, column 26), expected each field once',
  ],
])('%j is rejected with its line and column', (text, message) => {
  expect(errorIn(text)?.message).toBe(`x: at ${message}`);
});

test('common mistakes get a hint', () => {
  const hints = ['{/* a */}', '{"a":1,\n}', '{\n<<<<<<< HEAD'].map((text) => errorIn(text)?.hint);
  expect(hints).toEqual([
    'JSON has no comments.',
    'JSON allows no comma after the last item.',
    'The file has an unresolved merge conflict.',
  ]);
});

test('each limit is inclusive', () => {
  expect(errorIn('[[1]]', { depth: 2 })).toBeNull();
  expect(errorIn('[[[1]]]', { depth: 2 })?.code).toBe('E_TOO_DEEP');
  expect(errorIn('{"a":1,"b":1}', { fields: 2 })).toBeNull();
  expect(errorIn('{"a":1,"b":1,"c":1}', { fields: 2 })?.code).toBe('E_TOO_LARGE');
});

test('the memory limit counts values, not characters', () => {
  const limits = { parsedBytes: 1 << 20 };
  expect(errorIn(`"${'x'.repeat(100_000)}"`, limits)).toBeNull();
  expect(errorIn(`{"a":[${'{},'.repeat(20_000)}{}]}`, limits)?.message).toMatch(
    /^x: at a\[\d+\]: found too many values \(line 1, column \d+\), expected .* 1 MiB/,
  );
  const shapes = Array.from({ length: 5_000 }, (_, i) => ({ [`k${i}`]: 0 }));
  expect(errorIn(JSON.stringify(shapes), limits)?.code).toBe('E_TOO_LARGE');
  expect(errorIn(JSON.stringify(shapes.map(() => ({ k: 0 }))), limits)).toBeNull();
});

test('lines end with LF, CRLF or CR', () => {
  expect(positionIn('a\nb\r\nc\rde', 8)).toBe('line 4, column 2');
});

const layout = fc.constantFrom('', ' ', '\t', '\r\n');
const json = fc
  .tuple(fc.jsonValue({ maxDepth: 3 }), layout)
  .map(([value, space]) => JSON.stringify([value, { a: value }], null, space));

test('accepts what JSON.parse accepts, after any edit', async () => {
  const sign = fc.constantFrom('', ...'{}[]",:\\-+.0e1tu \n\0');
  await fc.assert(
    fc.property(json, fc.nat(), fc.nat(2), sign, (text, place, cut, insert) => {
      expect(errorIn(text)).toBeNull();
      const at = place % text.length;
      const edited = text.slice(0, at) + insert + text.slice(at + cut);
      const error = errorIn(edited);
      if (error?.code !== 'E_KEY') expect(error === null).toBe(parses(edited));
      expect(error?.message ?? 'line 1, column 1').toMatch(/line \d+, column \d+/);
    }),
    RUNS,
  );
});

test('reports every proper prefix as truncated', async () => {
  await fc.assert(
    fc.property(json, fc.nat(), (text, place) => {
      expect(errorIn(text.slice(0, place % text.length))?.code).toBe('E_TRUNCATED');
    }),
    RUNS,
  );
});

test('finds a duplicate field, whichever objects came before', async () => {
  type Tree = readonly (readonly [string, Tree])[];
  const { tree } = fc.letrec<{ tree: Tree }>((tie) => ({
    tree: fc.oneof(
      { maxDepth: 3 },
      fc.constant([]),
      fc.array(fc.tuple(fc.constantFrom(...'abcde'), tie('tree')), { maxLength: 3 }),
    ),
  }));
  const print = (fields: Tree): string =>
    `{${fields.map(([name, value]) => `"${name}":${print(value)}`).join(',')}}`;
  const repeats = (fields: Tree): boolean =>
    new Map(fields).size < fields.length || fields.some(([, value]) => repeats(value));
  await fc.assert(
    fc.property(tree, (fields) => {
      expect(errorIn(print(fields))?.code).toBe(repeats(fields) ? 'E_KEY' : undefined);
    }),
    RUNS,
  );
});

test('gives the offset after a list', async () => {
  await fc.assert(
    fc.property(fc.array(json, { maxLength: 3 }), layout, (items, space) => {
      const text = `[${space}${items.join(`${space},${space}`)}${space}]`;
      const scanner = new JsonScanner(`${text} 1`, 'x', UNLIMITED);
      expect(scanner.value(0)).toBe(text.length);
    }),
    RUNS,
  );
});
