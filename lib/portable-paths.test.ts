/** @isolated */
import { resolve } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { portableText, relativePath } from './portable-paths.ts';

const LIBRARY = resolve('.');

function workIn(cwd, env = { HOME: '/home/me', TMPDIR: '/scratch/t/' }) {
  jest.spyOn(process, 'cwd').mockReturnValue(cwd);
  jest.replaceProperty(process, 'env', env);
}

afterEach(() => void jest.restoreAllMocks());

test.each([
  ['at f (/home/me/a b/r(1)/src/raft.ts:3:1)', 'at f (src/raft.ts:3:1)'],
  ["import 'file:///home/me/a%20b/r(1)/x.ts'", "import 'x.ts'"],
  ['in /home/me/a b/r(1).', 'in ..'],
  ['/home/me/a b/r(1)-old/x', '../r(1)-old/x'],
  [String.raw`"a\n/home/me/go/pkg/x"`, String.raw`"a\n~/go/pkg/x"`],
  ['a=/scratch/t/x,/tmp/y', 'a=$TMPDIR/x,$TMPDIR/y'],
  [`${LIBRARY}/dist/a.js:1:1`, 'node_modules/raft-sim/dist/a.js:1:1'],
  ['File "/usr/lib/python3.11/json/decoder.py", line 3', 'File ".../decoder.py", line 3'],
  ['\t/usr/local/go/src/runtime/panic.go:770 +0x1', '\t.../panic.go:770 +0x1'],
])('%j becomes %j, and stays so', (text, portable) => {
  workIn('/home/me/a b/r(1)');
  expect([portableText(text), portableText(portable)]).toEqual([portable, portable]);
});

test.each([
  'Cannot POST /raft/vote',
  "open '/data/wal/1.log'",
  'http://n1/tmp/a.js:1',
  'bad record at /srv/raft/wal.log:4096',
  'go.etcd.io/raft/v3@v3.7.0/log.go:12',
  '/tmpfile and /home/melanie',
])('%j stays', (text) => {
  workIn('/data/project');
  expect(portableText(text)).toBe(text);
});

test('the root is no folder to hide', () => {
  workIn('/', { HOME: '/' });
  expect(portableText('POST /vote')).toBe('POST /vote');
});

test('a path that must be opened becomes relative', () => {
  workIn('/home/me/a');
  expect(portableText('replay /home/me/f/x.json', ['/home/me/f/x.json'])).toBe(
    'replay ../f/x.json',
  );
});

test('Windows', () => {
  workIn(String.raw`C:\Users\me\a`, { USERPROFILE: String.raw`C:\Users\me` });
  const text = String.raw`C:\Users\me\a\src\x.ts:1 file:///C:/Users/me/a/y.ts "C:\\Users\\me\\z"`;
  expect(portableText(text)).toBe(String.raw`src\x.ts:1 y.ts "~\\z"`);
  expect([String.raw`C:\b\x`, 'D:/x'].map(relativePath)).toEqual(['../../../b/x', 'D:/x']);
});
