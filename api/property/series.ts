/** Checks that runs make progress. */
import { checksOfCampaign } from '../../campaign/coverage/gaps.ts';
import { describeSnapshotErrors, sumsOf, type Sums } from '../../campaign/kinds/fuzz/counters.ts';
import { checksRecovery, fuzzEvidence } from '../../campaign/kinds/fuzz/evidence.ts';
import { progressCountsOf } from '../../campaign/kinds/fuzz/progress.ts';
import { RunningTotals } from '../../campaign/kinds/fuzz/totals.ts';
import { decide } from '../../campaign/verdict.ts';
import type { Peer } from '../../contract/peer.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import type { SimulatedRun } from './failure.ts';

/** A property does not announce its end, so progress is checked after every so many runs. */
const RUNS_PER_CHECK = 10;

/** Runs of one peer with the same options. */
export class Series {
  /** Whether the runs have shown enough progress. Further ones are ignored. */
  isProven = false;
  private readonly running = new RunningTotals();
  /** fast-check repeats a seed while it shrinks another value. */
  private readonly seeds = new Set<number>();

  /** Adds a run that has passed. Returns the reason if the runs prove nothing, and otherwise null. */
  add(peer: Peer, simulation: Simulation, run: SimulatedRun): string | null {
    const { seed, config } = run.schedule;
    if (this.isProven || this.seeds.has(seed.low)) return null;
    this.seeds.add(seed.low);
    this.running.add(simulation, run);
    const totals = this.running.totals();
    const checks = checksOfCampaign(peer, config, totals);
    const evidence = fuzzEvidence(totals, checks, 0, peer);
    const [reason] = decide(evidence).reasons;
    const isDue = totals.runs % RUNS_PER_CHECK === 0;
    if (reason !== undefined) return isDue ? `${reason} in ${totals.runs} runs` : null;
    const hasProgressed = checksRecovery(checks)
      ? evidence.progress?.committed === true
      : evidence.isLeaderless !== true;
    // A sole voter needs no other server, so its progress counts only if the property has no other runs.
    const awaitsCluster = totals.soleVoter.runs === totals.runs && !isDue;
    // An application may yet attempt its first snapshot.
    const awaitsSnapshot = peer.adapterTraits?.ownStore !== undefined && totals.ownSnapshots === 0;
    this.isProven = hasProgressed && !awaitsCluster && !awaitsSnapshot;
    return null;
  }
}

/** Consecutive runs without progress. They may be of several properties, so they only raise a doubt. */
export interface Streak {
  readonly seeds: Set<number>;
  /** Whether a snapshot has failed, so that only a successful one ends the streak. */
  awaitsSnapshot: boolean;
}

/** A table of streaks, and the key of one. */
export type StreakPlace = readonly [streaks: Map<string, Streak>, key: string];

/**
 * Extends or ends the streaks with a run that has passed. Returns whether one is due for a check, and ends
 * them all in that case. `servers` is the number of servers, if the property has fixed it.
 */
export function extendStreaks(
  places: readonly StreakPlace[],
  simulation: Simulation,
  run: SimulatedRun,
  servers: number | undefined,
): boolean {
  const sums = sumsOf(run, simulation);
  const hasProgressed =
    (sums.soleVoter.runs === 0 || servers === 1) &&
    (run.committed > 0 || isElectionEnough(run, sums));
  const hasErrors = describeSnapshotErrors(sums.snapshotErrors) !== null;
  for (const [streaks, key] of places) {
    const streak = streaks.get(key) ?? { seeds: new Set(), awaitsSnapshot: false };
    streak.seeds.add(run.schedule.seed.low);
    streak.awaitsSnapshot = sums.ownSnapshots === 0 && (streak.awaitsSnapshot || hasErrors);
    if (hasProgressed && !streak.awaitsSnapshot) streaks.delete(key);
    else streaks.set(key, streak);
  }
  const isDue = places.some(([streaks, key]) => streaks.get(key)?.seeds.size === RUNS_PER_CHECK);
  if (isDue) for (const [streaks, key] of places) streaks.delete(key);
  return isDue;
}

/** Whether the run has elected a leader, and need not have committed anything. */
function isElectionEnough({ tally, checks = [] }: SimulatedRun, sums: Sums): boolean {
  const { elections, proposals } = progressCountsOf({ ...sums, tally });
  return elections > 0 && (proposals === 0 || !checksRecovery(checks));
}
