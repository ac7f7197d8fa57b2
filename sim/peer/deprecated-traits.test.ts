import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { rulesFor } from '../check/invariants/rules.ts';
import { completePeer } from './complete-peer.ts';

test('a complete peer still has the members that 0.5.0 published', () => {
  const recogniser = () => null;
  const adapterTraits = {
    notes: ['learned'],
    stalledBecause: 'no leader',
    recogniser,
    longestElectionUs: 7,
    initialMembers: 'voters',
    isBlocking: true,
  } as const;
  const peer = completePeer({
    ...raft,
    adapterTraits: { ...adapterTraits, hidden: { 'applied index': 'why' } },
  });
  expect(peer.unchecked).toEqual({ 'Monotone Applied': 'why' });
  expect([
    peer.adapterNotes,
    peer.obstacle,
    peer.recogniser,
    peer.longestElectionUs,
    peer.initialMembers,
    peer.makesCalls,
  ]).toEqual(Object.values(adapterTraits));
  expect(completePeer(raft).adapterNotes).toBeUndefined();
});

test('rulesFor still reads `unchecked` from its argument', () => {
  const peer = { ...completePeer(raft), unchecked: { 'Vote Once': 'no claims' } };
  expect(rulesFor({}, peer).unwatched).toContainEqual({ name: 'Vote Once', why: 'state-hidden' });
});

test.each(['postgres', { notes: 5, unchecked: { 'Vote Once': 'no' } }])(
  "a peer's own field `adapter` means nothing to the simulator: %j",
  (adapter) => {
    const peer = completePeer({ ...raft, adapter } as typeof raft);
    expect(rulesFor({}, peer)).toEqual(rulesFor({}, completePeer(raft)));
    expect(peer.adapterNotes).toBeUndefined();
  },
);
