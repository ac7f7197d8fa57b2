import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { patchedLibrary } from '../../host/goroutines/runtime-patches.ts';
import { LAB_TESTS } from '../suite/index.ts';
import { digestOf } from './digest.ts';
import { readSources, testsBesidePort, type Sources } from './sources.ts';
import { stage } from './stage.ts';

const GUEST = 'lab/go/guest';

function tree(files: Readonly<Record<string, string>>): string {
  const root = temporaryFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

const GO_ROOT = tree({ 'src/sync/sync.go': '' });

function read(files: Readonly<Record<string, string>>): Sources {
  return readSources(join(tree(files), 'raft'), GO_ROOT);
}

const MESSAGE = 'type ApplyMsg struct {\nCommandValid bool\n}\n';
const raft = (imports = '"sync"', rest = MESSAGE): string =>
  `package raft\nimport (\n${imports}\n)\nfunc Make() {}\n${rest}`;
const persister = (name: string, method: string): string =>
  `package ${name}\ntype Persister struct {\nraftstate []byte\nsnapshot []byte\n}\nfunc (ps *Persister) ${method}(s []byte) {\nps.raftstate = s\n}\n`;
const tests = (...names: string[]): string =>
  `package raft\n${names.map((name) => `func ${name}(t *testing.T) {}\n`).join('')}`;
/** Enough of the course's tests to count as them, under their names of 2022. */
const COURSE = LAB_TESTS.slice(0, 11).map(({ name }) => name);
const COURSE_OF_2024 = COURSE.map((name) => name.replace(/2(?=.$)/, '3'));
const CONFIG = 'package raft\nfunc make_config(t *testing.T) {}\n';

describe("a solution's digest", () => {
  const files = {
    'go.mod':
      'module lab\nrequire example.com/words v1.0.0\nreplace example.com/words => ./words\n',
    'raft/raft.go': raft('"example.com/words"\n"lab/util"'),
    'raft/config.go': CONFIG,
    'util/util.go': 'package util\n',
    'words/words.go': 'package words\n',
  };

  // Stored files hold it, so another value would make an upgrade look like a repair.
  test('is the same in every release, in every folder and with either line ending', () => {
    const crlf = Object.entries(files).map(([name, text]) => [name, text.replaceAll('\n', '\r\n')]);
    expect(digestOf(read(files))).toBe('96bdd6140845491c');
    expect(digestOf(read(Object.fromEntries(crlf)))).toBe('96bdd6140845491c');
  });

  test.each(Object.keys(files))('changes with %s', (name) => {
    const edited = { ...files, [name]: `${files[name]}// changed\n` };
    expect(digestOf(read(edited))).not.toBe(digestOf(read(files)));
  });
});

describe('the edition follows from the files:', () => {
  test('2021 has a lenient service, and only the tests that it declares', () => {
    const { edition } = read({
      'raft/raft.go': raft(),
      'raft/config.go': CONFIG,
      'raft/test_test.go': tests(...COURSE, 'For2023TestCount2B', 'TestOwn2B'),
    });
    expect(edition).toEqual({
      raftLab: 2,
      tests: COURSE,
      isLenient: true,
      usesSnapshots: false,
    });
  });

  test('2024 calls Raft lab 3', () => {
    const { edition } = read({
      'raft/raft.go': raft(),
      'raft/config.go': `${CONFIG}func (cfg *config) ingestSnap() {}\n`,
      'raft/test_test.go': tests(...COURSE_OF_2024, 'TestSnapshotInit3D'),
    });
    expect(edition).toEqual({
      raftLab: 3,
      tests: [...COURSE, 'TestSnapshotInit2D'],
      isLenient: false,
      usesSnapshots: false,
    });
  });

  test.each([
    ['data []byte) {\n// data\n}', false],
    ['data []byte) {\nrf.mu.Lock()\nprintln(index)\nrf.mu.Unlock()\n}', false],
    ['data []byte) {\ngo rf.trim(index, data)\n}', true],
    ['data Bytes) {\n}', true],
  ])('whether Snapshot(index int, %j is written', (rest, usesSnapshots) => {
    const method = `${MESSAGE}func (rf *Raft) Snapshot(index int, ${rest}\nvar data int\n`;
    expect(read({ 'raft/raft.go': raft('"sync"', method) }).edition).toMatchObject({
      usesSnapshots,
    });
  });

  test('without tests, an old Persister and no Snapshot mean 2A to 2C', () => {
    const files = {
      'raft/raft.go': raft(),
      'raft/p.go': persister('raft', 'SaveStateAndSnapshot'),
    };
    const { raftLab, tests: names } = read(files).edition;
    expect([raftLab, names.length, names.at(-1)]).toEqual([2, 19, 'TestUnreliableChurn2C']);
  });
});

describe('the port runs', () => {
  const solution = raft('"lab/labrpc"', 'var peers []*labrpc.ClientEnd\n');
  const beside = (files, code = solution) => testsBesidePort(tree({ 'raft.go': code, ...files }));

  test("beside a student's tests, whatever they and their file are called", () => {
    const own = ['TestInitialElection3A', 'TestMine'];
    const text = `${tests(...own)}func TestMain(m *testing.M) {}\n`;
    expect(beside({ 'test_test.go': text })).toEqual(own);
    const { edition } = read({ 'raft/raft.go': raft(), 'raft/test_test.go': text });
    expect(edition.tests).toContain('TestFigure82C');
  });

  test("if the course's tests are commented out or may be excluded", () => {
    expect(beside({ 'a_test.go': `/*\n${tests(...COURSE)}*/` })).toEqual([]);
    expect(beside({ 'a_test.go': `//go:build ignore\n${tests(...COURSE)}` })).toEqual(COURSE);
  });

  test("neither beside the course's tests, in any files, nor for another package", () => {
    const [some, more] = [COURSE_OF_2024.slice(0, 5), COURSE_OF_2024.slice(5)];
    expect(beside({ 'a_test.go': tests(...some), 'b_test.go': tests(...more) })).toBeNull();
    expect(beside({ 'a_test.go': tests('TestMine') }, raft())).toBeNull();
  });
});

test("2025: the tester is left out, but its Persister and the student's own server.go stay", () => {
  const sources = read({
    'go.mod': 'module 6.5840\r\ngo 1.22\r\nrequire example.com/viewer v1.0.0\r\n',
    'raft/raft.go': raft(
      '"6.5840/labrpc"\ntester "6.5840/tester1"',
      `${MESSAGE}var n = tester.GetAnnotateTimestamp()\n`,
    ),
    'raft/server.go': 'package raft\ntype server struct{}\n',
    'raft/test.go': 'package raft\nfunc makeTest(t *testing.T) {}\n',
    'tester1/persister.go': persister('tester', 'Save'),
    'tester1/annotation.go':
      'package tester\nimport "example.com/viewer"\nfunc GetAnnotateTimestamp() int64 {\n}\n',
  });
  const { files, origins } = stage(sources, GUEST, true);
  expect([...origins.values()].map(({ name }) => name)).toEqual([
    'raft.go',
    'server.go',
    '../tester1/persister.go',
  ]);
  expect(files.get('go.mod')).toBe('module lab\n\ngo 1.22\n');
  expect(files.get('p0/raft.go')).toContain('"lab/raftsim/labrpc"\ntester "lab/p1"');
  expect(files.get('p1/persister.go')).toContain('Stored(ps.raftstate, ps.snapshot)');
  expect(files.get('p1/raftsim_generated.go')).toContain(
    'func GetAnnotateTimestamp() (_ int64) { return }',
  );
});

test('a dependency keeps the requirements, with local replacements made absolute', () => {
  const sources = read({
    'go.mod': 'module m\ngo 1.21\nrequire example.com/x v1.0.0\nreplace example.com/x => ./x\n',
    'raft/raft.go': raft('"example.com/x/y"'),
    'raft/p.go': persister('raft', 'Save'),
  });
  const text = stage(sources, GUEST, true).files.get('go.mod');
  expect(text).toContain(
    `require example.com/x v1.0.0\nreplace example.com/x => ${JSON.stringify(join(sources.module!.root, 'x'))}`,
  );
});

test.each(['../util', 'util', 'course/src/util'])('without go.mod, "%s" is a sibling', (path) => {
  const { packages } = read({ 'raft/raft.go': raft(`"${path}"`), 'util/u.go': 'package util\n' });
  expect(packages[1]!.directory).toMatch(/util$/);
});

test.each([
  [{ 'raft/notes.txt': '' }, 'found no Go files'],
  [{ 'raft/a.go': 'package raft\n// func Make(\n' }, 'found no function Make'],
  [{ 'other/a.go': '' }, 'no such file or directory'],
  [{ 'raft/raft.go': raft('"os/exec"') }, 'raft.go:3: cannot import "os/exec": a simulated server'],
  [{ 'raft/raft.go': raft('"example.com/x"') }, 'no go.mod requires it'],
  [{ 'raft/raft.go': raft('"../gone"') }, 'there is no directory'],
  [{ 'raft/raft.go': raft() }, 'found no type Persister'],
])('%j is rejected: %s', (files, message) => {
  expect(() => stage(read(files), GUEST, true)).toThrow(message);
});

test('a release of Go in which a private name has changed is rejected', () => {
  const root = tree({ 'src/runtime/lock_wasip1.go': 'func whenIdle() {}' });
  expect(() => patchedLibrary({ version: 'go1.99', root })).toThrow(
    'go1.99 is not supported: runtime/lock_wasip1.go does not contain "func beforeIdle("',
  );
});
