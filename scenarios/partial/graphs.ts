/**
 * Partial connectivity: all servers run, each reaches some of the others, and no two halves are cut apart. No crash looks
 * like that, and protocols that recover from every crash may stand still (Ng et al., Omni-Paxos, EuroSys 2023, §2;
 * Cloudflare was down for six hours in 2020).
 */
import type { PeerId } from '../../contract/peer.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Link, Fault } from '../../sim/schedule/fault.ts';
import type { Drawn } from '../../sim/schedule/schedule.ts';

/**
 * - `quorum-loss`: one server reaches all others, who reach only it; the leader is one of the others.
 * - `constrained-election`: the leader reaches nobody, and the others only one server, whose log is behind.
 * - `chained`: each server reaches its neighbours in a line, with the leader at one end.
 */
export const GRAPHS = ['quorum-loss', 'constrained-election', 'chained'] as const;
export type Graph = (typeof GRAPHS)[number];

/** The links that are cut among the servers of `order`: the first is the leader, the second the one that others reach. */
export function linksCutIn(graph: Graph, order: readonly PeerId[]): readonly Link[] {
  return order.flatMap((from, i) =>
    order.filter((_, j) => j !== i && !REACH[graph](i, j)).map((to): Link => [from, to]),
  );
}

/** Whether the servers in two places reach each other. */
const REACH: Readonly<Record<Graph, (i: number, j: number) => boolean>> = {
  'quorum-loss': (i, j) => i === 1 || j === 1,
  'constrained-election': (i, j) => i !== 0 && j !== 0 && (i === 1 || j === 1),
  chained: (i, j) => Math.abs(i - j) === 1,
};

/** Runs in which servers reach each other only in part, one graph after the other, for several election timeouts each. */

const MS = 1_000;

/** Configuration and timeline of the run with this seed. Pure. */
export function drawPartial(seed: Seed, peers: number): Drawn {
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
