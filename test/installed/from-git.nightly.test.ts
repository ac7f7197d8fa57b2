/** A package from a git URL has no `dist/`: it is built as it is installed. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, jest, test } from '@jest/globals';
import { temporaryFolder } from '../temporary-folder.ts';
import { User } from './installed.ts';
import { followClassTutorial } from './tutorial.ts';

jest.setTimeout(600_000);

test('npm installs it from git, and the tutorial works', async () => {
  const user = new User(temporaryFolder());
  user.succeed(`npm install --prefer-offline git+${pathToFileURL(resolve('.')).href}`);
  expect(user.succeed('npx --no raft-sim list tests')).toContain('TestFigure82C');
  await followClassTutorial(user);
});
