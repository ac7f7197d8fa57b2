// @isolated: it changes the current directory.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { impliedOptions } from './current-folder.ts';

const USES_NETWORK = 'package p\nimport (\n\t"6.5840/labrpc"\n)\n';
const schedule = (peer) => JSON.stringify({ format: 'raft-sim/schedule', peer });
const trace = (peer) => JSON.stringify({ format: 'raft-sim/trace', peer });
const testRun = (directory) => JSON.stringify({ format: 'raft-sim/go-test-run', directory });

const journal = (peer) => JSON.stringify({ format: 'raft-sim/campaign', peer });
const RAFT = `${USES_NETWORK}func Make() {}\n`;
const SCRIPT = "import type { LabRaft } from 'raft-sim/lab';\nclass Raft {\n  getState() {}\n}\n";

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
  'course/src/main/mrworker.go': 'package main\n',
  'course/src/raft1/failures/a.json': schedule({ name: 'go', file: '.' }),
  'course/results/1/a.journal': journal({ name: 'go', code: 'ab12' }),
  'course/built-in/a.journal': journal({ name: 'raft' }),
  'module/src/go.mod': '',
  'module/src/consensus/a.go': RAFT,
  'module/src/main/main.go': '',
  'repository/labs/src/raft/raft.go': RAFT,
  'two/raft/raft.go': RAFT,
  'two/raft copy/raft.go': RAFT,
  'two/a.json': schedule({ name: 'go', file: '../raft' }),
  'scripts/plain/mine/node.ts': SCRIPT,
  'scripts/plain/mine/node.test.ts': SCRIPT,
  'scripts/configured/mine/raft.ts': SCRIPT,
  'scripts/configured/mine/raft-sim.config.ts': '',
  'scripts/configured/a.json': schedule({ name: 'make', file: 'raft-sim.config.ts' }),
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

test.each([
  ['course/src/raft1', 'lab 3A', '--peer ../raft1'],
  ['course/src/kvraft1/rsm', 'lab', '--peer ../rsm'],
  ['skeleton', 'lab', '--peer ../skeleton'],
  ['unrelated', 'lab', null],
  ['course/src', 'lab 3A', '--peer raft1'],
  ['course', 'fuzz --scenario lab-3', '--peer src/raft1'],
  ['course', 'mcp 7', '--peer src/raft1'],
  ['course/src/labrpc', 'fuzz', '--peer ../raft1'],
  ['course/src/main', 'step 7', '--peer ../raft1'],
  ['course/src/raft1/failures', 'bisect a.json', '--peer ..'],
  ['course/src', 'replay raft1/own.json', '--peer raft1'],
  ['course/src/kvraft1/rsm', 'replay ../../raft1/own.json', '--peer ../../raft1'],
  ['course/src/raft1', 'replay service.json', '--peer ../kvraft1/rsm'],
  ['course', 'merge results', '--peer src/raft1'],
  ['course', 'merge built-in', null],
  ['course', 'fuzz --scenario canary', null],
  ['repository', 'fuzz', '--peer labs/src/raft'],
  ['module', 'fuzz', '--peer src/consensus'],
  ['module/src/main', 'fuzz', '--peer ../consensus'],
  ['two', 'replay a.json', '--peer raft'],
  ['two/raft', 'fuzz', '--peer ../raft'],
  ['scripts/plain', 'fuzz', '--peer mine/node.ts'],
  ['scripts/plain/mine', 'lab', '--peer node.ts'],
  ['scripts/configured', 'fuzz', '--config mine/raft-sim.config.ts'],
  ['scripts/configured', 'replay a.json', '--config mine/raft-sim.config.ts'],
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
  'replay',
  'list',
])('%s does not load the package', (line) => {
  expect(impliedIn('course/src/raft1', line)).toBeNull();
});

test('a command that cannot choose between solutions lists them', () => {
  expect(errorOf(() => impliedIn('two', 'fuzz'))).toMatchObject({
    code: 'E_USAGE',
    expected: "one of --peer raft, --peer 'raft copy'",
  });
});

test('the sources of raft-sim are no solution', () => {
  expect(impliedOptions(['fuzz'])).toBeNull();
});
