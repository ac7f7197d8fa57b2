/** Whether this engine is the one to go on with the journal of a campaign of seeds, or to report its result. */
import { createHash } from 'node:crypto';
import { scenarioNamed, scenarios } from '../../scenarios/index.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { watchedBy } from '../../scenarios/recipes/watched.ts';
import { catalogueOf } from '../../sim/coverage/catalogue.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { describeValue, didYouMean, RaftSimError } from '../../lib/errors.ts';
import { ENGINE_SEMANTICS, printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { NO_HASH } from '../engine/lost-runs.ts';
import { isCompatibleVersion } from './compatible.ts';
import type { JournalFile } from './file.ts';
import type { CampaignRequest } from './fuzz-part.ts';
import type { Regression } from '../corpus/regressions.ts';
import { MAX_SEED, peersOf, toSeed } from '../engine/seeds.ts';
import { runSeed, seedsOf, drawRun, type FuzzSpec } from '../kinds/fuzz/runs.ts';
import type { FuzzState } from '../kinds/fuzz/state.ts';
import { packageVersion } from '../../project/files/package-version.ts';
import { allChecks } from '../../sim/check/invariants/catalogue.ts';
import { rulesFor } from '../../sim/check/invariants/rules.ts';
import type { Totals } from '../kinds/fuzz/totals.ts';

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
