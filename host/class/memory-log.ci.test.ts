import { expect, test } from '@jest/globals';
import { firstAlarm } from '../../test/first-alarm.ts';
import { replaySaved } from '../../test/guests/saved-runs.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { hostRaft } from '../host-raft.ts';
import { ASYNC_CLASS, hostEdited } from './testing.ts';

const showing = (members) =>
  hostEdited(
    temporaryFolder(),
    ASYNC_CLASS,
    [['log, snapshot: last, leader, commitIndex, matchIndex };', `${members} };`]],
    { showsLog: true },
  );

test.each([
  ['log', 'commitIndex, snapshot: last'],
  ['commitIndex', 'log, snapshot: last'],
])('`showsLog` without `%s` is a usage error', async (name, members) => {
  await expect(showing(members)).rejects.toMatchObject({
    code: 'E_USAGE',
    message: expect.stringContaining(`without \`${name}\``),
  });
});

test('a missing `snapshot` is named once the class has one', async () => {
  const { message } = firstAlarm(await showing('commitIndex, log'), 10);
  expect(message).toContain('show().snapshot is missing');
});

test('a class may cut its log before it takes the snapshot, while it applies entries', async () => {
  const peer = await hostRaft({
    entry: 'tools/mutants/class/adapter.ts',
    acknowledges: 'committed',
    showsLog: true,
  });
  for (const number of [1, 2, 3])
    expect(replaySaved(peer, `cuts-while-applying-${number}`).verdict).toBe('pass');
});
