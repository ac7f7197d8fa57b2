/** LeaseGuard (arXiv 2512.15659) keeps its promise under drifting clocks, and each of its rules is needed. */
import { expect, test } from '@jest/globals';
import type { PeerConfig } from '../contract/index.ts';
import type { ModernRaftPeer } from '../raft/index.ts';
import { createGuardedRaftPeer } from '../raft/index.ts';
import { runSchedule } from '../sim/run.ts';
import { sized } from '../test/tier.ts';
import { drawUsurpers } from './recipes/usurpers.ts';

const SEEDS = sized({ check: 60, ci: 100, nightly: 5_000 });

/** The first seed with which a read is stale; null: there is none. */
function firstStale(peer: ModernRaftPeer): number | null {
  for (let low = 1; low <= SEEDS; low++) {
    const seed = { high: 0, low };
    const { violation } = runSchedule(peer, { scenario: 'early', seed, ...drawUsurpers(seed, 3) });
    if (violation === null) continue;
    expect(violation.property).toBe('Fresh Reads');
    return low;
  }
  return null;
}

/** Takes the middle of what its clock says for the time. */
function trusting(peer: ModernRaftPeer): ModernRaftPeer {
  const sure = (config: PeerConfig): PeerConfig => {
    const { earliestUs, latestUs } = config.clock!;
    const us = Math.floor((earliestUs + latestUs) / 2);
    return { ...config, clock: { earliestUs: us, latestUs: us } };
  };
  return {
    ...peer,
    init: (config, durable) => peer.init(sure(config), durable),
    step: (config, state, input) => peer.step(sure(config), state, input),
  };
}

test('no read is stale', () => {
  expect(firstStale(createGuardedRaftPeer())).toBeNull();
});

test.each([
  [
    'reads what its predecessor may have left in limbo',
    createGuardedRaftPeer({ mayInherit: () => true }),
  ],
  [
    'commits before the lease of its predecessor is over',
    createGuardedRaftPeer({ isLeaseOver: () => true }),
  ],
  [
    'waits for a shorter lease than its predecessor holds',
    createGuardedRaftPeer({
      isLeaseOver: ({ earliestUs }, writtenUs, leaseUs) => earliestUs > writtenUs + leaseUs / 10,
    }),
  ],
  ['takes clocks for exact', trusting(createGuardedRaftPeer())],
])('a leader that %s is found out', (_, peer) => {
  expect(firstStale(peer)).not.toBeNull();
});
