/** @isolated */
import { expect, jest, test } from '@jest/globals';
import childProcess from 'node:child_process';
import { commitUnderTest } from '../files/commit.ts';
import { planTrial, runChild } from './child.ts';

test.each([
  ['source lines', () => runChild(new Uint8Array(), []), '60 s'],
  ['the trial of a command', () => planTrial(['1'])(), '30 s'],
  ['the commit', () => commitUnderTest({}), '5 s'],
])('a warning names the time limit that has cost a report %s', (_, find, limit) => {
  delete process.env.RAFT_SIM_TRACING;
  jest
    .spyOn(childProcess, 'spawnSync')
    .mockReturnValue({ status: null, error: { code: 'ETIMEDOUT' } });
  const warning = jest.spyOn(process, 'emitWarning').mockReturnValue();
  expect(find()).toBeUndefined();
  expect(warning.mock.lastCall).toMatchObject([
    expect.stringContaining(limit),
    { code: 'RAFT_SIM_TIME_LIMIT' },
  ]);
});
