import { expect, jest, test } from '@jest/globals';
import { recordsFolder } from './state-directory.ts';

test.each([
  [{ HOME: '/home/ann' }, '/home/ann/.local/state'],
  [{ HOME: '/home/ann', XDG_STATE_HOME: '/state' }, '/state'],
  [{ HOME: '/home/ann', XDG_CACHE_HOME: '/cache', LOCALAPPDATA: '/c' }, '/home/ann/.local/state'],
])('with %j, the records of campaigns are where released versions have put them', (env, state) => {
  jest.replaceProperty(process, 'env', env);
  jest.spyOn(process, 'cwd').mockReturnValue('/work/raft');
  expect(recordsFolder()).toBe(`${state}/raft-sim/campaigns/55b9ebb33259c63f`);
});
