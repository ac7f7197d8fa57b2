/** Runs with long logs, for tests and benchmarks. */
import type { Peer } from '../contract/peer.ts';
import { CALM_CONFIG } from '../sim/schedule/config.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { second } from '../tools/mutants/second/raft.ts';

/** A pure Raft that copies its log whenever it appends. */
export const copying = second as Peer;

/** Three servers commit about `entries` entries, without faults, snapshots or a recovery. */
export function longRun(entries: number): Schedule {
  const durationUs = 200_000 + entries * 2_000;
  const clients = {
    ...CALM_CONFIG.clients,
    count: 5,
    thinkMinUs: 1,
    thinkMaxUs: 2_000,
    readPpm: 0,
  };
  const config = { ...CALM_CONFIG, peers: 3, durationUs, healAtUs: durationUs, clients };
  return { scenario: 'long', seed: { high: 0, low: 1 }, config, faults: [] };
}
