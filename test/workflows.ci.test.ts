/** Checks the GitHub workflows of this repository. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { createLinter } from 'actionlint';
import { stepsOf } from './workflow.ts';

test.each([
  ['ci.yml', '.ci/run ${{ matrix.part }}'],
  ['long.yml', '.ci/long'],
])('%s passes actionlint and runs %s', async (name, command) => {
  const workflow = readFileSync(`.github/workflows/${name}`, 'utf8');
  expect((await createLinter())(workflow, name)).toEqual([]);
  expect(stepsOf(workflow).at(-1)!.command).toBe(command);
});
