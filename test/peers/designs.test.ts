/** Each declared design passes when it is correct, and is caught when it makes its own mistakes. */
import { describe, expect, test } from '@jest/globals';
import { DESIGN_CHOICES, type Effect, type Peer } from '../../contract/index.ts';
import { modernRaft } from '../../raft/index.ts';
import { withClients } from '../../scenarios/subject.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { alarmsOf } from '../metamorphic/alarms.ts';
import { layered, type AnyPeer } from '../metamorphic/layer.ts';
import { sized } from '../tier.ts';
import {
  applyingConfigurations,
  countingUnstable,
  forwarding,
  keepingEntries,
  requestingSnapshots,
  showingPreCandidates,
  stoppingWhenRemoved,
  storingCommit,
} from './designs.ts';
import { ciTest } from '../tiered-test.ts';

const modern = modernRaft as unknown as AnyPeer;

const CORRECT = [
  applyingConfigurations(),
  storingCommit(),
  countingUnstable(),
  forwarding(),
  requestingSnapshots(),
  keepingEntries(),
  showingPreCandidates(),
  stoppingWhenRemoved(),
];

function alarms(peer: AnyPeer, first: number, count = 1): string[] {
  return alarmsOf([withClients(peer)], first, count);
}

function led(peer: AnyPeer, servers = 3, without?: string[]): Cluster<unknown, { type: string }> {
  const cluster = new Cluster(peer, { servers, options: { checkQuorum: false }, without });
  cluster.elect(1);
  cluster.heartbeat(1);
  return cluster;
}

test('every design has a variant', () => {
  // The designs that are named here have tests of their own.
  expect([
    ...CORRECT.flatMap(({ design }) => design),
    'blocking-writes',
    'fault-free-progress',
    'unique-ids',
  ]).toEqual(DESIGN_CHOICES);
});

ciTest.each(CORRECT)('the correct variant with $name raises no alarm', (peer) => {
  const seeds = sized(3, 15);
  expect(alarmsOf([withClients(peer as Peer)], 1, seeds, true)).toEqual([]);
});

test.each([
  [
    'uses a configuration when appended',
    { ...modern, design: ['applied-configurations'] },
    2,
    'has not committed the one it uses',
  ],
  [
    'changes before it has applied',
    applyingConfigurations('changes before it has applied'),
    68,
    'while it still used',
  ],
  [
    'campaigns before it has applied',
    applyingConfigurations('campaigns before it has applied'),
    30,
    'need not overlap',
  ],
  [
    'stores its last index as committed',
    storingCommit('stores its last index'),
    9,
    'Commit Durability',
  ],
  [
    'ignores its stored commit index',
    storingCommit('ignores it'),
    2,
    'restarted with commit index 0',
  ],
  ['applies an unstable entry', countingUnstable('applies at once'), 1, 'Commit Durability'],
  ['reveals an unstable commit', countingUnstable('sends at once'), 30, 'Commit Durability'],
  [
    'guesses the index of a forwarded proposal',
    forwarding('guesses the index'),
    3,
    'Linearizability',
  ],
  [
    'mislabels a requested snapshot',
    requestingSnapshots('keeps the index of its request'),
    1,
    'Snapshot Truth',
  ],
  [
    'keeps a conflicting log',
    keepingEntries('keeps a conflicting log'),
    71,
    'State Machine Safety',
  ],
  [
    'raises its term for a pre-vote',
    showingPreCandidates('raises its term'),
    2,
    'Pre-Vote Keeps Term',
  ],
  [
    'stops before its removal commits',
    stoppingWhenRemoved('stops before the commit'),
    2,
    'Stop After Removal',
  ],
  [
    'stops before it has joined',
    stoppingWhenRemoved('stops before it has joined'),
    8,
    'Stop After Removal',
  ],
] as const)('a server that %s is caught', (_, peer, seed, words) => {
  expect(alarms(peer, seed)).toEqual([expect.stringContaining(words)]);
});

describe('without the declaration', () => {
  test.each([
    [applyingConfigurations(), 2, /Configuration Truth|One Change/],
    [countingUnstable(), 2, /Match Truth|Commit Durability/],
  ] as const)('a correct variant fails (%#)', (peer, seed, words) => {
    const [alarm] = alarms({ ...peer, design: [] }, seed);
    expect(alarm).toMatch(words);
  });

  test.each([
    [keepingEntries(), 1, 'trailing-entries'],
    [storingCommit(), 2, 'stored-commit'],
  ] as const)('a correct variant is told what to declare (%#)', (peer, seed, design) => {
    expect(() => alarms({ ...peer, design: [] }, seed)).toThrow(
      expect.objectContaining({ code: 'E_USAGE', hint: expect.stringContaining(design) }),
    );
  });

  test.each<Effect>([
    { type: 'stop' },
    { type: 'requestSnapshot' },
    { type: 'proposalForwarded', id: 'c1.1', leader: 2 },
  ])('$type is a usage error', (effect) => {
    const peer = layered(modern, {
      initial: {},
      onInput: ({ effects }) => void effects.push(effect),
    });
    expect(() => new Cluster(peer).timeout(1)).toThrow(
      expect.objectContaining({ code: 'E_USAGE', path: 'design' }),
    );
  });
});

ciTest('a forwarded proposal completes where it was made, and later reads must reflect it', () => {
  const stale = layered(forwarding(), {
    initial: {},
    onInput(turn, input) {
      if (input.type === 'read') turn.effects.push({ type: 'readReady', id: input.id, index: 0 });
      else turn.step(input);
    },
  });
  const cluster = led(stale, 3, ['Read Quorum']);
  cluster.isolate(3);
  expect(cluster.propose(2, 'a')).toBeNull();
  cluster.settle();
  // Only the leader has applied it, and no client waits there.
  cluster.ask(3, { type: 'read', id: 'before' });
  cluster.heartbeat(1);
  expect(() => cluster.ask(3, { type: 'read', id: 'after' })).toThrow('Fresh Reads');
});

test('a requested snapshot arrives without a decision of the test', () => {
  const cluster = led(requestingSnapshots());
  cluster.propose(1, 'a');
  cluster.settle();
  expect(cluster.view(1).log.snapshotIndex).toBe(2);
});

test('kept entries and the stored commit index survive a crash', () => {
  const [keeping, storing] = [led(keepingEntries(), 1), led(storingCommit(), 1)];
  for (const cluster of [keeping, storing]) {
    for (const command of 'abcdef') cluster.propose(1, command);
    cluster.settle();
    if (cluster === keeping) cluster.snapshot(1);
    cluster.settle();
    cluster.crash(1);
    cluster.restart(1);
  }
  expect(keeping.view(1).log).toMatchObject({ snapshotIndex: 4, lastIndex: 7 });
  expect(keeping.view(1).log.entryAt(5)?.command).toBe('d');
  expect(storing.view(1).commitIndex).toBe(7);
});

test('a server that stops is down, and the operator does not add it again', () => {
  const cluster = led(stoppingWhenRemoved());
  cluster.ask(1, { type: 'reconfigure', id: 'remove', voters: [2, 3], learners: [] });
  cluster.settle();
  expect(cluster.isUp(1)).toBe(false);
  cluster.elect(2);
  cluster.ask(2, { type: 'reconfigure', id: 'add', voters: [1, 2], learners: [3] });
  expect(cluster.view(2).configuration).toEqual({ voters: [2], outgoing: [], learners: [3] });
});
