/** A fuzz campaign: runs that the seeds of a scenario draw, and what they come to. */
import type { Parting } from '../../../record/parting.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { runCampaign, type CampaignHost, type Outcome, type Taken } from '../../engine/campaign.ts';
import { chunkAt, type Chunk, type ChunkResult } from '../../engine/chunk.ts';
import { signatureDigest } from '../../engine/failure-log.ts';
import type { News, Plan, Progress, RunId } from '../../engine/kind.ts';
import { startThreads, type Workers } from '../../engine/workers.ts';
import { investigate, type FailureReport, type Finding } from '../../failures/failure.ts';
import { partingIn } from '../../failures/nondeterminism.ts';
import { drawRun, fuzz, runSeed, seedsOf, type FuzzSpec } from './runs.ts';
import { NOTHING_DONE, noteOf, type FailureNote, type FuzzState, type Sums } from './state.ts';
import { addRun } from '../../engine/run-digest.ts';
import { addTotals, type Totals } from './totals.ts';

export type FuzzResult = ChunkResult<Finding, Totals>;
export type FuzzWorkers = Workers<Chunk<RunId>, FuzzResult>;

export interface FuzzRequest {
  readonly spec: FuzzSpec;
  readonly scenario: Scenario;
  readonly jobs: number;
  readonly timeMs: number | null;
  readonly maxFailures: number;
  readonly failuresDirectory: string;
  /** Where an interrupted campaign resumes. */
  readonly from?: FuzzState | undefined;
  readonly journal?: FuzzJournal | undefined;
}

/** Keeps what a campaign must know to be resumed if it is interrupted. */
export interface FuzzJournal {
  /** So far has it come. `isUrgent`: a failure was found, whose file is on disk. */
  note(state: FuzzState, isUrgent: boolean): void;
}

/** What it came to, including what was done before an interruption. */
export interface FuzzOutcome extends Outcome<FailureReport>, Pick<Sums, 'lastSeed' | 'totals'> {
  readonly spec: FuzzSpec;
  /** A digest over the hashes of all runs. */
  readonly hash: string;
  /** The different failures, those included that were found before an interruption. */
  readonly found: readonly FailureNote[];
  /** If it was done in parts: how many of them there are, and how many have come to their end. */
  readonly parts?: { readonly done: number; readonly count: number };
}

/** Runs a campaign to its end. Rejects on errors of the simulator itself only. */
export async function runFuzz(
  request: FuzzRequest,
  host: CampaignHost<FailureReport>,
  workers: FuzzWorkers = startThreads(fuzz, request.spec, request.jobs),
): Promise<FuzzOutcome> {
  const { spec, jobs, timeMs, maxFailures, journal } = request;
  const plan = new FuzzPlan(request);
  const from = takenOf(request.from ?? NOTHING_DONE);
  const onTaken = (taken: Taken, isUrgent: boolean): void =>
    journal?.note(plan.state(taken), isUrgent);
  const options = { jobs, timeMs, maxFailures, from, onTaken };
  const outcome = await runCampaign(plan, options, workers, host);
  const { lastSeed, totals, digest } = plan.sums;
  const { found } = plan;
  return { ...outcome, spec, lastSeed, totals, hash: digest.slice(0, 16), found };
}

/** The report of a failure of which only the seed is left. Throws what {@link investigate} throws. */
export function failureOf(
  scenario: Scenario,
  spec: FuzzSpec,
  seed: bigint,
  directory: string,
): FailureReport {
  return investigate(scenario, { seed, ...runSeed(scenario, spec, seed) }, directory);
}

function takenOf({ found, furtherFailures, limits, elapsedMs }: FuzzState): Taken {
  const signatures = found.map(({ signature }) => signature);
  return { signatures, furtherFailures, limits, elapsedMs };
}

class FuzzPlan implements Plan<Chunk<RunId>, FuzzResult, Finding, FailureReport> {
  sums: Sums;
  readonly found: FailureNote[];
  private readonly request: FuzzRequest;
  /** Where chunks begin: there is no gap where a campaign was interrupted, as that was between two of them. */
  private readonly first: bigint;

  constructor(request: FuzzRequest) {
    const { spec, from = NOTHING_DONE } = request;
    const { lastSeed, firstHash, lastHash, totals, digest, found } = from;
    this.request = request;
    this.sums = { lastSeed, firstHash, lastHash, totals, digest };
    this.found = [...found];
    this.first = lastSeed === null ? seedsOf(spec).first : lastSeed + 1n;
  }

  jobAt(index: number): Chunk<RunId> | undefined {
    const { first } = this;
    const left = seedsOf(this.request.spec).last - first + 1n;
    return chunkAt(index, left, (number) => ({ seed: first + number }));
  }

  progressOf({ totals }: FuzzResult): Progress {
    const { runs, events, simulatedUs, violations, tally } = totals;
    const faults = Object.values(tally.faults);
    const faultsApplied = faults.reduce((sum, { applied }) => sum + applied, 0);
    return { done: runs, events, simulatedUs, faultsApplied, found: violations };
  }

  add(chunk: FuzzResult): News<Finding> {
    const { hashes, totals, repeats } = chunk;
    const { firstHash, lastHash, digest } = this.sums;
    const before = this.sums.lastSeed ?? this.first - 1n;
    const seedAt = (place: number): bigint => before + BigInt(place + 1);
    this.sums = {
      lastSeed: seedAt(hashes.length - 1),
      firstHash: firstHash ?? hashes[0] ?? null,
      lastHash: hashes.at(-1) ?? lastHash,
      totals: addTotals(this.sums.totals, { ...totals, repeats }),
      digest: hashes.reduce((sum, hash, place) => addRun(sum, seedAt(place), hash), digest),
    };
    return chunk;
  }

  signatureOf({ result }: Finding): string {
    return signatureDigest(result.violation!);
  }

  investigate(finding: Finding): FailureReport {
    const { scenario, failuresDirectory } = this.request;
    const report = investigate(scenario, finding, failuresDirectory);
    this.found.push(noteOf(report));
    return report;
  }

  partingIn({ seed }: RunId): Parting | null {
    const { scenario, spec } = this.request;
    return partingIn(scenario.peer, drawRun(scenario, spec, seed).schedule);
  }

  state({ furtherFailures, limits, elapsedMs }: Taken): FuzzState {
    return { ...this.sums, found: [...this.found], furtherFailures, limits, elapsedMs };
  }
}
