/**
 * Operators who change the cluster and move the leadership in the last moments before the faults stop, and servers that are
 * lost for good: what was begun has to be ended without them. Chaos leaves a change half done too seldom just then.
 */
import type { Us } from '../../contract/peer.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { drawLost, drawMembers } from '../../sim/faults/swarm.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import type { Drawn } from '../../sim/schedule/schedule.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';

const MS = 1_000;
const ALWAYS = 1_000_000;

/** Too short for an election. */
const LAST_MOMENTS_US: Us = 100 * MS;

/** Configuration and timeline of the run with this seed. Pure. */
export function drawLastOrders(seed: Seed, peers: number): Drawn {
  const healAtUs = 3_000 * MS;
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    healAtUs,
    durationUs: healAtUs + 10_000 * MS,
    // Slow enough for a crash to overtake a message.
    network: { ...CALM_CONFIG.network, latencyMinUs: 5 * MS, latencyMaxUs: 10 * MS },
    disk: { ...CALM_CONFIG.disk, onCrash: 'keep' },
  };
  const draw = new Sequence(seed, 'last-orders');
  const lost = drawLost(seed, peers, ALWAYS);
  const orders = Array.from({ length: draw.int(1, 3) }, () =>
    drawOrder(draw, healAtUs - draw.int(1, LAST_MOMENTS_US), peers),
  );
  const crashes = draw.chance(500_000)
    ? drawBlackout(draw, orders, peers)
    : lost.map((node): Fault => ({
        kind: 'crash',
        atUs: healAtUs - 2 * LAST_MOMENTS_US,
        forUs: healAtUs,
        node,
      }));
  const faults = [...orders, ...crashes].sort((a, b) => a.atUs - b.atUs);
  return { config: withLost(config, lost), faults };
}

function drawOrder(draw: Sequence, atUs: Us, peers: number): Fault {
  return draw.chance(700_000)
    ? { kind: 'reconfigure', atUs, forUs: 0, ...drawMembers(draw, peers) }
    : { kind: 'transfer', atUs, forUs: 0, node: draw.int(1, peers) };
}

/** All servers crash just after one of the orders, which may have reached nobody but the leader. */
function drawBlackout(draw: Sequence, orders: readonly Fault[], peers: number): Fault[] {
  const atUs = draw.pick(orders).atUs + draw.int(MS, 4 * MS);
  return Array.from({ length: peers }, (_, i) => ({
    kind: 'crash',
    atUs,
    forUs: 20 * MS,
    node: i + 1,
  }));
}
