/** A class's `matchIndex` may forget a removed server, like the progress of a pure peer. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { hostEdited, SYNC_CLASS } from './testing.ts';

test('a class may reset the match index of a server when it commits its addition', async () => {
  const next = 'const { data } = this.log[this.commitIndex++]!;';
  const peer = await hostEdited(
    temporaryFolder(),
    ['test/guests/operated-adapter.ts', ...SYNC_CLASS],
    [
      ['raft.matchIndex[name] = 0;', 'raft.joiner = name;'],
      [next, `${next} if (this.joiner) this.matchIndex[this.joiner] = 0; this.joiner = null;`],
    ],
  );
  const cluster = new Cluster(peer);
  const change = (voters) =>
    cluster.ask(1, { type: 'reconfigure', id: voters.join(), voters, learners: [] });
  cluster.elect(1);
  cluster.settle();
  change([1, 2]);
  cluster.settle();
  cluster.isolate(3);
  change([1, 2, 3]);
  expect(cluster.view(1).progress[3].matchIndex).toBe(1);
  cluster.settle();
  expect(cluster.view(1).progress[3].matchIndex).toBe(0);
});
