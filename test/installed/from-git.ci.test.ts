/** A package from a git URL has no `dist/`: it is built as it is installed. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../temporary-folder.ts';
import { User } from './installed.ts';

test('npm installs it from git, and builds it', () => {
  const user = new User(temporaryFolder());
  user.succeed(`npm install --prefer-offline git+${pathToFileURL(resolve('.')).href}`);
  expect(user.succeed('npx --no raft-sim list tests')).toContain('TestFigure82C');
});
