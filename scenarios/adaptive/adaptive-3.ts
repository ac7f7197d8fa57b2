/**
 * The runs of `adaptive-2`, except that in some large clusters entries return to a leader that lost them,
 * and that a class with files more often writes enough to cross the ends of sectors.
 *
 * A seed of a named scenario keeps its run, so a better mix needs a new name.
 */
import type { Peer } from '../../contract/peer.ts';
import { traffic, type TrafficPlan } from '../../search/strategies/traffic.ts';
import { MIN_VOTERS } from '../../search/strategies/traffic/returning-entries.ts';
import { withHealPhase } from '../../search/strategies/world.ts';
import { adaptToPeer } from '../../sim/faults/adapt-to-peer.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { withBootstrap } from '../../sim/schedule/bootstrap.ts';
import { withLost } from '../../sim/schedule/lost-for-good.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';
import { commandsOf, drawAdaptive2 } from './adaptive-2.ts';
import { drawBusyFiles } from './adaptive-1.ts';
import type { Direction } from '../../search/strategies/traffic/director.ts';

/** The share of the runs of large clusters that begin with returning entries. */
const RETURNING_PPM = 125_000;
/** The most random events between that script and the recovery. */
const MAX_FURTHER_EVENTS = 120;
/** In this share of the other runs, busy clients make a class with files fill several sectors. */
const LARGE_FILES_PPM = 100_000;

/** Generates the run of `adaptive-3` for `peer`. */
export function drawAdaptive3(peer: Peer, seed: Seed, peers: number): GeneratedSchedule {
  // The long logs keep their seeds.
  if (commandsOf(peer, seed) > 0) return drawAdaptive2(peer, seed, peers);
  const draw = new Sequence(seed, 'adaptive-3');
  if (draw.chance(RETURNING_PPM) && mayLoseEntries(peer, peers))
    return drawScripted(
      peer,
      seed,
      peers,
      { scripts: [], returnsEntries: true },
      MAX_FURTHER_EVENTS,
    );
  return draw.chance(LARGE_FILES_PPM) &&
    peer.adapterTraits?.files !== undefined &&
    peer.adapterTraits.restarts !== false
    ? adaptToPeer(peer, seed, drawBusyFiles(seed, peers))
    : drawAdaptive2(peer, seed, peers);
}

/** Whether a script can overwrite acknowledged entries. A peer that reads a clock cannot run in a walk. */
export function mayLoseEntries(peer: Peer, peers: number): boolean {
  return peers >= MIN_VOTERS && peer.needs?.includes('clock') !== true;
}

/** Generates a traffic walk of up to `maxEvents` that follows `direction`. */
export function drawScripted(
  peer: Peer,
  seed: Seed,
  peers: number,
  direction: Direction,
  maxEvents: number,
): GeneratedSchedule {
  const run = adaptToPeer(peer, seed, withHealPhase(traffic.draw(seed, peers), seed, maxEvents));
  const walker: TrafficPlan = {
    ...(run.walk!.walker as TrafficPlan),
    direction,
  };
  // Every server must be a voter, and a failed write would end the script early.
  const config = withBootstrap(withLost(run.config, []), undefined);
  return {
    ...run,
    config: { ...config, recovery: 'thorough' },
    walk: { ...run.walk!, walker, refusedWritePpm: 0 },
  };
}
