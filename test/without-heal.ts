/** A run in which even a Raft that never elects a leader passes. */
import { run, type Peer } from '../index.ts';
import { foundSeed } from './found-seed.ts';

/** Returns a seed of the default scenario whose run of `peer` on two servers has no heal phase. */
export function seedWithoutHeal(peer: Peer): number {
  return foundSeed('no heal phase', 1_000, (seed) => {
    const { config } = run(peer, { seed, servers: 2 }).schedule;
    return config.healAtUs >= config.durationUs;
  });
}
