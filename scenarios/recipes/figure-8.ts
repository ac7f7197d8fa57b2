/**
 * The situation of Raft's figure 8, over and over: leaders are cut off with entries that only they hold, come back, and
 * finish the replication of entries of older terms. Without no-ops and with one entry a message, an old entry reaches a
 * majority on its own; a leader whose commit index rises is likely to be cut off at once. Chaos gets here too seldom: it
 * missed the planted bug in 1,500 seeds, which this finds in one seed of five.
 */
import type { Us } from '../../contract/peer.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import { linksOfServer } from '../../sim/faults/partition-shapes.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import type { Drawn } from '../../sim/schedule/schedule.ts';

const MS = 1_000;

/** Configuration and timeline of the run with this seed. Pure. */
export function drawFigure8(seed: Seed, peers: number): Drawn {
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    raft: { ...CALM_CONFIG.raft, noopOnElection: false, maxEntriesPerMessage: 1, maxInflight: 1 },
    network: { ...CALM_CONFIG.network, latencyMinUs: 10 * MS, latencyMaxUs: 40 * MS },
    clients: {
      count: 5,
      thinkMinUs: 10 * MS,
      thinkMaxUs: 500 * MS,
      timeoutUs: 200 * MS,
      retryUs: 20 * MS,
    },
    adversaries: [{ name: 'isolate-committer', chancePpm: 200_000, forUs: 400 * MS }],
  };
  return { config, faults: drawIsolations(seed, peers, config.healAtUs) };
}

function drawIsolations(seed: Seed, peers: number, endUs: Us): Fault[] {
  const draw = new Sequence(seed, 'figure-8');
  const faults: Fault[] = [];
  let atUs = draw.int(100 * MS, 400 * MS);
  while (atUs < endUs) {
    const links = linksOfServer(draw.int(1, peers), peers);
    faults.push({
      kind: 'partition',
      shape: 'isolate',
      atUs,
      forUs: draw.int(200 * MS, 1_000 * MS),
      links,
    });
    atUs += draw.int(100 * MS, 600 * MS);
  }
  return faults;
}
