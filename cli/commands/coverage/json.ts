/** The coverage of a campaign as JSON, for other programs. */
import { rulesOf, checksOf } from '../../../campaign/coverage/gaps.ts';
import type { FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { catalogueOf } from '../../../sim/coverage/catalogue.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { situationsOf } from '../../../sim/coverage/tally.ts';
import { excusedIn } from '../fuzz/excused.ts';

export const COVERAGE_FORMAT = 'raft-sim/coverage';
export const COVERAGE_VERSION = 2;

/** The text of the file: every cell and every situation of the catalogue, with how often it was reached. */
export function coverageJson(outcome: FuzzOutcome, scenario: Scenario): string {
  const { spec, lastSeed, totals } = outcome;
  const { peer } = scenario;
  const { cells, situations, faults } = totals.tally;
  const file = {
    format: COVERAGE_FORMAT,
    formatVersion: COVERAGE_VERSION,
    scenario: spec.scenario,
    peersMin: spec.peersMin,
    peersMax: spec.peersMax,
    firstSeed: spec.firstSeed.toString(),
    // null: parts are missing.
    lastSeed: lastSeed === null ? null : String(lastSeed),
    runs: totals.runs,
    events: totals.events,
    unwatched: rulesOf(scenario).unwatched,
    catalogue: checksOf(scenario, totals),
    excused: excusedIn(outcome, scenario),
    cells: catalogueOf(completePeer(peer)).cells.map((cell) => ({
      ...cell,
      count: cells[cell.name] ?? 0,
    })),
    situations: situationsOf(peer).map((name) => ({ name, count: situations[name] })),
    faults,
  };
  return `${JSON.stringify(file, null, 1)}\n`;
}
