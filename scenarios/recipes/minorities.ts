/** A minority is cut off from the others again and again, while many clients read: its leader does not know of the next one. */
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import { linksBetween } from '../../sim/faults/partition-shapes.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import type { Drawn } from '../../sim/schedule/schedule.ts';

const MS = 1_000;

/** Configuration and timeline of the run with this seed. Pure. */
export function drawMinorities(seed: Seed, peers: number): Drawn {
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    // Some have nothing to ask until the others have found the new leader.
    clients: { ...CALM_CONFIG.clients, count: 20, thinkMinUs: 0, thinkMaxUs: 1_500 * MS },
  };
  const draw = new Sequence(seed, 'minorities');
  const servers = Array.from({ length: peers }, (_, i) => i + 1);
  const faults: Fault[] = [];
  for (
    let atUs = 500 * MS;
    atUs < config.healAtUs - 1_000 * MS;
    atUs += draw.int(700 * MS, 1_500 * MS)
  ) {
    const minority = draw.shuffle(servers).slice(0, (peers - 1) >> 1);
    const others = servers.filter((id) => !minority.includes(id));
    const links = linksBetween(minority, others);
    faults.push({
      kind: 'partition',
      shape: 'minority',
      atUs,
      forUs: draw.int(400 * MS, 900 * MS),
      links,
    });
  }
  return { config, faults };
}
