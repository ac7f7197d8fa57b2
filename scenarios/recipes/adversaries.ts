/** Generators of timed runs that aim at situations which random faults rarely produce. */
import type { Us, PeerId } from '../../contract/peer.ts';
import { linksOfServer, linksBetween } from '../../sim/faults/partition-shapes.ts';
import { drawLost, drawMembers } from '../../sim/faults/swarm.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';

const MS = 1_000;

/**
 * Generates a run that repeats figure 8 of the Raft paper: leaders are isolated with entries that
 * only they hold, return, and finish replicating entries from older terms. Without no-ops and with
 * one entry per message, an old entry can reach a majority alone. A leader whose commit index rises
 * is likely to be isolated at once.
 *
 * Chaos missed the planted figure 8 bug in 1,500 seeds; this finds it in one seed out of five.
 */
export function drawFigure8(seed: Seed, peers: number): GeneratedSchedule {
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

/** The election timeout. It is much longer than an election, so a lot can happen during a lease. */
const TIMEOUT_MS = 1_000;

/**
 * Generates a run in which leaders are isolated just when the other servers may elect a successor
 * early: one has not heard from the leader for a while, the others have restarted, or leadership is
 * being transferred. Clients keep reading from all servers.
 */
export function drawEarlySuccessors(seed: Seed, peers: number): GeneratedSchedule {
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
      // Mostly reads: a server that misses a write cannot lead, and a lost write moves its client
      // on.
      readPpm: draw.pick([995_000, 900_000]),
    },
    clocks: {
      ratePpm: Array.from({ length: peers }, () => draw.pick([-50_000, 50_000, 50_000])),
      // Only peers with a clock see the uncertainty.
      uncertaintyUs: 300 * MS,
    },
  };
  const faults: Fault[] = [];
  const lastMs = config.healAtUs / MS - 2 * TIMEOUT_MS;
  for (let ms = 2 * TIMEOUT_MS; ms < lastMs; ms += draw.int(3, 5) * TIMEOUT_MS) {
    faults.push(...drawIsolationEpisode(draw, ms, peers));
  }
  return { config, faults: faults.sort((a, b) => a.atUs - b.atUs) };
}

/** Generates one episode in which a server, possibly the leader, is isolated from `ms` on. */
function drawIsolationEpisode(draw: Sequence, ms: number, peers: number): Fault[] {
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

const ALWAYS = 1_000_000;

/** Too short for an election. */
const LAST_MOMENTS_US: Us = 100 * MS;

/**
 * Generates a run in which membership changes and transfers start just before the faults stop, and
 * some servers fail permanently. The remaining servers have to finish the operations. Chaos rarely
 * leaves a change half done at that moment.
 */
export function drawLastMomentOperations(seed: Seed, peers: number): GeneratedSchedule {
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
    drawOperation(draw, healAtUs - draw.int(1, LAST_MOMENTS_US), peers),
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

function drawOperation(draw: Sequence, atUs: Us, peers: number): Fault {
  return draw.chance(700_000)
    ? { kind: 'reconfigure', atUs, forUs: 0, ...drawMembers(draw, peers) }
    : { kind: 'transfer', atUs, forUs: 0, node: draw.int(1, peers) };
}

/** Crashes all servers just after one of the requests, which may have reached only the leader. */
function drawBlackout(draw: Sequence, orders: readonly Fault[], peers: number): Fault[] {
  const atUs = draw.pick(orders).atUs + draw.int(MS, 4 * MS);
  return Array.from({ length: peers }, (_, i) => ({
    kind: 'crash',
    atUs,
    forUs: 20 * MS,
    node: i + 1,
  }));
}

/**
 * Generates a run that repeatedly isolates a minority while many clients read, so that a leader in
 * the minority does not know of its successor.
 */
export function drawMinorities(seed: Seed, peers: number): GeneratedSchedule {
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    // Some clients stay idle until the others have found the new leader.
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
