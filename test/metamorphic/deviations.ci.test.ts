/** A legitimate design must never be named as the cause of a failure. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { modernRaft } from '../../raft/index.ts';
import { findDeviation } from '../../record/cause/deviations.ts';
import { Steps } from '../../record/cause/steps.ts';
import { Recording } from '../../record/recording.ts';
import { portfolio } from '../../search/strategies/portfolio.ts';
import { adaptToPeer } from '../../sim/faults/adapt-to-peer.ts';
import * as designs from '../peers/designs.ts';
import { sized } from '../tier.ts';
import { withTicks } from './timers.ts';
import { WRAPPERS } from './wrappers.ts';

const PEERS: readonly (readonly [string, Peer])[] = [
  ...WRAPPERS.map(({ name, wrap }) => [name, wrap(modernRaft)] as const),
  ['declared ticks', withTicks(modernRaft)],
  ['applied configurations', designs.applyingConfigurations()],
  ['stored commit', designs.storingCommit()],
  ['unstable log', designs.countingUnstable()],
  ['forwarded proposals', designs.forwarding()],
  ['requested snapshots', designs.requestingSnapshots()],
  ['trailing entries', designs.keepingEntries()],
  ['pre-candidates', designs.showingPreCandidates()],
  ['stopping when removed', designs.stoppingWhenRemoved()],
];

test.each(PEERS.map(([name, peer], i) => [name, peer, i] as const))(
  'no step deviates from Raft with %s',
  (_name, peer, place) => {
    const count = sized({ check: 3, nightly: 300 });
    for (let low = place * count + 1; low <= (place + 1) * count; low++) {
      const seed = { high: 0, low };
      const drawn = adaptToPeer(peer, seed, portfolio.draw(seed, 2 + (low % 4)));
      const steps = new Steps(
        new Recording(peer, { scenario: 'designs', seed, ...drawn }, { strict: false }),
      );
      const found = steps.all.flatMap((step) => findDeviation(steps, step) ?? []);
      expect([low, found.slice(0, 1)]).toEqual([low, []]);
    }
  },
);
