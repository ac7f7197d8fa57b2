/** Selects the test files of the folders that have changed since a revision. */
import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';

/**
 * The paths that differ between `revision` and the working tree at `root`, including untracked files
 * and both names of a moved file. Throws Error if Git does not know the revision.
 */
export function changedFiles(root: string, revision: string): readonly string[] {
  const git = (...args: readonly string[]): string[] =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' })
      .split('\0')
      .filter((path) => path !== '');
  return [
    ...git('diff', '-z', '--name-only', '--no-renames', revision, '--'),
    ...git('ls-files', '-z', '--others', '--exclude-standard'),
  ];
}

/**
 * Those of `tests` that are in the same folder as a changed file. If a folder has no tests, as with
 * fixtures, the nearest folder above it that has some takes its place. All paths start at the root.
 */
export function testsBeside(
  changed: readonly string[],
  tests: readonly string[],
): readonly string[] {
  const tested = new Set(tests.map((path) => posix.dirname(path)));
  const testedFolderOf = (path: string): string => {
    const folder = posix.dirname(path);
    return folder === '.' || tested.has(folder) ? folder : testedFolderOf(folder);
  };
  const folders = new Set(changed.map(testedFolderOf));
  return tests.filter((path) => folders.has(posix.dirname(path))).toSorted();
}
