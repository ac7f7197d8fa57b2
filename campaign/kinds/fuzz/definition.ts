/** Campaigns of seeds: what is in their files, and how their parts add up. */
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { describeValue, RaftSimError, didYouMean } from '../../../lib/errors.ts';
import { packageVersion } from '../../../project/files/package-version.ts';
import { scenarioNamed, scenarios } from '../../../scenarios/index.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { watchedBy } from '../../../scenarios/recipes/watched.ts';
import { allChecks } from '../../../sim/check/invariants/catalogue.ts';
import { rulesFor } from '../../../sim/check/invariants/rules.ts';
import { catalogueOf } from '../../../sim/coverage/catalogue.ts';
import { FAULT_NAMES, SITUATION_NAMES } from '../../../sim/coverage/tally.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { bool, int, MAX_PEERS, oneOf, text } from '../../../sim/schedule/file/fields.ts';
import { ENGINE_SEMANTICS, printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { ruleChoice } from '../../../sim/schedule/file/schema.ts';
import type { Regression } from '../../corpus/regressions.ts';
import { CHUNK_SIZE, endsChunk, NO_HASH } from '../../engine/chunk.ts';
import { addDigests } from '../../engine/run-digest.ts';
import { MAX_SEED, peersOf, toSeed } from '../../engine/seeds.ts';
import { bySeed, firstLimits, firstOfEach, type PartKind } from '../../journal/campaign-kind.ts';
import { isCompatibleVersion } from '../../journal/compatibility.ts';
import { count, each, hex, limits, seed, shard, checkCounts } from '../../journal/fields.ts';
import type { JournalFile } from '../../journal/file.ts';
import { NOTHING_DONE, type FuzzState } from './fuzz.ts';
import { runCount, seedsOf, runSeed, drawRun, type FuzzSpec } from './runs.ts';
import { addTotals, type Totals } from './totals.ts';

/** What a campaign was asked to do, as far as its outcome depends on it. */
export interface CampaignRequest {
  readonly spec: FuzzSpec;
  readonly timeMs: number | null;
  readonly maxFailures: number;
  readonly strict: boolean;
}

export const MOST_FAILURES = 1_000_000;

const request = z
  .strictObject({
    scenario: text(100),
    peersMin: int(1, MAX_PEERS),
    peersMax: int(1, MAX_PEERS),
    firstSeed: seed,
    lastSeed: seed,
    rules: ruleChoice.optional(),
    shard: shard.optional(),
    timeMs: count.nullable(),
    maxFailures: int(1, MOST_FAILURES),
    strict: bool,
  })
  .transform(({ timeMs, maxFailures, strict, rules, shard: part, ...spec }): CampaignRequest => {
    return { spec: { ...spec, rules, shard: part }, timeMs, maxFailures, strict };
  });

/** More than an object may have fields. Which names there are depends on the peer: checkEngine looks at them. */
const cells = z
  .array(z.tuple([text(200), count]))
  .superRefine((all, context) => {
    const names = new Set<string>();
    all.forEach(([name], i) => {
      if (names.has(name)) context.addIssue({ code: 'custom', path: [i, 0], message: EACH_CELL });
      names.add(name);
    });
  })
  .transform((all) => Object.fromEntries(all));
const EACH_CELL = 'each cell once';

const totals = z.strictObject({
  runs: count,
  violations: count,
  limits: count,
  repeats: count,
  events: count,
  simulatedUs: count,
  committed: count,
  answered: count,
  judged: count,
  recovered: count,
  legitimatelyStuck: count,
  tally: z.strictObject({
    faults: each(FAULT_NAMES, z.strictObject({ attempted: count, applied: count })),
    situations: each(SITUATION_NAMES, count),
    cells,
  }),
  excused: count,
  excusedSeed: seed.nullable(),
  undecided: count,
  ...checkCounts,
});

const done = z
  .strictObject({
    lastSeed: seed,
    firstHash: hex(16),
    lastHash: hex(16),
    digest: hex(64),
    elapsedMs: count,
    furtherFailures: count,
    limits,
    totals,
    failures: z.array(
      z.strictObject({
        seed,
        property: text(100),
        kind: oneOf(['end-to-end', 'local', 'liveness', 'contract']),
        hash: hex(16),
        signature: hex(16),
      }),
    ),
  })
  .transform(({ failures, ...rest }): FuzzState => {
    return { ...rest, found: failures.map((note) => ({ ...note, artefact: null })) };
  });

export const fuzzPart: PartKind<CampaignRequest, FuzzState> = {
  name: 'fuzz',
  request,
  done,
  requestJson: ({ spec, ...rest }) => ({ ...spec, ...rest }),
  doneJson: ({ found, totals: sums, elapsedMs, ...rest }) => ({
    ...rest,
    elapsedMs: Math.round(elapsedMs),
    totals: { ...sums, tally: { ...sums.tally, cells: Object.entries(sums.tally.cells) } },
    // Where their files are follows from the directory.
    failures: found.map(({ seed: value, property, kind, hash, signature }) => {
      return { seed: value, property, kind, hash, signature };
    }),
  }),
  check,
  shardOf: ({ spec }) => spec.shard,
  withShard: ({ spec, ...rest }, part) => ({ ...rest, spec: { ...spec, shard: part } }),
  sizeOf: ({ spec }) => (spec.lastSeed === MAX_SEED ? null : runCount(spec)),
  nothing: NOTHING_DONE,
  add(sum, more, { request: { spec }, directory }) {
    const found = firstOfEach(sum.found, more.found, directory, bySeed);
    const added = addTotals(sum.totals, more.totals);
    return {
      // It is known again when all are done.
      lastSeed:
        BigInt(added.runs) === runCount({ ...spec, shard: undefined }) ? spec.lastSeed : null,
      firstHash: null,
      lastHash: null,
      totals: added,
      digest: addDigests(sum.digest, more.digest),
      found,
      furtherFailures: added.violations - found.length,
      limits: firstLimits(sum.limits, more.limits, bySeed),
      elapsedMs: sum.elapsedMs + more.elapsedMs,
    };
  },
};

/** The same runs, asked for another reason. */
export const coveragePart: typeof fuzzPart = { ...fuzzPart, name: 'coverage' };

function check({ spec }: CampaignRequest, state: FuzzState, source: string): void {
  const require = (ok: boolean, path: string, value: unknown, expected: string): void => {
    if (ok) return;
    const found = describeValue(typeof value === 'bigint' ? String(value) : value);
    throw new RaftSimError('E_SCHEMA', { source, path, found, expected });
  };
  const { peersMin, peersMax, firstSeed, lastSeed } = spec;
  require(peersMin <= peersMax, 'request.peersMax', peersMax, `${peersMin} or more`);
  require(firstSeed <= lastSeed, 'request.lastSeed', lastSeed, `${firstSeed} or more`);
  const { first, last: end } = seedsOf(spec);
  const last = state.lastSeed!;
  const isIn = (value: bigint, to: bigint): boolean => value >= first && value <= to;
  require(isIn(last, end), 'done.lastSeed', last, `a seed from ${first} to ${end}`);
  const runs = last - first + 1n;
  const isWhole = endsChunk(runs, end - first + 1n);
  require(isWhole, 'done.lastSeed', last, `the last of ${CHUNK_SIZE} seeds`);
  const counted = state.totals.runs;
  require(BigInt(counted) === runs, 'done.totals.runs', counted, `${runs}, the seeds done`);
  const signatures = new Set<string>();
  state.found.forEach(({ seed: value, signature }, i) => {
    const path = `done.failures[${i}]`;
    require(isIn(value, last), `${path}.seed`, value, `a seed from ${first} to ${last}`);
    require(!signatures.has(
      signature,
    ), `${path}.signature`, signature, 'each kind of failure once');
    signatures.add(signature);
  });
}

/** Whether this engine is the one to go on with the journal of a campaign of seeds, or to report its result. */

/** Seeds whose draws are compared. */
const DRAWS = 16n;

/**
 * The scenario of the journal. Throws RaftSimError: E_UNKNOWN_SCENARIO, E_OTHER_ENGINE, or E_DIVERGED if scenario, peer or
 * simulator have changed without another version, so that what is done and what is left would not fit together.
 */
export function checkFuzz(file: JournalFile<CampaignRequest, FuzzState>, source: string): Scenario {
  const { peer, request, basis, state } = file;
  const { spec } = request;
  checkEngine(file, source);
  const scenario = watchedBy(knownScenario(spec.scenario, source), spec.rules ?? {});
  requireSame(source, 'peer.name', peer.name, scenario.peer.name);
  checkCells(state.totals.tally.cells, scenario, source);
  if (drawsOf(scenario, spec) !== basis['draws']) {
    throw changed(source, `scenario ${scenario.name} draws other schedules from the same seeds`);
  }
  const { first } = seedsOf(spec);
  checkInvariants(state.totals, scenario, spec, source);
  checkRun(scenario, spec, first, state.firstHash, source);
  checkRun(scenario, spec, state.lastSeed ?? first, state.lastHash, source);
  return scenario;
}

/** The scenario that a request names. Throws RaftSimError E_UNKNOWN_SCENARIO. */
export function knownScenario(name: string, source: string): Scenario {
  const scenario = scenarioNamed(name);
  if (scenario !== undefined) return scenario;
  throw new RaftSimError('E_UNKNOWN_SCENARIO', {
    source,
    path: 'request.scenario',
    found: describeValue(name),
    expected: 'the name of a scenario, as shown by raft-sim list',
    hint: didYouMean(
      name,
      scenarios.map((each) => each.name),
    ),
  });
}

/** Throws RaftSimError E_OTHER_ENGINE if an incompatible version of raft-sim has written the file. */
export function checkEngine(
  { engine }: Pick<JournalFile<unknown, unknown>, 'engine'>,
  source: string,
): void {
  requireSame(source, 'engine.name', engine.name, 'raft-sim');
  requireSame(source, 'engine.semantics', engine.semantics, ENGINE_SEMANTICS);
  if (isCompatibleVersion(engine.version)) return;
  requireSame(source, 'engine.version', engine.version, packageVersion());
}

function requireSame(
  source: string,
  path: string,
  found: string | number,
  expected: string | number,
): void {
  if (found === expected) return;
  throw new RaftSimError('E_OTHER_ENGINE', {
    source,
    path,
    found: describeValue(found),
    expected: `${describeValue(expected)}, as in this raft-sim`,
    hint: 'Go on with the version of raft-sim that started the campaign, or start again.',
  });
}

/** Throws RaftSimError (E_SCHEMA) at a cell that the catalogue of the scenario's peer does not have. */
function checkCells(
  cells: Readonly<Record<string, number>>,
  { peer }: Scenario,
  source: string,
): void {
  const names = new Set(catalogueOf(completePeer(peer)).cells.map(({ name }) => name));
  const strange = Object.keys(cells).find((name) => !names.has(name));
  if (strange === undefined) return;
  throw new RaftSimError('E_SCHEMA', {
    source,
    path: 'done.totals.tally.cells',
    found: describeValue(strange),
    expected: 'names of cells of the catalogue',
    hint: didYouMean(strange, [...names]),
  });
}

/** Throws RaftSimError E_DIVERGED if an invariant has been added or removed since the runs were done. */
function checkInvariants(
  { evaluations, events }: Totals,
  scenario: Scenario,
  spec: FuzzSpec,
  source: string,
): void {
  // Lost runs leave no counts.
  if (events === 0) return;
  const known = new Set(allChecks().map(({ name }) => name));
  const removed = Object.keys(evaluations).find((name) => !known.has(name));
  const { config } = drawRun(scenario, spec, seedsOf(spec).first).schedule;
  const { invariants } = rulesFor(config, completePeer(scenario.peer));
  const added = invariants.find(({ name }) => !Object.hasOwn(evaluations, name))?.name;
  if (removed === undefined && added === undefined) return;
  throw new RaftSimError('E_DIVERGED', {
    source,
    path: 'done.totals.evaluations',
    found:
      removed === undefined
        ? `runs that were not checked for ${describeValue(added)}`
        : `the unknown invariant ${describeValue(removed)}`,
    expected: 'the same invariants as in this project',
    hint: 'Use the configuration file that started the campaign, or start it again.',
  });
}

/** A digest of what the scenario draws for the first seeds of a campaign. */
export function drawsOf(scenario: Scenario, spec: FuzzSpec): string {
  const digest = createHash('sha256');
  for (let value = spec.firstSeed; value < spec.firstSeed + DRAWS && value <= MAX_SEED; value++) {
    const seed = toSeed(value);
    digest.update(JSON.stringify(scenario.draw(seed, peersOf(spec, seed))));
  }
  return digest.digest('hex').slice(0, 16);
}

/** The digest of no regressions. */
export const NO_CORPUS = corpusDigest([]);

/** A digest of the regressions that a campaign replays first. */
export function corpusDigest(regressions: readonly Regression[]): string {
  const digest = createHash('sha256');
  for (const { name, file } of regressions) {
    digest.update(JSON.stringify([name, printScheduleFile(file)]));
  }
  return digest.digest('hex').slice(0, 16);
}

function checkRun(
  scenario: Scenario,
  spec: FuzzSpec,
  seed: bigint,
  hash: string | null,
  source: string,
): void {
  // It would be lost again, and this process with it.
  if (hash === NO_HASH) return;
  const { result } = runSeed(scenario, spec, seed);
  if (result.hash !== hash) throw changed(source, `hash ${result.hash} of seed ${seed}`, hash);
}

/** E_DIVERGED: what was done does not come out the same any more. */
export function changed(source: string, found: string, hash: string | null = null): RaftSimError {
  return new RaftSimError('E_DIVERGED', {
    source,
    found,
    expected:
      hash === null ? 'the same as when the campaign started' : `${hash}, as in the journal`,
    hint: 'The scenario, the peer or the simulator has changed since; start the campaign again.',
  });
}
