/** Prints and writes the coverage of a campaign or a merge. */
import { formatSeeds } from '../../../campaign/engine/seed-set.ts';
import { NO_REGRESSIONS } from '../../../campaign/corpus/round.ts';
import { rulesOf } from '../../../campaign/coverage/gaps.ts';
import type { FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { withRelativeFile } from '../../../lib/portable-paths.ts';
import { originOf } from '../../../project/config/under-test.ts';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { catalogueOf } from '../../../sim/coverage/catalogue.ts';
import { situationsOf } from '../../../sim/coverage/tally.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { requireOther } from '../../options/output.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { factsOf, LINE, printRows, verdictRows } from '../../output/report.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { gapRows, summariseFuzz, type FuzzSummary, type SummaryOptions } from '../fuzz/summary.ts';
import { coverageHtml } from './html.ts';
import { printCoverage } from './table.ts';

/** The output files. */
export interface CoverageFiles {
  readonly html?: string | undefined;
  readonly json?: string | undefined;
}

/** Throws RaftSimError E_USAGE if both name the same file. */
export function checkFiles({ html, json }: CoverageFiles): void {
  if (html === undefined || json === undefined) return;
  requireOther('--json', json, [html], 'another file than that of --html');
}

export interface CoverageEnd extends CoverageFiles, Omit<SummaryOptions, 'regressions'> {}

/** Returns the exit code. Throws RaftSimError E_WRITE. */
export function reportCoverage(
  terminal: Terminal,
  outcome: FuzzOutcome,
  end: CoverageEnd,
): ExitCode {
  const { scenario, strict, html, json } = end;
  const { totals } = outcome;
  const regressions = { totals: NO_REGRESSIONS, failures: [], error: null };
  const summary = summariseFuzz(outcome, { ...end, regressions, countsSituations: true });
  const { title, verdict, rows, gaps } = summary;
  printRows(terminal, [[LINE, title, 'bold'], ...summary.ending, ...rows]);
  if (totals.runs === 0) return verdict.exitCode;
  printCoverage(wrapping(terminal), totals, scenario);
  printRows(terminal, [...gapRows(gaps, strict), [LINE, (html ?? json) && '']]);
  if (html !== undefined) {
    const facts = factsOf([...verdictRows(verdict), ...rows]);
    writeArtefactTo(html, coverageHtml({ headline: title, facts, scenario, totals }), '--html');
    printRows(terminal, [['HTML', html]]);
  }
  if (json !== undefined) {
    writeArtefactTo(json, coverageJson(outcome, scenario, summary), '--json');
    printRows(terminal, [['JSON', json]]);
  }
  return verdict.exitCode;
}

export const COVERAGE_FORMAT = 'raft-sim/coverage';
export const COVERAGE_VERSION = 3;

/** Coverage as JSON: the count of every cell and coverage point. */
function coverageJson(outcome: FuzzOutcome, scenario: Scenario, summary: FuzzSummary): string {
  const { spec, lastSeed, totals } = outcome;
  const { peer } = scenario;
  const { cells, situations, faults } = totals.tally;
  const file = {
    format: COVERAGE_FORMAT,
    formatVersion: COVERAGE_VERSION,
    peer: withRelativeFile(originOf(peer)),
    ...summary.verdict,
    scenario: spec.scenario,
    peersMin: spec.peersMin,
    peersMax: spec.peersMax,
    firstSeed: spec.firstSeed.toString(),
    // Null if shards are missing.
    lastSeed: lastSeed === null ? null : String(lastSeed),
    ...(spec.skipped && { seeds: formatSeeds(spec) }),
    runs: totals.runs,
    events: totals.events,
    unwatched: rulesOf(scenario).unwatched,
    catalogue: summary.checks,
    excused: summary.excused,
    cells: catalogueOf(completePeer(peer)).cells.map((cell) => ({
      ...cell,
      count: cells[cell.name] ?? 0,
    })),
    situations: situationsOf(peer).map((name) => ({ name, count: situations[name] })),
    faults,
  };
  return `${JSON.stringify(file, null, 1)}\n`;
}
