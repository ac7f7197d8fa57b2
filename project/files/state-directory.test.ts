import { expect, jest, test } from '@jest/globals';
import { nameFor, recordsFolder } from './state-directory.ts';

test.each([
  [{ HOME: '/home/ann' }, '/home/ann/.local/state'],
  [{ HOME: '/home/ann', XDG_STATE_HOME: '/state' }, '/state'],
  [{ HOME: '/home/ann', XDG_CACHE_HOME: '/cache', LOCALAPPDATA: '/c' }, '/home/ann/.local/state'],
])('with %j, the records of campaigns are where released versions have put them', (env, state) => {
  jest.replaceProperty(process, 'env', env);
  expect(recordsFolder()).toBe(`${state}/raft-sim/campaigns/${nameFor(process.cwd())}`);
});

test('a directory keeps the name that released versions have given it', () => {
  expect(nameFor('/work/raft')).toBe('55b9ebb33259c63f');
});
