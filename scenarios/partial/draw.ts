/** Runs in which servers reach each other only in part, one graph after the other, for several election timeouts each. */
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import type { Drawn } from '../../sim/schedule/schedule.ts';
import { GRAPHS, linksCutIn } from './graphs.ts';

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
