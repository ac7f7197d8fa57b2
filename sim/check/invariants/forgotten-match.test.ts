/** A leader may forget the match index of a removed server, which may come back with an empty disk. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { DESIGNS } from '../../../test/generated-peers/designs.ts';
import { second } from '../../../test/recovery/peers.ts';
import { all, redefine, replace } from '../../../tools/mutants/edits.ts';

const KEEPS_PROGRESS = replace('initial) : null', 'initial) : progressOf(state, id)');

/** The leader resets its progress for n3 in each step in which `condition` becomes true. */
const resetsWhen = (condition) =>
  all(
    KEEPS_PROGRESS,
    redefine(
      'handle(server, input)',
      `const { state } = server;
      const has = (index) => Object.values(configurationAt(state, index).value).flat().includes(3);
      const holds = () => ${condition};
      const held = holds();
      original(server, input);
      if (state.role === 'leader' && !held && holds())
        updateProgress(state, 3, { matchIndex: 0, nextIndex: lastIndex(state) + 1, busy: false });`,
    ),
  );

const REMOVAL = { voters: [1, 2], learners: [] };
const AS_VOTER = { voters: [1, 2, 3], learners: [] };
const AS_LEARNER = { voters: [1, 2], learners: [3] };

/** n1 leads three servers, and completes each change in turn. */
function changing(peer, ...changes) {
  const cluster = new Cluster(peer);
  cluster.elect(1);
  cluster.heartbeat(1, 2);
  for (const [at, change] of changes.entries()) {
    cluster.ask(1, { type: 'reconfigure', id: `change${at}`, ...change });
    cluster.heartbeat(1, 3);
  }
  return cluster;
}

function expectCaughtUp(cluster) {
  const { progress, log } = cluster.view(1);
  expect([log.lastIndex, progress[3].matchIndex]).toEqual([3, 3]);
}

test.each([
  ['appends its removal', '!has(lastIndex(state))', AS_VOTER],
  ['commits its removal', '!has(state.commitIndex)', AS_VOTER],
  ['applies its removal', '!has(state.lastApplied)', AS_VOTER],
  ['adds it as a voter', 'has(lastIndex(state))', AS_VOTER],
  ['adds it as a learner', 'has(lastIndex(state))', AS_LEARNER],
  ['commits its addition', 'has(state.commitIndex)', AS_VOTER],
  ['applies its addition', 'has(state.lastApplied)', AS_LEARNER],
])('a leader may reset the match index of a server when it %s', (_, condition, addition) => {
  expectCaughtUp(changing(second(resetsWhen(condition)), REMOVAL, addition));
});

test('a leader may reset it when the server begins to catch up', () => {
  const peer = second(DESIGNS['catches-up-first'], resetsWhen('state.joining !== null'));
  expectCaughtUp(changing(peer, REMOVAL, AS_VOTER));
});

test.each([
  ['shows no configuration', 'log', replace('configuration: state.configuration,', '')],
  ['keeps its log in blobs', 'blobs', DESIGNS.blobs],
])('a leader that %s may reset it too', (_, storage, edit) => {
  const peer = { ...second(resetsWhen('has(state.commitIndex)'), edit), storage };
  expectCaughtUp(changing(peer, REMOVAL, AS_VOTER));
});

test('a leader may remove a server and add it again in one step', () => {
  const replaces = redefine(
    'onReconfigure(server, id, configuration)',
    `const { term } = server.state;
    appendOwn(server, { term, kind: 'config', configuration: { ...configuration, learners: [] } });
    accept(server, id, { term, kind: 'config', configuration });`,
  );
  const cluster = new Cluster(second(replaces), { without: ['One Change at a Time'] });
  cluster.elect(1);
  cluster.heartbeat(1, 2);
  expect(cluster.view(1).progress[3].matchIndex).toBe(1);
  cluster.ask(1, { type: 'reconfigure', id: 'replace', ...AS_LEARNER });
  expect(cluster.view(1).progress[3].matchIndex).toBe(0);
});

test('a leader may reset it at the first reply of the server, after a snapshot has replaced both changes', () => {
  const hears = redefine(
    'onReply(server, from, reply)',
    `const { state } = server;
    if (from === 3 && state.snapshot.index > 0 && !state.isHeard) state.isHeard = true;
    else original(server, from, reply);`,
  );
  const cluster = changing(second(hears, resetsWhen('state.isHeard')), REMOVAL);
  cluster.isolate(3);
  cluster.ask(1, { type: 'reconfigure', id: 'add', ...AS_VOTER });
  cluster.heartbeat(1, 2);
  cluster.snapshot(1);
  expect([cluster.view(1).log.snapshotIndex, cluster.view(1).progress[3].matchIndex]).toEqual([
    3, 1,
  ]);
  cluster.heal();
  cluster.heartbeat(1, 3);
  expectCaughtUp(cluster);
});

test.each([
  ['that only loses its vote', '!isVoter(state, 3)', [AS_LEARNER]],
  ['when another one is removed', '!isVoter(state, 2)', [{ voters: [1, 3], learners: [] }]],
  ['that has long been back', 'lastIndex(state) > 3', [REMOVAL, AS_LEARNER, AS_VOTER]],
])('a leader may not reset the match index of a server %s', (_, condition, changes) => {
  expect(() => changing(second(resetsWhen(condition)), ...changes)).toThrow(/Monotone Match/);
});
