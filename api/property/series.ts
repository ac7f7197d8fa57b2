/**
 * Checks that the runs of one property make progress.
 *
 * fast-check tells an arbitrary neither which property it serves nor when that begins or ends, and `chain`
 * creates an arbitrary for each run. The only sign of a new property is the bias, which is lowest in the first
 * nine runs and never falls within a property.
 */
import { checksRecovery, fuzzEvidence } from '../../campaign/kinds/fuzz/evidence.ts';
import { RunningTotals } from '../../campaign/kinds/fuzz/totals.ts';
import { decide } from '../../campaign/verdict.ts';
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import { checksOfCampaign } from '../fuzz.ts';
import type { SimulatedRun } from './failure.ts';

/** The bias of a property's first runs. */
export const FIRST_BIAS = 2;
/** Stands for the bias of an unbiased property, whose first runs cannot be told from its others. */
export const NO_BIAS = 0;

/** A property does not announce its end, so progress is checked after every so many runs. */
const RUNS_PER_CHECK = 10;
/** A property may begin its count again many times, so each further count must be less likely to fail by chance. */
const RUNS_PER_FURTHER_CHECK = 20;

/** Consecutive runs that seem to belong to one property. */
export class Series {
  /** The bias of the latest run. */
  bias: number = NO_BIAS;
  /** The number of runs that have begun. */
  length = 0;
  hasPass = false;
  /** The totals of the passes since the last progress; null once the property has proven its progress. */
  private running: RunningTotals | null = new RunningTotals();
  /** The seeds of those passes. fast-check repeats a seed while it shrinks the options. */
  private readonly seeds = new Set<number>();
  private runsPerCheck = RUNS_PER_CHECK;
  private readonly isShared: boolean;

  /** A shared series has the runs of several arbitraries, which may have other peers or options. */
  constructor(isShared: boolean) {
    this.isShared = isShared;
  }

  /** Adds a run that has passed. Returns the reason if the runs prove nothing, and otherwise null. */
  add(peer: Peer, simulation: Simulation<unknown, PeerMessage>, run: SimulatedRun): string | null {
    const { seed, config } = run.schedule;
    this.hasPass = true;
    if (this.running === null || this.seeds.has(seed.low)) return null;
    this.seeds.add(seed.low);
    this.running.add(simulation, run);
    const totals = this.running.totals();
    const checks = checksOfCampaign(peer, config, totals);
    const evidence = fuzzEvidence(totals, checks);
    const [reason] = decide(evidence).reasons;
    // In its first runs, a property must not fail for the idle runs that an earlier one has left.
    const isDue = this.isShared
      ? totals.runs >= this.runsPerCheck && this.bias !== FIRST_BIAS
      : totals.runs % this.runsPerCheck === 0;
    if (reason !== undefined) return isDue ? `${reason} in ${totals.runs} runs` : null;
    const hasProgressed = checksRecovery(checks)
      ? evidence.progress?.committed === true
      : evidence.isLeaderless !== true;
    // A sole voter needs no other server, so its progress counts only if the property has no other runs.
    const awaitsCluster = totals.soleVoter.runs === totals.runs && !isDue;
    // An application may yet attempt its first snapshot.
    const awaitsSnapshot = peer.adapterTraits?.ownStore !== undefined && totals.ownSnapshots === 0;
    if (hasProgressed && !awaitsCluster && (this.isShared || !awaitsSnapshot)) this.noteProgress();
    return null;
  }

  /** Until the bias has risen, another property may begin unnoticed, and this progress must not excuse it. */
  private noteProgress(): void {
    this.running = this.isShared && this.bias <= FIRST_BIAS ? new RunningTotals() : null;
    this.seeds.clear();
    this.runsPerCheck = RUNS_PER_FURTHER_CHECK;
  }
}
