/** The snapshots of a class and their replies, which no trial run has. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { violationIn } from '../../test/violation-in.ts';
import { ASYNC_CLASS, hostEdited } from './testing.ts';

const folder = temporaryFolder();
const INSTALL = 'await this.compact(snapshot);\n      this.restore(snapshot);\n    }';
const REPLY = '\n    return { term: this.term, success: true };';

/** Replaces the installation of a snapshot and the reply to it. */
const installing = (code, reply = '{ term: this.term, success: true }') => [
  INSTALL + REPLY,
  `${code}\n}\nreturn ${reply};`,
];
const UNAWAITED = `void this.options.storage.saveSnapshot(snapshot); this.log = []; this.restore(snapshot);`;

/** n3 misses a whole snapshot's entries, and is then sent that snapshot by the leader of term 2. */
async function afterCatchUp(edits, options = {}) {
  const peer = await hostEdited(folder, ASYNC_CLASS, edits, options);
  const cluster = new Cluster(peer);
  const violation = violationIn(() => {
    cluster.elect(1);
    cluster.hold(({ from, to }) => from === 1 && to === 3);
    const away = cluster.hold(({ from, to }) => from === 2 && to === 3);
    for (let i = 0; i < 21; i++) cluster.propose(1, i + 1);
    cluster.settle();
    cluster.heartbeat(1);
    cluster.elect(2);
    cluster.release(away);
    cluster.heartbeat(2, 3);
  });
  const decisions = JSON.stringify(cluster.schedule().decisions);
  if (violation === null) expect(decisions).toContain('InstallSnapshotReply');
  return { peer, cluster, violation };
}

test('a correct installation passes', async () => {
  const { cluster, violation } = await afterCatchUp([]);
  expect([violation, cluster.hasSnapshot(3)]).toEqual([null, true]);
});

test('a follower may restore a snapshot while its write waits behind another', async () => {
  const { cluster, violation } = await afterCatchUp([
    installing(`
      const { storage } = this.options;
      const before = storage.saveVote(this.term, this.votedFor);
      this.log = [];
      this.restore(snapshot);
      await before;
      await storage.saveSnapshot(snapshot);`),
  ]);
  expect([violation, cluster.hasSnapshot(3)]).toEqual([null, true]);
});

test.each([
  ['has not stored', installing('')],
  ['is still writing', installing(UNAWAITED)],
  ['is still writing, with only its term', installing(UNAWAITED, '{ term: this.term }')],
])('a follower must not acknowledge a snapshot that it %s', async (_, edit) => {
  const { peer, cluster, violation } = await afterCatchUp([edit]);
  expect(violation).toMatchObject({ property: 'Effect Ordering', peer: 3 });
  const schedule = cluster.schedule();
  const config = { ...schedule.config, without: ['Snapshot Claims'] };
  expect(runSchedule(peer, { ...schedule, config }).violation?.property).not.toBe(
    'Effect Ordering',
  );
});

test.each([
  ['a refusal', installing(UNAWAITED, '{ term: this.term, success: false }')],
  ['an empty reply', installing(UNAWAITED, 'null')],
  ['a bare term without a write', installing('', '{ term: this.term }')],
])('%s acknowledges nothing', async (_, edit) => {
  expect((await afterCatchUp([edit])).violation).toBeNull();
});

test('consent to a part of a snapshot acknowledges nothing', async () => {
  const { violation } = await afterCatchUp([
    installing(''),
    ["'InstallSnapshot', term, snapshot }", "'InstallSnapshot', term, snapshot, done: false }"],
    ['prevLogTerm === undefined ? snapshot.index :', 'prevLogTerm === undefined ? 0 :'],
  ]);
  expect(violation).toBeNull();
});

test('a snapshot must carry a term that its sender has led', async () => {
  const edit = ["'InstallSnapshot', term,", "'InstallSnapshot', term: snapshot.term,"];
  expect((await afterCatchUp([edit])).violation).toMatchObject({
    property: 'Only Leaders Replicate',
    facts: { server: 2, term: 1 },
  });
});

test('a follower must keep its timer after an installation', async () => {
  const edit = [INSTALL, INSTALL.replace(/}$/, 'clearTimeout(this.timer); }')];
  expect((await afterCatchUp([edit], { rules: ['Voter Keeps Timer'] })).violation).toMatchObject({
    property: 'Voter Keeps Timer',
    facts: { server: 3 },
  });
});
