import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { commandLines } from './failure-file.ts';

test.each([
  ['mine/raft.ts', '--peer'],
  ['mine/raft-sim.config.ts', '--config'],
])('the printed command loads %s with %s', (path, option) => {
  expect(commandLines({ name: 'mine', file: resolve(path) }, null, { file: 'a.json' })).toEqual([
    `  Step       npm run -s raft-sim -- step a.json ${option} ${path}`,
  ]);
});
