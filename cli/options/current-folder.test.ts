// @isolated: it changes the current directory.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { checkoutWarning, impliedOptions } from './current-folder.ts';

const USES_NETWORK = 'package p\nimport (\n\t"6.5840/labrpc"\n)\n';
const schedule = (peer) => JSON.stringify({ format: 'raft-sim/schedule', peer });
const trace = (peer) => JSON.stringify({ format: 'raft-sim/trace', peer });
const testRun = (directory) => JSON.stringify({ format: 'raft-sim/go-test-run', directory });

const root = temporaryFolder();
for (const [path, text] of Object.entries({
  'course/src/labrpc/labrpc.go': 'package labrpc\n',
  'course/src/raft1/raft.go': `${USES_NETWORK}func Make() {}\n`,
  'course/src/raft1/raft_test.go': '',
  'course/src/raft1/built-in.json': schedule({ name: 'raft' }),
  'course/src/raft1/own.json': schedule({ name: 'go', file: 'src/raft1' }),
  'course/src/raft1/other.json': schedule({ name: 'raft', file: 'peer.ts' }),
  'course/src/raft1/built-in.jsonl': trace({ name: 'raft' }),
  'course/src/raft1/own.jsonl': trace({ name: 'go', file: '../raft1' }),
  'course/src/raft1/old.jsonl': trace({ name: 'go' }),
  'course/src/raft1/test.json': testRun('../raft1'),
  'course/src/raft1/service.json': testRun('../rsm'),
  'course/src/kvraft1/rsm/rsm_test.go': 'package p\nimport tester "6.5840/tester1"\n',
  'course/src/mr/mr_test.go': 'package mr\n',
  'skeleton/raft.go': 'package p\nimport "../labrpc"\nfunc Make() {}\n',
  'unrelated/a.go': 'package a\nfunc Make() {}\n',
  'unrelated/a_test.go': 'package a\n',
})) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

const home = process.cwd();
afterEach(() => process.chdir(home));

function impliedIn(folder, line) {
  process.chdir(join(root, folder));
  return impliedOptions(line.split(' '))?.join(' ') ?? null;
}

function warningIn(folder, line) {
  process.chdir(join(root, folder));
  return checkoutWarning(line.split(' '))
    .slice(1)
    .map((each) => /(?:lab|fuzz) --peer.*/.exec(each)[0]);
}

test.each([
  ['course/src/raft1', 'lab 3A', '--peer ../raft1 --own-tests'],
  ['course/src/kvraft1/rsm', 'lab', '--peer ../rsm --own-tests'],
  ['skeleton', 'lab', '--peer ../skeleton'],
  ['unrelated', 'lab', null],
  ['course/src', 'lab', null],
])('in %s, %s implies %s', (folder, line, options) => {
  expect(impliedIn(folder, line)).toBe(options);
});

test.each([
  'fuzz',
  'fuzz --scenario lab-3',
  'fuzz --scenario chaos --known built-in.json',
  'replay lab-3:7',
  'step 7',
  'shrink 7 -o built-in.json',
  'explore own.json',
  'replay test.json',
  'replay own.jsonl',
  'export shiviz old.jsonl',
])('%s tests the package', (line) => {
  expect(impliedIn('course/src/raft1', line)).toBe('--peer ../raft1');
});

test.each([
  'fuzz --scenario canary',
  'fuzz --seeds=canary:1..5',
  'fuzz --resume built-in.json',
  'replay canary:7',
  'replay built-in.json --from 3',
  'replay other.json',
  'replay built-in.jsonl',
  'replay service.json',
  'replay',
  'list',
])('%s does not load the package', (line) => {
  expect(impliedIn('course/src/raft1', line)).toBeNull();
});

test('elsewhere in a checkout, a warning has the commands for each package', () => {
  expect(warningIn('course', 'fuzz')).toEqual([
    'lab --peer src/kvraft1/rsm',
    'lab --peer src/raft1 --own-tests',
    'fuzz --peer src/raft1',
  ]);
  expect(warningIn('course/src/mr', 'lab')).toContain('fuzz --peer ../raft1');
  expect(warningIn('course', 'fuzz --scenario canary')).toEqual([]);
  expect(warningIn('unrelated', 'fuzz')).toEqual([]);
});
