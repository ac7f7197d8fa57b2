/**
 * Partial connectivity: all servers are up and each reaches only some of the others, without a
 * clean partition. No crash looks like this, and protocols that recover from every crash may stall
 * (Ng et al., Omni-Paxos, EuroSys 2023, §2; Cloudflare's six-hour outage in 2020).
 */
import type { PeerId } from '../../contract/peer.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Link, Fault } from '../../sim/schedule/fault.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';

/**
 * - `quorum-loss`: all servers reach only one hub, which is not the leader.
 * - `constrained-election`: the leader is isolated, and the rest reach only a hub with a stale log.
 * - `chained`: each server reaches its neighbors in a line, with the leader at one end.
 */
export const GRAPHS = ['quorum-loss', 'constrained-election', 'chained'] as const;
export type Graph = (typeof GRAPHS)[number];

/**
 * Returns the links to cut. The first server in `order` is the leader and the second is the hub.
 */
export function linksCutIn(graph: Graph, order: readonly PeerId[]): readonly Link[] {
  return order.flatMap((from, i) =>
    order.filter((_, j) => j !== i && !REACH[graph](i, j)).map((to): Link => [from, to]),
  );
}

/** Whether the servers at two positions of the order reach each other. */
const REACH: Readonly<Record<Graph, (i: number, j: number) => boolean>> = {
  'quorum-loss': (i, j) => i === 1 || j === 1,
  'constrained-election': (i, j) => i !== 0 && j !== 0 && (i === 1 || j === 1),
  chained: (i, j) => Math.abs(i - j) === 1,
};

const MS = 1_000;

/** Generates a run that goes through random graphs, each lasting several election timeouts. */
export function drawPartial(seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'partial');
  const config = { ...CALM_CONFIG, peers };
  const faults: Fault[] = [];
  let atUs = draw.int(300 * MS, 2_000 * MS);
  while (atUs < config.healAtUs) {
    const graph = draw.pick(GRAPHS);
    const order = draw.shuffle(Array.from({ length: peers }, (_, i) => i + 1));
    const forUs = draw.int(500 * MS, 4_000 * MS);
    faults.push({ kind: 'partition', atUs, forUs, shape: graph, links: linksCutIn(graph, order) });
    atUs += draw.int(forUs >> 1, forUs + 1_000 * MS);
  }
  return { config, faults };
}
