/** Prints and writes the coverage of a campaign or a merge. */
import { formatSeeds } from '../../../campaign/engine/seed-set.ts';
import { NO_REGRESSIONS } from '../../../campaign/corpus/round.ts';
import { findGaps, hasGaps, checksOf, rulesOf } from '../../../campaign/coverage/gaps.ts';
import type { FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { printable } from '../../../lib/errors.ts';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { catalogueOf } from '../../../sim/coverage/catalogue.ts';
import { situationsOf } from '../../../sim/coverage/tally.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { requireOther } from '../../options/output.ts';
import { printCheckSummary, printMissing } from '../../output/campaign.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { grouped, label } from '../../output/format.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import {
  printExcused,
  findExcused,
  printFuzzProblems,
  printGaps,
  describeCoverage,
  fuzzExitCode,
  headline,
  printFuzzVerdict,
} from '../fuzz/summary.ts';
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

export interface CoverageEnd extends CoverageFiles {
  readonly scenario: Scenario;
  readonly strict: boolean;
  /** A description of the shards without a result; null if there are none. */
  readonly missing: string | null;
}

/** Returns the exit code. Throws RaftSimError E_WRITE. */
export function reportCoverage(
  output: Terminal,
  outcome: FuzzOutcome,
  { scenario, strict, missing, html, json }: CoverageEnd,
): ExitCode {
  const terminal = wrapping(output);
  const { totals } = outcome;
  const gaps = findGaps(scenario, totals);
  const reached = describeCoverage(totals, scenario);
  const title = headline(outcome, scenario);
  terminal.out(terminal.style('bold', title));
  printMissing(terminal, missing);
  const isUntested = (strict && hasGaps(gaps)) || missing !== null;
  printFuzzVerdict(terminal, outcome, NO_REGRESSIONS, isUntested);
  printFuzzProblems(terminal, outcome);
  if (totals.runs > 0) printCheckSummary(terminal, checksOf(scenario, totals));
  printExcused(terminal, outcome, scenario);
  const code = fuzzExitCode(outcome, NO_REGRESSIONS, gaps, strict);
  const exitCode = code === ExitCode.Pass && missing !== null ? ExitCode.Untested : code;
  if (totals.runs === 0) return exitCode;
  terminal.out(`${label('Events')}${grouped(totals.events)}`);
  terminal.out(`${label('Reached')}${reached}`);
  printCoverage(terminal, totals, scenario);
  printGaps(terminal, { gaps, scenario, strict });
  if (html !== undefined || json !== undefined) terminal.out('');
  if (html !== undefined) {
    const page = { headline: title, reached, scenario, totals };
    write(terminal, 'HTML', '--html', html, coverageHtml(page));
  }
  if (json !== undefined) write(terminal, 'JSON', '--json', json, coverageJson(outcome, scenario));
  return exitCode;
}

function write(
  terminal: Terminal,
  title: string,
  option: string,
  path: string,
  text: string,
): void {
  writeArtefactTo(path, text, option);
  terminal.out(`${label(title)}${printable(path)}`);
}

export const COVERAGE_FORMAT = 'raft-sim/coverage';
export const COVERAGE_VERSION = 2;

/** Coverage as JSON: the count of every cell and coverage point. */
function coverageJson(outcome: FuzzOutcome, scenario: Scenario): string {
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
    // Null if shards are missing.
    lastSeed: lastSeed === null ? null : String(lastSeed),
    ...(spec.skipped && { seeds: formatSeeds(spec) }),
    runs: totals.runs,
    events: totals.events,
    unwatched: rulesOf(scenario).unwatched,
    catalogue: checksOf(scenario, totals),
    excused: findExcused(outcome, scenario),
    cells: catalogueOf(completePeer(peer)).cells.map((cell) => ({
      ...cell,
      count: cells[cell.name] ?? 0,
    })),
    situations: situationsOf(peer).map((name) => ({ name, count: situations[name] })),
    faults,
  };
  return `${JSON.stringify(file, null, 1)}\n`;
}
