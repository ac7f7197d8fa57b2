/** The brief timed runs from which the adaptive generator draws. They reach clocks and files, which few walks do. */
import type { Us } from '../../contract/peer.ts';
import { drawSwarm, EVERYTHING } from '../../sim/faults/swarm.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';
import { drawEarlySuccessors } from '../recipes/adversaries.ts';

const MS = 1_000;

/** Chaos for five seconds, with clients that mostly read or mostly write. */
export function drawBriefChaos(seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'brief chaos');
  const { config, faults } = drawSwarm(seed, peers, EVERYTHING);
  const clients = { ...config.clients, readPpm: draw.pick([250_000, 800_000]) };
  const clocks = { ...config.clocks, uncertaintyUs: drawUncertainty(draw) };
  return shortened({ config: { ...config, clients, clocks }, faults }, 5_000 * MS, draw);
}

/** Leaders are replaced in quick succession, and their clients keep reading. */
export function drawDeposedLeaders(seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'deposed leaders');
  const config: SimulationConfig = {
    ...CALM_CONFIG,
    peers,
    raft: { ...CALM_CONFIG.raft, electionTimeoutMaxUs: 190 * MS, heartbeatUs: 70 * MS },
    clients: {
      ...CALM_CONFIG.clients,
      count: 6,
      thinkMaxUs: 250 * MS,
      timeoutUs: 60 * MS,
      readPpm: 700_000,
    },
    clocks: { ratePpm: [], uncertaintyUs: drawUncertainty(draw) },
    adversaries: [{ name: 'isolate-committer', chancePpm: 300_000, forUs: 400 * MS }],
  };
  return shortened({ config, faults: [] }, 5_000 * MS, null);
}

/** Clients keep writing, and servers crash between their system calls and soon restart. */
export function drawBusyFiles(seed: Seed, peers: number): GeneratedSchedule {
  const draw = new Sequence(seed, 'busy files');
  const [chancePpm, forUs] = [draw.pick([1_000, 3_000]), draw.pick([5, 100]) * MS];
  const clients = { count: 2, thinkMaxUs: 30 * MS };
  return filesRun(draw, peers, clients, [{ name: 'crash-mid-write', chancePpm, forUs }]);
}

/** Leaders are cut off with entries that they must later drop, for other entries or for a snapshot. */
export function drawRepairedFiles(seed: Seed, peers: number): GeneratedSchedule {
  if (peers < 3) return drawBusyFiles(seed, peers);
  const draw = new Sequence(seed, 'repaired files');
  // Each client leaves about one entry with a leader that is cut off.
  const run = filesRun(draw, peers, { count: 20, thinkMaxUs: 400 * MS, timeoutUs: 200 * MS }, [
    { name: 'crash-mid-write', chancePpm: 1_000, forUs: 5 * MS },
    { name: 'isolate-committer', chancePpm: 50_000, forUs: 400 * MS },
  ]);
  // A power loss often undoes the very call at which the crash was aimed.
  const disk = { ...run.config.disk, onCrash: draw.pick(['keep', 'lose'] as const) };
  return { ...run, config: { ...run.config, disk } };
}

/** Writes are few and crashes many, so a server often answers from what it has read at its start. */
export function drawQuietFiles(seed: Seed, peers: number): GeneratedSchedule {
  return filesRun(new Sequence(seed, 'quiet files'), peers, { count: 1, thinkMaxUs: 150 * MS }, [
    { name: 'crash-mid-write', chancePpm: 30_000, forUs: 5 * MS },
  ]);
}

function filesRun(
  draw: Sequence,
  peers: number,
  load: Partial<SimulationConfig['clients']>,
  adversaries: SimulationConfig['adversaries'],
): GeneratedSchedule {
  const clients = { ...CALM_CONFIG.clients, thinkMinUs: 5 * MS, timeoutUs: 100 * MS, ...load };
  const config = { ...CALM_CONFIG, peers, clients, adversaries };
  return shortened({ config, faults: [] }, 1_500 * MS, draw);
}

/** Leaders are cut off while clients read, on clocks that use all of their tolerance. */
export function drawBriefIsolations(seed: Seed, peers: number): GeneratedSchedule {
  if (peers < 3) return drawBriefChaos(seed, peers);
  const draw = new Sequence(seed, 'brief isolations');
  const { config, faults } = drawEarlySuccessors(seed, peers);
  const clients = { ...config.clients, count: 6, thinkMaxUs: draw.pick([100, 400]) * MS };
  const clocks = { ...config.clocks, uncertaintyUs: drawUncertainty(draw) };
  const adversaries = [
    { name: 'isolate-committer', chancePpm: 200_000, forUs: 2_000 * MS } as const,
  ];
  const drawn = { config: { ...config, clients, clocks, adversaries }, faults };
  return shortened(drawn, 8_000 * MS, null);
}

/** From a good time service to a clock that has lost its source for hours. */
function drawUncertainty(draw: Sequence): Us {
  return draw.pick([10, 300, 1_000]) * MS;
}

/** Ends the faults at `healAtUs`. With `draw`, one run in four keeps its heal phase. */
function shortened(
  { config, faults }: GeneratedSchedule,
  healAtUs: Us,
  draw: Sequence | null,
): GeneratedSchedule {
  const heals = draw?.chance(250_000) ?? false;
  const phaseUs = Math.max(
    config.durationUs - config.healAtUs,
    20 * config.raft.electionTimeoutMaxUs,
  );
  const durationUs = healAtUs + (heals ? phaseUs : 0);
  return {
    config: { ...(heals ? config : withLost(config, [])), healAtUs, durationUs },
    faults: faults.filter(({ atUs }) => atUs < healAtUs),
  };
}
