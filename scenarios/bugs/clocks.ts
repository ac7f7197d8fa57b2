/**
 * Planted bugs in LeaseGuard (arXiv 2512.15659). Their peers need a clock, which walks and shrunk
 * runs lack. So each has a scenario but no page, and `raft-sim bugs` skips them.
 */
import type { PeerConfig } from '../../contract/index.ts';
import { guardedRaft } from '../../raft/index.ts';
import { createGuardedRaftPeer } from '../../raft/peer.ts';
import { EARLY_SUCCESSORS, type Recipe } from '../recipes/recipes.ts';
import { withUnevenLeases } from '../recipes/uneven-leases.ts';
import { configured, type PlantedBug } from './planting.ts';

/** Leases that outlast an election. */
export const LONG_LEASES: Recipe = {
  ...EARLY_SUCCESSORS,
  draw(seed, peers) {
    const { config, faults } = EARLY_SUCCESSORS.draw(seed, peers);
    const leaseUs = Math.floor(1.5 * config.raft.electionTimeoutMinUs);
    return { config: { ...config, options: { leaseUs } }, faults };
  },
};

const STALE_READ = {
  source: 'arXiv 2512.15659',
  breaks: 'Fresh Reads',
  recipe: LONG_LEASES,
  peers: 3,
};

/**
 * Treats the midpoint of the interval as the exact time. Like a wall clock, it can be early or
 * late.
 */
function wallClock({ clock }: PeerConfig): Partial<PeerConfig> {
  const us = Math.floor((clock!.earliestUs + clock!.latestUs) / 2);
  return { clock: { earliestUs: us, latestUs: us } };
}

export const CLOCK_BUGS: readonly PlantedBug[] = [
  {
    ...STALE_READ,
    name: 'read-in-limbo',
    description: 'a new leader reads what its predecessor may have overwritten',
    rule: 'An inherited lease does not cover entries whose commit status the leader does not know.',
    peer: createGuardedRaftPeer({ mayInherit: () => true }),
    seeds: 10,
  },
  {
    ...STALE_READ,
    name: 'commit-during-old-lease',
    description: 'a new leader commits while its predecessor may still read',
    rule: 'A leader commits nothing until the leases of earlier terms are over.',
    peer: createGuardedRaftPeer({ isLeaseOver: () => true }),
    seeds: 15,
  },
  {
    ...STALE_READ,
    name: 'lease-as-configured',
    description: "a new leader assumes its own lease length for its predecessor's lease",
    rule: 'Each entry says how long its lease lasts.',
    peer: withUnevenLeases(createGuardedRaftPeer({ inheritedLeaseUs: (_, ownUs) => ownUs })),
    seeds: 20,
  },
  {
    ...STALE_READ,
    name: 'lease-by-wall-clock',
    description: 'servers ignore clock uncertainty when they measure leases',
    source: 'arXiv 2512.15659, vesoft-inc/nebula#2723',
    rule: 'A lease counts as valid, or as expired, only if that holds at both ends of the clock interval.',
    peer: configured(guardedRaft, wallClock),
    seeds: 15,
  },
];
