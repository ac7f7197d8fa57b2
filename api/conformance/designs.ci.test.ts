/** The facts hold for Rafts that tick or declare another design, and still catch their bugs. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { createModernRaftPeer, modernRaft } from '../../raft/index.ts';
import type { AnyPeer } from '../../test/metamorphic/layer.ts';
import { withTicks } from '../../test/metamorphic/timers.ts';
import * as designs from '../../test/peers/designs.ts';
import { conformanceCases, type ConformanceCase } from './cases.ts';

/** Without `sendFailed`, the facts about lost and repeated messages apply too. */
function factsOf(peer: AnyPeer): ConformanceCase[] {
  const onDatagrams = { ...peer, inputs: ['read', 'transfer', 'reconfigure'] } as Peer;
  return conformanceCases(onDatagrams).filter(({ tier }) => tier === 'facts');
}

function ticking(peer: object): AnyPeer {
  return { ...withTicks(peer as AnyPeer), name: 'ticks' };
}

/** The facts treat the first three specially. */
const VARIANTS = [
  ticking(modernRaft),
  designs.applyingConfigurations(),
  designs.requestingSnapshots(),
  designs.storingCommit(),
  designs.countingUnstable(),
  designs.forwarding(),
  designs.keepingEntries(),
  designs.showingPreCandidates(),
  designs.stoppingWhenRemoved(),
];

const MISSING: Readonly<Record<string, readonly string[]>> = {
  'applied-configurations': [
    'a new leader changes nothing before it has committed an entry of its own',
  ],
  'requested-snapshots': ['a follower that lacks only the last entry of a snapshot gets it'],
};

test.each(VARIANTS)('every fact that applies holds with $name', (peer) => {
  const facts = factsOf(peer);
  const missing = facts.filter(({ expected }) => expected === 'missing').map(({ title }) => title);
  expect(missing).toEqual(MISSING[peer.name] ?? []);
  for (const { check } of facts) check();
});

test.each([
  ['a server votes once in a term', { mayVoteFor: () => true }],
  ['less than a majority elects nobody', { quorumSize: (size: number) => size >> 1 }],
  ['a change waits for the one before it', { isChangeOver: () => true }],
])('a ticking Raft can fail "%s"', (title, rules) => {
  const fact = factsOf(ticking(createModernRaftPeer(rules))).find((each) => each.title === title);
  expect(() => fact!.check()).toThrow(/Vote Once|Elected By Majority|One Change at a Time/);
});
