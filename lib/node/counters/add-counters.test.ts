/** Runs scripts with and without counters. A line that ends with `// never` must be reported. */
import { writeFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { basename, join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { buildSync, transformSync } from 'esbuild';
import { measureCode } from '../../../campaign/coverage/code.ts';
import { formatLcov } from '../../../cli/output/lcov.ts';
import { CodeObserver, countableCode, COUNTERS, countersOf } from '../code-counters.ts';
import type { CodeCoverage } from '../../../project/config/reporter.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { withoutProbes } from '../../probes.ts';
import { addCounters, type CountableBundle } from './add-counters.ts';

const folder = temporaryFolder();
const entry = join(folder, 'main.ts');

function bundleOf(main: string, others: Readonly<Record<string, string>> = {}): CountableBundle {
  const files = Object.entries({ 'main.ts': main, ...others });
  for (const [name, text] of files) writeFileSync(join(folder, name), text);
  const { outputFiles } = buildSync({
    entryPoints: [entry],
    absWorkingDir: folder,
    bundle: true,
    write: false,
    keepNames: true,
    sourcemap: 'inline',
  });
  const inputs = files.map(([name]) => join(folder, name));
  const rest = { adapters: [], imports: [], isOurs: () => false };
  return {
    text: outputFiles[0]!.text,
    isModule: false,
    mapDirectory: folder,
    entry,
    inputs,
    ...rest,
  };
}

interface Observed {
  /** What the script passed to `say`, without and with counters. */
  readonly plain: unknown[];
  readonly counted: unknown[];
  readonly coverage: CodeCoverage;
  readonly text: string;
  /** The branches in the lcov report, as `LINE:HITS` with a digit for each arm. */
  readonly arms: string[];
}

function observe(bundle: CountableBundle): Observed {
  const code = addCounters(bundle, () => ['', '']);
  countableCode.set(entry, () => code);
  const [plain, counted]: [unknown[], unknown[]] = [[], []];
  runInNewContext(bundle.text, { say: (value: unknown) => plain.push(value) });
  const { reached } = countersOf(code.id, code.blocks.length);
  const globals = { say: (value: unknown) => counted.push(value), [COUNTERS]: reached };
  const observer = new CodeObserver();
  observer.observe(() => void runInNewContext(code.text, globals, 'counted.js'));
  const { coverage, files } = measureCode('none', observer.reached());
  const arms: string[] = [];
  for (const [, line, group, hit] of formatLcov(files).matchAll(/^BRDA:(\d+),(\d+),\d+,(\d)/gm)) {
    arms[Number(group)] = (arms[Number(group)] ?? `${line}:`) + hit!;
  }
  return { plain, counted, coverage, arms, ...code };
}

const CASES = {
  'branches without braces': `
    if (n < 0) say('negative'); // never
    else if (n === 1) say('one');
    else say('more'); // never
    for (const each of []) say(each); // never
    while (n > 5) n--; // never`,
  'the rest of a function after a return': `
    if (n < 1000) return say('small');
    say('large'); // never
    say('inside the place above');`,
  'the rest of a function that waits for ever': `
    void (async () => {
      say('before');
      await new Promise(() => {});
      say('after'); // never
    })();`,
  'cases, loops with labels and handlers': `
    outer: for (;;) {
      switch (n) {
        case 0: // never
          continue outer;
        case 1:
        default:
          break outer;
      }
    }
    try {
      say('tried');
    } catch { // never
      say('caught');
    }`,
  'braces on their own lines': `
    if (n > 1)
    {
      say('more'); // never
    }
    else if (n === 1)
    {
      say('one');
    }
    else if (n === 0) // never
    {
      say('none');
    }`,
  operands: `
    say(n === 1
      ? 'one'
      : 'other'); // never
    n > 1 &&
      say('more'); // never`,
  'methods, and functions that are declared after a return': `
    class Log {
      get size() { return hoisted(); }
      compact() { // never
        if (n) say('inside the place above');
      }
    }
    if (n === 1) return say(new Log().size);
    say('late'); // never
    function hoisted() { return 7; }`,
};

test.each(Object.entries(CASES))('finds what never ran: %s', (_, body) => {
  const source = `function main(n: number) {${body}\n}\nmain(1);`;
  const { plain, counted, coverage } = observe(bundleOf(source));
  const never = source.split('\n').flatMap((line, at) => (line.endsWith('// never') ? at + 1 : []));
  expect(coverage.unreached.map(({ line }) => line).toSorted((a, b) => a - b)).toEqual(never);
  expect(plain).not.toEqual([]);
  expect(counted).toEqual(plain);
});

test.each([
  ['if (n) return say(1);', ['2:10']],
  ['if (!n) {\nsay(1);\n}', ['2:01']],
  ['for (const each of [0, 1]) if (each) say(each);', ['2:11']],
  ['if (n) if (!n) say(1); else say(2);', ['2:10', '2:01']],
  ['if (n > 1) say(1);\nelse if (n) say(2);', ['2:01', '3:10']],
  ['say(n ? 1 : 2);', ['2:10']],
  ['(n > 1 || n) && say(1);\nn || say(2);', ['2:10', '3:01']],
  ['switch (n) {\ncase 1: say(1);\ncase 2: say(2);\n}', ['2:110']],
  ['switch (n) {\ncase 2: say(2);\n}', ['2:01']],
])('lcov has every arm of %j', (body, expected) => {
  const { plain, counted, arms } = observe(bundleOf(`function main(n) {\n${body}\n}\nmain(1);`));
  expect(arms).toEqual(expected);
  expect(counted).toEqual(plain);
});

test('keeps the messages of errors, the names of functions and strict mode', () => {
  const attempts = [
    '(n ? a : b).missing()',
    '[...(n ? a : b)]',
    '{ for (const each of n ? a : b); }',
    '{ const { x } = n ? null : b; }',
    'say((n ? () => 1 : a).name)',
  ];
  const main = `import './sloppy.cjs';
    const [n, a, b] = [Date.now(), {}, {}];
    for (const attempt of [${attempts.map((each) => `() => ${each}`).join()}])
      try { attempt(); } catch (error) { say(error.message); }`;
  const sloppy = "say((function () { 'use strict'; return typeof this; })());";
  const { plain, counted } = observe(bundleOf(main, { 'sloppy.cjs': sloppy }));
  expect(plain).toHaveLength(attempts.length + 1);
  expect(counted).toEqual(plain);
});

test('the text of a function can be restored, because timers are known by it', () => {
  const main = 'say(String(() => () => 1)); say(String(function (a) { if (a) return; }));';
  const { plain, counted } = observe(bundleOf(main));
  expect(counted).not.toEqual(plain);
  expect(counted.map((text) => withoutProbes(String(text)))).toEqual(plain);
});

test('the source map allows for the counters', () => {
  const main = 'function f(n) {\n  if (n) say(n ? new Error().stack : say(2));\n}\nf(1);';
  const { counted, text } = observe(bundleOf(main));
  const [, row, column] = /counted\.js:(\d+):(\d+)/.exec(String(counted[0]))!.map(Number);
  const payload = Buffer.from(text.split('base64,')[1]!, 'base64').toString();
  const map = new SourceMap(JSON.parse(payload) as SourceMapPayload);
  expect(map.findEntry(row! - 1, column! - 1)).toMatchObject({
    originalLine: 1,
    originalColumn: 17,
  });
});

test('names what the bundler has dropped, but no overload, type or comment', () => {
  const library = [
    'export function used(n: number): void;',
    'export function used(n: unknown) { say(n); }',
    'export function restore(state: string) {',
    '  say(state);',
    '}',
    'export const compact = (index: number) => say(index);',
    'export const LIMIT = 5;',
    'export declare function declared(): void;',
    '/*',
    'function old() {}',
    '*/',
    "export * from './unused.ts';",
  ].join('\n');
  const files = { 'library.ts': library, 'unused.ts': 'export class Disk {}' };
  const { coverage } = observe(bundleOf("import { used } from './library.ts'; used(1);", files));
  expect(
    coverage.unreached.map(({ kind, name, file, line }) => [kind, name, basename(file), line]),
  ).toEqual([
    ['unreferenced', 'restore', 'library.ts', 3],
    ['unreferenced', 'compact', 'library.ts', 6],
    ['unreferenced', 'Disk', 'unused.ts', 1],
  ]);
  expect(coverage).toMatchObject({ lines: 5, linesRun: 1 });
});

test('reports a compiled file at the lines of its source', () => {
  const source = 'type N = number;\n\nexport function f(n: N) {\n  if (n) say(n);\n}';
  writeFileSync(join(folder, 'source.ts'), source);
  const { code } = transformSync(source, {
    loader: 'ts',
    sourcefile: 'source.ts',
    sourcemap: 'inline',
  });
  const { coverage } = observe(
    bundleOf("import { f } from './built.js'; f(0);", { 'built.js': code }),
  );
  expect(coverage.unreached.map(({ file, line }) => [basename(file), line])).toEqual([
    ['source.ts', 4],
  ]);
});

test('a script that would not compile with counters stays as it is', () => {
  const bundle = bundleOf('say(1);');
  expect(addCounters(bundle, () => ['(', ''])).toMatchObject({
    text: bundle.text,
    blocks: [],
    problem: expect.stringContaining('SyntaxError'),
  });
});

test('a script that cannot be parsed stays as it is', () => {
  const bundle = bundleOf('say(1);');
  const text = `@future ${bundle.text}`;
  expect(addCounters({ ...bundle, text }, () => ['', ''])).toMatchObject({
    text,
    blocks: [],
    problem: expect.stringContaining('SyntaxError'),
  });
});
