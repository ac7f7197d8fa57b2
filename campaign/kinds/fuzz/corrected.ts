/**
 * A result of an earlier release may count runs whose false alarm has been corrected since; see
 * project/files/corrections.ts. `merge` and `--resume` set those runs aside, and count them as they end now.
 *
 * A result stores only sums. The part of such a run before its false alarm therefore stays in the totals and
 * in the digest, and the whole run is added to the totals.
 */
import { availableParallelism } from 'node:os';
import type { Peer } from '../../../contract/peer.ts';
import { checksCorrectedAfter } from '../../../project/files/corrections.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { UNATTENDED } from '../../engine/campaign.ts';
import { NO_HASH, workersFor } from '../../engine/chunk.ts';
import { seedSetOf } from '../../engine/seed-set.ts';
import { addKnownCounts, countKnown } from '../../failures/known.ts';
import { nondeterminismError } from '../../failures/nondeterminism.ts';
import { bySeed, firstOfEach, type JournalFile } from '../../journal/campaign-kind.ts';
import type { CampaignRequest } from './definition.ts';
import { addSeedGroups, runFuzz, type FuzzState } from './fuzz.ts';
import { asSearched, seedsOf, type FuzzSpec } from './runs.ts';
import { addTotals } from './totals.ts';

type Result = JournalFile<CampaignRequest, FuzzState>;

/** Moves the failing runs that a correction may explain to `state.setAside`. Their seeds still count as run. */
export function setAsideCorrected(file: Result, peer: Peer): Result {
  const { state, request } = file;
  const { failing = [], knownRuns = {}, lastSeed } = state;
  const corrected = checksCorrectedAfter(file.engine.version, peer);
  const suspects = failing.filter(({ identity, checks = [] }) => {
    // With frozen values, the run may have been reported for another check.
    const reported = state.found.find((each) => each.identity === identity);
    return (reported ? [reported.property] : checks).some((each) => corrected.includes(each));
  });
  if (suspects.length === 0) return file;
  // The false alarms may have used up `maxFailures`, and kept other failures from being reported.
  const kept = failing.filter(
    (group) =>
      !suspects.includes(group) &&
      (group.identity in knownRuns || state.found.some((each) => each.identity === group.identity)),
  );
  const seeds = new Set(failing.flatMap((group) => (kept.includes(group) ? [] : group.seeds)));
  const known = Object.entries(knownRuns).filter(([key]) => kept.some((it) => it.identity === key));
  const { first, last } = seedsOf(request.spec);
  const isOutOfTime = request.timeMs !== null && state.elapsedMs >= request.timeMs;
  return {
    ...file,
    // If a false alarm has stopped the campaign, its other seeds have yet to run.
    ended: file.ended && (lastSeed === last || isOutOfTime),
    state: recounted({
      ...state,
      firstHash: seeds.has(first) ? NO_HASH : state.firstHash,
      lastHash: seeds.has(lastSeed!) ? NO_HASH : state.lastHash,
      totals: { ...state.totals, violations: state.totals.violations - seeds.size },
      knownRuns: known.length === 0 ? undefined : Object.fromEntries(known),
      failing: kept,
      found: state.found.filter(({ seed }) => !seeds.has(seed)),
      setAside: { seeds: [...seeds], checks: corrected },
    }),
  };
}

export function addSetAside(
  { setAside: a }: FuzzState,
  { setAside: b }: FuzzState,
): Pick<FuzzState, 'setAside'> {
  if (a === undefined && b === undefined) return {};
  const checks = new Set([a, b].flatMap((each) => each?.checks ?? []));
  return { setAside: { seeds: [a, b].flatMap((each) => each?.seeds ?? []), checks: [...checks] } };
}

/**
 * Runs the seeds that were set aside, and returns the state with their outcomes. The files of their failures
 * go to `directory`. `scenario` must have `spec.rules`. Throws RaftSimError if a run ends with an error or does
 * not repeat.
 */
export async function repeatSetAside(
  scenario: Scenario,
  spec: FuzzSpec,
  { setAside, ...state }: FuzzState,
  directory: string,
): Promise<FuzzState> {
  if (setAside === undefined) return state;
  const request = {
    spec: { ...spec, ...seedSetOf(setAside.seeds), shard: undefined },
    scenario: asSearched(scenario, spec),
    jobs: workersFor(BigInt(setAside.seeds.length), availableParallelism()),
    timeMs: null,
    maxFailures: Infinity,
    failuresDirectory: directory,
    needsEnd: false,
  };
  const again = await runFuzz(request, UNATTENDED);
  if (again.error !== null) throw again.error;
  for (const { seed, first, second, parting = null } of again.divergences)
    throw nondeterminismError({ source: `seed ${seed}`, first, second, parting });
  return recounted({
    ...state,
    totals: addTotals(state.totals, { ...again.totals, runs: 0 }),
    knownRuns: addKnownCounts(state.knownRuns, again.knownRuns),
    failing: addSeedGroups(state.failing, again.failing),
    found: firstOfEach(state.found, again.found, { directory }, bySeed),
    limits: [...state.limits, ...again.limits].toSorted(bySeed),
  });
}

function recounted(state: FuzzState): FuzzState {
  const { totals, found, knownRuns } = state;
  return { ...state, furtherFailures: totals.violations - found.length - countKnown(knownRuns) };
}
