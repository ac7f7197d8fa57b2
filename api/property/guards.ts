/** The guards of `fuzz` against a pass that means nothing, for runs that fast-check asks for one by one. */
import { isFrozen, isRepeated } from '../../campaign/engine/seeds.ts';
import { fuzzEvidence } from '../../campaign/kinds/fuzz/evidence.ts';
import { RunningTotals } from '../../campaign/kinds/fuzz/totals.ts';
import { decide } from '../../campaign/verdict.ts';
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import { formatSeed } from '../../sim/random/choose.ts';
import { outcomeOf, runToEnd, summarise, type RunResult } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { checksOfCampaign, nondeterminism, repeat } from '../fuzz.ts';
import type { ScenarioOptions } from '../run.ts';
import {
  NothingProven,
  resultForTest,
  runForTest,
  type Reporting,
  type SimulatedRun,
} from './failure.ts';

/** This many runs of several servers are repeated with frozen values, before a seed decides that. */
const FIRST_FROZEN = 3;

/** No generated seed is the first of a campaign. */
const NO_FIRST_SEED = { firstSeed: 0n };

/** A property does not announce its end, so progress is checked after every so many runs. */
const RUNS_PER_PROGRESS_CHECK = 10;
/** Each commit begins a new series of peers, so a long property has many, and each must be unlikely by chance. */
const PEERS_PER_PROGRESS_CHECK = 60;
/** A run without an election is much rarer than one without a commit. */
const PEERS_PER_ELECTION_CHECK = 20;

/** The guards outlive an arbitrary, because `chain` creates one for each run. */
const known = new WeakMap<object, Map<string, Guards>>();
/** Holds the guards of the latest peer for each selection. */
const newest = new Map<string, Guards>();

/** Returns the guards of all the runs of `given` with this selection. */
export function guardsOf(given: object, scenario: string, options: ScenarioOptions): Guards {
  const key = JSON.stringify([
    scenario,
    options.servers,
    options.checks,
    options.without,
    options.with,
  ]);
  const byKey = known.get(given) ?? new Map<string, Guards>();
  if (!byKey.has(key)) {
    newest.set(key, new Guards(newest.get(key)));
    known.set(given, byKey.set(key, newest.get(key)!));
  }
  return byKey.get(key)!;
}

export class Guards {
  private frozenPasses = 0;
  private passes = 0;
  /** The totals of the runs that passed; null once they have shown progress. */
  private running: RunningTotals | null = new RunningTotals();
  private readonly fileNames = new Map<string, string>();
  /** The peers in a row, up to this one, that had a single run and committed nothing. */
  private idlePeers = 1;

  /** `chain` may create a peer for each run. Their runs count together until one commits an entry. */
  constructor(previous: Guards | undefined) {
    const totals = previous?.passes === 1 ? previous.running?.totals() : undefined;
    if (totals === undefined || totals.committed > totals.soleVoter.committed) return;
    if (previous!.idlePeers === PEERS_PER_PROGRESS_CHECK) return;
    this.running = previous!.running;
    this.idlePeers = previous!.idlePeers + 1;
  }

  /**
   * Runs a generated schedule. Returns a frozen run in its place if the peer mutates a value. Throws
   * RaftSimError E_NONDETERMINISM if a repeat differs, and NothingProven if the peer makes no progress.
   */
  run(peer: Peer, schedule: Schedule, reporting: Reporting): SimulatedRun {
    const simulation = runToEnd(peer, schedule);
    const origin = { peer, schedule, options: {}, reporting };
    const run = resultForTest(simulation, origin, summariseOnDemand(simulation));
    if (run.verdict !== 'pass') return run;
    const seed = BigInt(formatSeed(schedule.seed));
    const freezes = this.frozenPasses < FIRST_FROZEN || isFrozen(NO_FIRST_SEED, seed);
    const repeats = freezes || isRepeated(NO_FIRST_SEED, seed);
    if (repeats && repeat(peer, schedule, run, freezes) !== null) {
      const frozen = runForTest(peer, schedule, { strict: true }, reporting);
      // If a third run passes, the violation of the second came from state outside the peer.
      if (frozen.verdict !== 'pass') return frozen;
      throw nondeterminism(peer, schedule, run.hash, 'a violation of Peer Contract');
    }
    if (freezes && (schedule.config.peers > 1 || this.passes >= RUNS_PER_PROGRESS_CHECK))
      this.frozenPasses++;
    // A peer that runs again is checked on its own runs.
    if (this.passes === 1 && this.idlePeers > 1)
      [this.running, this.idlePeers] = [new RunningTotals(), 1];
    this.running?.add(simulation, run);
    if (
      ++this.passes % RUNS_PER_PROGRESS_CHECK === 0 ||
      this.idlePeers === PEERS_PER_PROGRESS_CHECK
    )
      this.requireProgress(peer, run);
    else if (
      this.idlePeers === PEERS_PER_ELECTION_CHECK &&
      fuzzEvidence(this.running!.totals(), []).isLeaderless
    )
      this.requireProgress(peer, run);
    return run;
  }

  private requireProgress(peer: Peer, last: SimulatedRun): void {
    const totals = this.running?.totals();
    if (totals === undefined) return;
    const evidence = fuzzEvidence(totals, checksOfCampaign(peer, last.schedule.config, totals));
    const [reason] = decide(evidence).reasons;
    if (reason === undefined) {
      // An application may yet attempt its first snapshot.
      const mayFail = peer.adapterTraits?.ownStore !== undefined && totals.ownSnapshots === 0;
      if (evidence.progress?.committed === true && !mayFail) this.running = null;
      return;
    }
    // The next property begins a series of its own.
    newest.clear();
    const message = `${reason} in ${totals.runs} runs`;
    throw new NothingProven(last, { code: 'stale', message }, `Nothing proven: ${message}.`);
  }

  /**
   * Returns the hash that names the file of a seed: that of its first failure. fast-check repeats a seed
   * while it shrinks the options that the user's arbitraries have generated.
   */
  fileNameOf({ seed }: Schedule, hash: string): string {
    const key = formatSeed(seed);
    if (!this.fileNames.has(key)) this.fileNames.set(key, hash);
    return this.fileNames.get(key)!;
  }
}

/** Few properties read the counters of a run, and collecting them slows short runs down. */
function summariseOnDemand(simulation: Simulation<unknown, PeerMessage>): RunResult {
  const outcome = outcomeOf(simulation);
  let whole: RunResult | undefined;
  for (const name of ['tally', 'evaluations', 'unwatched', 'checks'] as const) {
    const get = (): unknown => (whole ??= summarise(simulation))[name];
    Object.defineProperty(outcome, name, { get, enumerable: true, configurable: true });
  }
  return outcome as RunResult;
}
