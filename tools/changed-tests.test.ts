import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { writeFiles } from '../test/write-files.ts';
import { changedFiles, testsBeside } from './changed-tests.ts';

test('committed, moved, edited and untracked files have changed, but ignored ones have not', () => {
  const root = temporaryFolder();
  const settings = ['user.name=A', 'user.email=a@example.com', 'commit.gpgsign=false'];
  const git = (...args) =>
    execFileSync('git', [...settings.flatMap((each) => ['-c', each]), ...args], { cwd: root });
  const commit = (files) => {
    writeFiles(root, files);
    git('add', '.');
    git('commit', '-m', 'Change');
  };
  git('init', '-q');
  commit({ '.gitignore': 'ignored', same: '1', edited: '2', from: '3' });
  commit({ 'a/committed': '4' });
  git('mv', 'from', 'to');
  writeFiles(root, { edited: '5', 'b/née': '6', ignored: '7' });
  expect(changedFiles(root, 'HEAD~')).toEqual(['a/committed', 'edited', 'from', 'to', 'b/née']);
  expect(() => changedFiles(root, 'unknown')).toThrow('unknown');
});

test.each([
  ['a/x.ts', ['a/x.test.ts', 'a/y.nightly.test.ts']],
  ['a/b/fixtures/old/x.json', ['a/b/x.test.ts']],
  ['README.md', []],
])('a change of %s selects %j', (path, expected) => {
  const tests = ['a/x.test.ts', 'a/y.nightly.test.ts', 'a/b/x.test.ts', 'ab/x.test.ts'];
  expect(testsBeside([path], tests)).toEqual(expected);
});
