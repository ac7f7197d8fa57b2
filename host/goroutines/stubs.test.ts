import { expect, test } from '@jest/globals';
import { withoutBodies, withoutDeclarations, withoutImports } from './stubs.ts';

const FUNCTIONS = `package db
type Hook func()
func Open() error {
	defer func() { unlock() }()
}
func (db *DB) Close() { unlock() }
`;
const PANIC = '{ defer _raftsimStub.Stub(); panic("no \\"flock\\"") ';
const emptied = (lines: number[] | 'all', source = FUNCTIONS): string =>
  withoutBodies(source, lines, 'no "flock"', 'raftsim/sim');

test.each([3, 4, 5])(
  'an error in line %i makes the outermost function panic, and moves no line',
  (line) => {
    expect(emptied([2, line])).toBe(`package db; import _raftsimStub "raftsim/sim"
type Hook func()
func Open() error ${PANIC}

}
func (db *DB) Close() { unlock() }
`);
  },
);

test('a second round adds no second import, and leaves a stub as it is', () => {
  const all = emptied([3]).replace('{ unlock() ', PANIC);
  expect([emptied('all'), emptied([6], emptied([3]))]).toEqual([all, all]);
  expect(withoutBodies(all, 'all', 'another reason', 'raftsim/sim')).toBe(all);
});

test('an error outside all functions, or in one without an end, changes nothing', () => {
  expect(emptied([2, 7])).toBe(FUNCTIONS);
  expect(emptied('all', 'package db\nfunc Open() {')).toBe('package db\nfunc Open() {');
});

test.each([
  ['type A struct {\n\tb B\n\tc C\n}\nvar d D', [1], '\n\n\n\nvar d D'],
  ['type A struct {\n\tb B\n\tc C\n}', [2], 'type A struct {\n\t\n\tc C\n}'],
  ['type A struct {\n\tb B }\n', [2], 'type A struct {\n\t}\n'],
  ['const (\n\ta = f(1)\n\tb = 2)\n', [2, 3], 'const (\n\t\n\t)\n'],
  ['var a A\nvar b = ")"', [2], 'var a A\n'],
])('%j without the declarations in the lines %j', (source, lines, expected) => {
  expect(withoutDeclarations(source, lines)).toBe(expected);
});

test.each([
  ['import "gone"', 'import _ "unsafe"'],
  ['import name "gone"', 'import _ "unsafe"'],
  ['import imported "gone"', 'import _ "unsafe"'],
  ['import reimport "gone"', 'import _ "unsafe"'],
  ['import ("gone"; "os"; "gone")', 'import (_ "unsafe"; "os"; _ "unsafe")'],
  ['import (\n\t"os"\n\t"gone"\n\t. "gone"\n)', 'import (\n\t"os"\n\t_ "unsafe"\n\t_ "unsafe"\n)'],
])('%j gets an import that always compiles', (source, expected) => {
  expect(withoutImports(`package db\n${source}\n`, (path) => path === 'gone')).toBe(
    `package db\n${expected}\n`,
  );
});
