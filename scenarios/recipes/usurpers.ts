/**
 * Leaders are cut off just when others have reason to elect a successor early: one of them has not heard from the leader for a
 * while, the others have restarted, or the leader hands over. Clients go on reading everywhere.
 */
import type { PeerId } from '../../contract/peer.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { linksBetween } from '../../sim/faults/partition-shapes.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import type { Drawn } from '../../sim/schedule/schedule.ts';

const MS = 1_000;

/** Long beside an election, so that much can happen before it is over. */
const TIMEOUT_MS = 1_000;

/** Configuration and timeline of the run with this seed. Pure. */
export function drawUsurpers(seed: Seed, peers: number): Drawn {
  const draw = new Sequence(seed, 'usurpers');
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    raft: {
      ...CALM_CONFIG.raft,
      electionTimeoutMinUs: TIMEOUT_MS * MS,
      electionTimeoutMaxUs: (TIMEOUT_MS + 20) * MS,
      heartbeatUs: 100 * MS,
    },
    clients: {
      ...CALM_CONFIG.clients,
      count: 20,
      thinkMinUs: 0,
      thinkMaxUs: 100 * MS,
      timeoutUs: 100 * MS,
      // A server that misses a command cannot lead, and clients whose commands are lost look for another leader.
      readPpm: draw.pick([995_000, 900_000]),
    },
    clocks: {
      ratePpm: Array.from({ length: peers }, () => draw.pick([-50_000, 50_000, 50_000])),
      // Only peers with a clock learn of that.
      uncertaintyUs: 300 * MS,
    },
  };
  const faults: Fault[] = [];
  const lastMs = config.healAtUs / MS - 2 * TIMEOUT_MS;
  for (let ms = 2 * TIMEOUT_MS; ms < lastMs; ms += draw.int(3, 5) * TIMEOUT_MS) {
    faults.push(...drawAct(draw, ms, peers));
  }
  return { config, faults: faults.sort((a, b) => a.atUs - b.atUs) };
}

/** One server, which may lead, is cut off from `ms` on. */
function drawAct(draw: Sequence, ms: number, peers: number): Fault[] {
  const servers = draw.shuffle(Array.from({ length: peers }, (_, i) => i + 1));
  const [leader, successor] = servers as [PeerId, PeerId];
  const others = servers.slice(2);
  const endMs = ms + 2 * TIMEOUT_MS;
  const away = cut([leader], servers.slice(1), ms, endMs);
  switch (draw.pick(['hand over', 'restart', 'answer late', 'nothing'] as const)) {
    case 'hand over': {
      const atUs = (ms - draw.int(1, 20)) * MS;
      return [{ kind: 'transfer', atUs, forUs: 0, node: successor }, away];
    }
    case 'restart':
      return [
        cut([leader], [successor], ms - draw.int(100, TIMEOUT_MS), endMs),
        away,
        ...others.map((node): Fault => ({ kind: 'crash', atUs: ms * MS, forUs: MS, node })),
      ];
    case 'answer late': {
      const forUs = (TIMEOUT_MS / 2) * MS;
      const extraUs = TIMEOUT_MS * MS;
      return [{ kind: 'slow', node: leader, atUs: ms * MS - forUs, forUs, extraUs }, away];
    }
    case 'nothing':
      return [away];
  }
}

function cut(from: PeerId[], to: PeerId[], fromMs: number, untilMs: number): Fault {
  return {
    kind: 'partition',
    shape: 'isolated',
    atUs: fromMs * MS,
    forUs: (untilMs - fromMs) * MS,
    links: linksBetween(from, to),
  };
}
