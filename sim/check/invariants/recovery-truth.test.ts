import { beforeAll, expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { raft } from '../../../raft/index.ts';
import { hostWal } from '../../../test/guests/files/mistakes.ts';
import { completePeer } from '../../peer/complete-peer.ts';
import { checkResults, NO_CHECK_COUNTS } from './catalogue.ts';

/** The last command in the log tells the storage what to get wrong when it is loaded. */
const DAMAGE = `
  const last = saved.log.at(-1);
  if (last?.command === 'lose the term') saved.term--;
  if (last?.command === 'lose the vote') saved.votedFor = null;
  if (last?.command === 'lose this') saved.log.pop();
  if (last?.command === 'change this') last.command = 'changed';
  await this.rewrite(saved);`;

let peer;

beforeAll(async () => {
  peer = await hostWal([['await this.rewrite(saved);', DAMAGE]]);
});

/** n1 leads term 1, and `isolated` servers miss the command. */
function proposed(command, isolated = []) {
  const cluster = new Cluster(peer, { servers: 3 });
  cluster.elect(1);
  for (const server of isolated) cluster.isolate(server);
  cluster.propose(1, command);
  cluster.settle();
  return cluster;
}

/** The code of the violation at the restart of a server, or null. */
function restart(cluster, server) {
  cluster.crash(server);
  try {
    cluster.restart(server);
    return null;
  } catch (error) {
    expect([error.property, error.violation.peer]).toEqual(['Recovery Truth', server]);
    return error.violation.code;
  }
}

test.each([
  ['a voter', 'lose the term', 2, [], 'forgot-term'],
  ['a leader', 'lose the term', 1, [], 'forgot-term'],
  ['a voter', 'lose the vote', 2, [], 'forgot-vote'],
  ['a leader', 'lose the vote', 1, [], 'forgot-vote'],
  ['a follower that has acknowledged it', 'lose this', 2, [], 'forgot-entries'],
  ['a leader that has committed it with one follower', 'lose this', 1, [3], 'lost-committed'],
  ['a leader whose followers both have it', 'lose this', 1, [], null],
  ['a leader that has not committed it', 'lose this', 1, [1], null],
  ['a leader that has not committed it', 'change this', 1, [1], 'changed-entry'],
  ['a follower', 'keep this', 2, [], null],
])('the restart of %s, after "%s"', (_, command, server, isolated, code) => {
  expect(restart(proposed(command, isolated), server)).toBe(code);
});

test('it does not apply to a peer without files, whose pass is therefore complete', () => {
  const statusFor = (each) =>
    checkResults(completePeer(each), NO_CHECK_COUNTS, []).find(
      ({ name }) => name === 'Recovery Truth',
    ).status;
  expect([statusFor(raft), statusFor(peer)]).toEqual(['not applicable', 'never triggered']);
});

test('a candidate has not promised its own vote', () => {
  const cluster = proposed('lose the vote');
  cluster.isolate(2);
  cluster.campaign(2);
  expect(cluster.view(2)).toMatchObject({ term: 2, votedFor: 2 });
  expect(restart(cluster, 2)).toBeNull();
  expect(cluster.view(2)).toMatchObject({ term: 2, votedFor: 0 });
});

test('a follower may lack an acknowledged entry once it has heard of a later leader', () => {
  const cluster = proposed('lose this');
  // The next leader's no-op does not arrive, so the command stays last in the log of n2.
  cluster.hold(({ kind, to }) => kind === 'AppendEntries' && to === 2);
  cluster.elect(3);
  expect(restart(cluster, 2)).toBeNull();
  expect(cluster.view(2).log.lastIndex).toBe(1);
});
