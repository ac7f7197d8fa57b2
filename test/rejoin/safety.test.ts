/** The disk of a follower is emptied only when no correct Raft can lose anything by it. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { run } from '../../api/run.ts';
import { mixedVersions } from '../../api/simulator.ts';
import { raft } from '../../raft/index.ts';
import { EventKind } from '../../sim/node/events.ts';
import { mayEmptyDisk } from '../../sim/world/empty-disk.ts';
import { simulate } from '../../sim/simulate.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';
import { errorOf } from '../error-of.ts';
import { second } from '../recovery/peers.ts';
import { violationIn } from '../violation-in.ts';
import { declaring, PURE } from './peers.ts';
import { foundRun } from '../found-seed.ts';

const PEER = declaring(raft);

/** n1 leads, and every server knows that its first entries are committed. */
function settled(peer = PEER, options = {}) {
  const cluster = new Cluster(peer, options);
  cluster.elect(1);
  cluster.propose(1, 'a');
  cluster.heartbeat(1, 2);
  return cluster;
}

function worldOf(cluster, peer = PEER) {
  const simulation = simulate({ peer, ...cluster.schedule() });
  simulation.run();
  return simulation;
}

function wipe(cluster, node = 3) {
  cluster.crash(node);
  cluster.execute({ do: 'restart', node, empty: true });
}

test('a follower of a settled cluster may be emptied, and the leader may not', () => {
  const world = worldOf(settled());
  expect([1, 2, 3].map((id) => mayEmptyDisk(world, id))).toEqual([false, true, true]);
  expect(mayEmptyDisk(worldOf(settled(raft), raft), 3)).toBe(false);
});

test.each([
  ['another server is down', (cluster) => cluster.crash(2)],
  [
    'it holds an entry that another server lacks',
    (cluster) => {
      cluster.isolate(2);
      cluster.propose(1, 'b');
      cluster.heartbeat(1, 2);
    },
  ],
  [
    'another server has that entry only in memory',
    (cluster) => {
      cluster.stall(2);
      cluster.propose(1, 'b');
      cluster.heartbeat(1, 2);
      expect(cluster.view(2).commitIndex).toBe(cluster.view(3).log.lastIndex);
    },
  ],
  [
    'another server knows no leader',
    (cluster) => {
      cluster.crash(2);
      cluster.restart(2);
    },
  ],
  ['another server campaigns', (cluster) => cluster.electionTimeout(2)],
  ['it has a later term itself', (cluster) => cluster.electionTimeout(3)],
])('its disk stays if %s', (_, disturb) => {
  const cluster = settled();
  disturb(cluster);
  expect(errorOf(() => wipe(cluster)).code).toBe('E_INAPPLICABLE');
});

test('its disk stays while a server outside the cluster follows no leader', () => {
  const peer = declaring(second());
  expect(
    mayEmptyDisk(
      worldOf(settled(peer, { servers: 4, bootstrap: { voters: [1, 2, 3], learners: [] } }), peer),
      3,
    ),
  ).toBe(false);
});

test('its disk stays until an entry is committed, or it could win the same term again', () => {
  const peer = declaring(second(VARIANTS['noop-on-demand']));
  const cluster = new Cluster(peer);
  // n2 learns of the term and its leader without voting in it.
  cluster.hold(({ to, kind }) => to === 2 && kind !== 'Append');
  cluster.elect(1);
  cluster.heartbeat(1);
  expect(cluster.view(2)).toMatchObject({ term: 1, leader: 1, votedFor: 0, commitIndex: 0 });
  expect(errorOf(() => wipe(cluster)).code).toBe('E_INAPPLICABLE');
});

test('a leader may lower the match index of any follower, if it declares that they rejoin', () => {
  const forgetting = (follower) => ({
    ...raft,
    view(state) {
      const view = raft.view(state);
      const isLate = view.role === 'leader' && view.log.lastIndex > 2;
      const lower = { ...view.progress?.[follower], matchIndex: 0 };
      return isLate ? { ...view, progress: view.progress.with(follower, lower) } : view;
    },
  });
  const checkOf = (follower) =>
    violationIn(() => {
      const cluster = settled(declaring(forgetting(follower)));
      wipe(cluster);
      cluster.propose(1, 'b');
    })?.property;
  expect([checkOf(3), checkOf(2)]).toEqual([undefined, undefined]);
  expect(violationIn(() => settled(forgetting(2)).propose(1, 'b')).property).toBe('Monotone Match');
});

test.each([
  [false, true],
  [true, false],
])(
  'on a timed network, a reply from before a restart with `empty` %s arrives: %s',
  (empty, arrives) => {
    const { schedule } = run(PEER, { scenario: 'calm', seed: 1, servers: 3 });
    const [sent, arrived] = [[], []];
    const observer = {
      onSend: (envelope) => void sent.push(envelope),
      onEvent: ({ event }) =>
        void (event.kind === EventKind.Deliver && arrived.push(event.ordinal)),
    };
    const simulation = simulate({ peer: PEER, ...schedule, observer });
    const isDue = () => sent.length > 0 && mayEmptyDisk(simulation, sent.at(-1).from);
    while (!isDue() && !simulation.ended) simulation.runTo(simulation.position + 1);
    const { from: node, number } = sent.at(-1);
    simulation.intervene({ kind: 'crash', node });
    simulation.intervene({ kind: 'boot', node, ...(empty && { empty }) });
    arrived.length = 0;
    simulation.runTo(simulation.position + 20);
    expect([simulation.ended, arrived.includes(number)]).toEqual([false, arrives]);
  },
);

test('mixed versions have the declaration only if all do', () => {
  const declares = (...versions) => mixedVersions(versions, () => 0).rejoinsEmpty;
  expect([declares(PEER, PEER), declares(PEER, raft), declares(raft, PEER)]).toEqual([
    true,
    false,
    false,
  ]);
});

const hidingLeader = (role) => (state) => {
  const view = raft.view(state);
  return view.role === role ? { ...view, leader: 0 } : view;
};

test('a leader need not show itself as the leader', () => {
  const peer = PURE['a Raft with leases']();
  const hiding = { ...peer, view: hidingLeader('leader') };
  const { verdict } = foundRun(
    'an emptied follower',
    200,
    (seed) => run(hiding, { seed }),
    ({ schedule }) => {
      const simulation = simulate({ peer: hiding, ...schedule });
      simulation.run();
      return simulation.ledger.emptiedFollower > 0;
    },
  );
  expect(verdict).toBe('pass');
});

test.each([
  [2, undefined],
  [3, 'Match Truth'],
])(
  'a leader that raises the match index to %i after the loss of 2 entries violates: %s',
  (index, check) => {
    const late = declaring({
      ...raft,
      view(state) {
        const view = raft.view(state);
        if (view.role !== 'leader') return view;
        const matchIndex = view.log.lastIndex > 2 ? index : 0;
        return {
          ...view,
          progress: view.progress.with(3, { matchIndex, nextIndex: matchIndex + 1 }),
        };
      },
    });
    const violation = violationIn(() => {
      const cluster = settled(late);
      wipe(cluster);
      cluster.isolate(3);
      cluster.propose(1, 'b');
    });
    expect(violation?.property).toBe(check);
  },
);

test.each([
  ["cannot read the storage 'blobs'", { storage: 'blobs' }],
  ['a follower must show its `leader`', { view: hidingLeader('follower') }],
])('the declaration is a usage error that says: %s', (reason, members) => {
  const { code, message } = errorOf(() =>
    run({ ...PEER, ...members }, { scenario: 'adaptive-5', seed: 2, servers: 3 }),
  );
  expect([code, message]).toEqual(['E_USAGE', expect.stringContaining(reason)]);
});
