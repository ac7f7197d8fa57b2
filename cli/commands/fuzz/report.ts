/** Prints what a campaign came to. All lines but the one about speed depend on the request alone. */
import type { FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { seedsOf } from '../../../campaign/kinds/fuzz/runs.ts';
import { hasGaps, checksOf, type Gaps } from '../../../campaign/coverage/gaps.ts';
import { MAX_SEED } from '../../../campaign/engine/seeds.ts';
import type { RegressionOutcome, RegressionTotals } from '../../../campaign/corpus/round.ts';
import type { Totals } from '../../../campaign/kinds/fuzz/totals.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { catalogueOf } from '../../../sim/coverage/catalogue.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { countCells } from '../../../sim/coverage/matrix.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { wrapRow } from '../../../lib/wrap.ts';
import { situationsOf } from '../../../sim/coverage/tally.ts';
import {
  formatDuration,
  grouped,
  invocation,
  label,
  plural,
  shellQuote,
} from '../../terminal/format.ts';
import {
  ENDINGS,
  exitCodeOf,
  hashWords,
  repeatWords,
  speedWords,
  verdictLine,
  verdictOf,
  type Counts,
} from '../../report/campaign.ts';
import { printMissing } from '../../report/missing.ts';
import { countGaps, printGaps, featureWords } from './report-gaps.ts';
import { printFuzzProblems } from './problems.ts';
import { printTables } from './report-tables.ts';
import { printRegressions, wordsOf } from './report-regressions.ts';
import { commandLine, ruleOptions } from '../../terminal/commands.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { printCheckSummary, printCheckTable } from '../../report/checks.ts';
import { printExcused } from './excused.ts';

export interface SummaryOptions {
  readonly scenario: Scenario;
  /** Who has done it: `2 workers`. */
  readonly work: string;
  readonly gaps: Gaps;
  readonly strict: boolean;
  /** Whether tables of all faults, situations and invariants are asked for. */
  readonly verbose: boolean;
  readonly regressions: RegressionOutcome;
  /** From where the campaign can be resumed, if it was cut off. */
  readonly journal: string | null;
  /** Parts without a result, in words; null: none are missing. */
  readonly missing: string | null;
  readonly goesOn?: boolean;
}

/** The verdict comes last, where it is seen. Tables fill pages: only if they are asked for, or if something is missing in them. */
export function printSummary(
  terminal: Terminal,
  outcome: FuzzOutcome,
  options: SummaryOptions,
): void {
  const { totals } = outcome;
  const { scenario, gaps, strict, verbose, regressions } = options;
  terminal.out('');
  terminal.out(terminal.style('bold', headline(outcome, scenario)));
  const checks = checksOf(scenario, totals);
  if (totals.runs > 0) printCheckSummary(terminal, checks);
  printExcused(terminal, outcome, scenario);
  printRegressions(terminal, regressions, scenario);
  if (totals.runs > 0) {
    printNumbers(terminal, outcome, options);
    if (verbose) {
      printTables(terminal, totals);
      printCheckTable(terminal, checks);
    }
    if (verbose || strict) printGaps(terminal, options);
    else if (hasGaps(gaps)) {
      terminal.out(
        `${label('Not tested')}${countGaps(gaps)}; --verbose names them, --strict fails`,
      );
      const lacks =
        gaps.features.length > 0 ? wrapRow(label(''), featureWords(gaps, scenario.name)) : [];
      for (const line of lacks) terminal.out(line);
    }
  }
  printNextSteps(terminal, outcome, options);
  printMissing(terminal, options.missing);
  const isUntested = (strict && hasGaps(gaps)) || options.missing !== null;
  printFuzzVerdict(terminal, outcome, regressions.totals, isUntested);
  printFuzzProblems(terminal, outcome);
}

export function headline(outcome: FuzzOutcome, scenario: Scenario): string {
  const { spec, totals, endedBy } = outcome;
  const peers =
    scenario.size !== undefined || spec.peersMin === spec.peersMax
      ? plural(scenario.size ?? spec.peersMin, 'server')
      : `${spec.peersMin} to ${spec.peersMax} servers`;
  return `Scenario ${scenario.name}, ${peers}, ${seedWords(outcome)}: ${plural(totals.runs, 'run')}${ENDINGS[endedBy]}`;
}

/** `seeds 1..400`, `seeds 1..100 (part 1 of 4)`; of a campaign whose parts are not all done, how many are. */
function seedWords({ spec, lastSeed, parts }: FuzzOutcome): string {
  const { firstSeed, shard } = spec;
  if (lastSeed !== null) {
    const part = shard === undefined ? '' : ` (part ${shard.index} of ${shard.count})`;
    return `seeds ${seedsOf(spec).first}..${lastSeed}${part}`;
  }
  if (parts === undefined) return 'no seeds';
  const end = spec.lastSeed === MAX_SEED ? '' : spec.lastSeed;
  return `seeds from ${firstSeed}..${end} in ${parts.done} of ${plural(parts.count, 'part')}`;
}

/** How many runs there were, those of the corpus included. */
function countsOf({ totals }: FuzzOutcome, regressions: RegressionTotals): Counts {
  return {
    runs: totals.runs,
    failed: totals.violations + regressions.violations,
    limited: totals.limits + regressions.limits,
  };
}

const UNTESTED = 'INCOMPLETE: no property was violated, but something was not tested';

/** The verdict as it is printed, and how it is coloured. */
export function fuzzVerdict(
  outcome: FuzzOutcome,
  regressions: RegressionTotals,
  isUntested: boolean,
): ReturnType<typeof verdictLine> {
  const counts = countsOf(outcome, regressions);
  const verdict = verdictOf(counts, outcome);
  if (verdict === 'passed' && isUntested) return ['yellow', UNTESTED];
  const words = wordsOf(regressions.violations, outcome.totals.violations);
  return verdictLine(verdict, counts, words);
}

export function printFuzzVerdict(terminal: Terminal, ...of: Parameters<typeof fuzzVerdict>): void {
  const [style, text] = fuzzVerdict(...of);
  terminal.out(`${label('Verdict')}${terminal.style(style, text)}`);
}

export function fuzzExitCode(
  outcome: FuzzOutcome,
  regressions: RegressionTotals,
  gaps: Gaps,
  strict: boolean,
): ExitCode {
  const code = exitCodeOf(verdictOf(countsOf(outcome, regressions), outcome), outcome);
  return code === ExitCode.Pass && strict && hasGaps(gaps) ? ExitCode.Untested : code;
}

function printNumbers(
  terminal: Terminal,
  outcome: FuzzOutcome,
  { scenario, work }: Pick<SummaryOptions, 'scenario' | 'work'>,
): void {
  const { totals, hash } = outcome;
  const line = (name: string, text: string): void => {
    for (const each of wrapRow(label(name), text)) terminal.out(each);
  };
  const { runs, events, simulatedUs } = totals;
  line(
    'Simulated',
    `${formatDuration(simulatedUs / 1_000)} of cluster time, ${plural(events, 'event')}`,
  );
  line(
    'Committed',
    `${grouped(totals.committed)} log entries; ${grouped(totals.answered)} commands answered to clients`,
  );
  const stuck = totals.legitimatelyStuck;
  const excused = stuck === 0 ? '' : `; ${grouped(stuck)} could not be expected to`;
  line(
    'Recovered',
    `${grouped(totals.recovered)} of the ${plural(totals.judged, 'run')} that completed, after the faults stopped${excused}`,
  );
  line('Repeated', repeatWords(totals.repeats, outcome));
  line('Reached', coverageWords(totals, scenario));
  line('Hash', hashWords(hash, outcome));
  line('Speed', speedWords(outcome, work, { runs, events }, simulatedUs));
}

/** `situations 41 of 42, cells 223 of 262`. */
export function coverageWords({ tally }: Totals, { peer }: Scenario): string {
  const named = situationsOf(peer);
  const situations = named.filter((name) => tally.situations[name] > 0).length;
  const { reached, possible } = countCells(catalogueOf(completePeer(peer)), tally.cells);
  return `situations ${situations} of ${named.length}, cells ${reached} of ${possible}`;
}

/** What to try next: the rest of the seeds, or for somebody who is new to this a look at a failure. */
function printNextSteps(
  terminal: Terminal,
  { spec, lastSeed, endedBy, found }: FuzzOutcome,
  { scenario, journal, goesOn }: SummaryOptions,
): void {
  if (goesOn === true) {
    terminal.out(`${label('Next')}the same command goes on behind these seeds`);
  } else if (journal !== null) {
    const words = commandLine(`fuzz --resume ${shellQuote(journal)}`);
    terminal.out(`${label('Next')}${words} continues where this ended`);
  } else if (
    lastSeed !== null &&
    spec.shard === undefined &&
    lastSeed < spec.lastSeed &&
    (endedBy === 'time' || endedBy === 'interrupt')
  ) {
    const end = spec.lastSeed === MAX_SEED ? '' : spec.lastSeed;
    const peers =
      spec.peersMin === spec.peersMax ? spec.peersMin : `${spec.peersMin}..${spec.peersMax}`;
    const rules = ruleOptions(spec.rules ?? {});
    const seeds = `${lastSeed + 1n}..${end}`;
    const words = commandLine(
      `fuzz --scenario ${scenario.name} --peers ${peers}${rules} --seeds ${seeds}`,
    );
    terminal.out(`${label('Next')}${words} continues where this ended`);
  }
  if (found.length === 0 && lastSeed !== null && !scenario.planted) {
    terminal.out(
      `${label('Failures')}${invocation()} fuzz --scenario canary shows what they look like`,
    );
  }
}
