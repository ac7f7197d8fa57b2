import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { functionsIn } from './functions.ts';
import { distinctFunctions, shorten, SourceText } from './source-text.ts';

const folder = temporaryFolder();

function written(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const CODE = `function outer() { const inner = () => 1, last = () => 2;
  return [, inner, last];
}
start();`;

test.each([
  ['a.js', 1, 'inner', 'inner'],
  ['a.js', 1, 'Raft.prototype.inner', 'inner'],
  ['a.js', 1, 'get inner', 'inner'],
  ['a.js', 1, 'inner12', 'inner'],
  ['a.js', 1, 'in2ner', 'last'],
  ['a.js', 1, null, 'last'],
  ['a.js', 3, 'inner', 'outer'],
  ['a.js', 4, 'require_a', undefined],
  ['a.js', 4, null, undefined],
  ['a.js', 4, '<instance_members_initializer>', 'constructor'],
  ['a.js.vue', 1, 'Raft.vote', 'vote'],
])('line %s:%i, which V8 calls %s, is in %s', (name, line, engineName, expected) => {
  const place = { file: written(name, CODE), line };
  expect(new SourceText().named(place, engineName)).toEqual({ ...place, function: expected });
});

test("a file that is missing or does not parse keeps V8's names", () => {
  for (const file of [join(folder, 'missing.js'), written('broken.js', 'function (')])
    expect(new SourceText().named({ file, line: 1 }, 'vote').function).toBe('vote');
});

test('the body of a function ends before its closing line', () => {
  const file = written('body.js', `\n${CODE}`);
  expect([2, 3, 5].map((line) => new SourceText().functionAt({ file, line }))).toEqual([
    { name: 'last', first: 2, body: CODE.split('\n').slice(0, 1) },
    { name: 'outer', first: 2, body: CODE.split('\n').slice(0, 2) },
    null,
  ]);
});

test.each([
  ['static int vote(int a) {', 'vote'],
  ['  struct entry *last(void) {', 'last'],
  ['vote(int a) const {', 'vote'],
  ['  while(a) {', undefined],
  ['x = vote(a) {', undefined],
  ['vote(a) { b;', undefined],
])('a line of C below "%s" is in %s', (header, name) => {
  const file = written('a.c', `${header}\n    a++;`);
  expect(new SourceText().functionAt({ file, line: 2 })?.name).toBe(name);
});

test.each([
  ['commitIndex', true],
  ['committedIndex', true],
  ['PrevLogTerm', true],
  ['index', false],
])('that a file with %s is about Raft is %s', (word, expected) => {
  expect(new SourceText().isAboutRaft(written('b.js', `\n${word}`))).toBe(expected);
});

test('a function has the name of its variable or member, and a method includes what it declares', () => {
  const code = `@sealed class A { #a = () => {}; b = () => {}; #c() {} d() { function hidden() {} } [key]() { function e() {} } }
    export const table = { f() {}, 'g h': function () {}, [key]: () => {} };
    table.i = () => {};
    let twice, twice;`;
  for (const file of ['a.mts', 'a.jsx'])
    expect(functionsIn(file, code).map(({ name }) => name)).toEqual([
      '#a',
      'b',
      '#c',
      'd',
      'e',
      'f',
      'g h',
      'i',
    ]);
});

test('a frame is dropped only if it repeats both the file and the function before it', () => {
  const stack = ['af', 'af', 'bf', 'bg', 'af'].map(([file, name], line) => ({
    file,
    line,
    function: name,
  }));
  expect(distinctFunctions(stack).map(({ line }) => line)).toEqual([0, 2, 3, 4]);
});

test('only a path inside the working directory is relative', () => {
  expect([resolve('a.ts'), '../a.ts'].map((file) => shorten({ file, line: 1 }).file)).toEqual([
    'a.ts',
    resolve('../a.ts'),
  ]);
});
