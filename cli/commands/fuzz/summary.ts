/** Prints the summary of a fuzz campaign. Every row except `Speed` depends only on the request. */
import type { RegressionOutcome, RegressionTotals } from '../../../campaign/corpus/round.ts';
import { hasGaps, checksOf, type Gaps } from '../../../campaign/coverage/gaps.ts';
import { formatSeeds } from '../../../campaign/engine/seed-set.ts';
import { countKnown } from '../../../campaign/failures/known.ts';
import type { FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { seedsOf, generateRun, registeredScenario } from '../../../campaign/kinds/fuzz/runs.ts';
import type { Totals } from '../../../campaign/kinds/fuzz/totals.ts';
import { printable } from '../../../lib/errors.ts';
import { wrapRow } from '../../../lib/wrap.ts';
import {
  type CampaignReport,
  describeExcused,
  describeKnown,
} from '../../../project/config/reporter.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { catalogueOf } from '../../../sim/coverage/catalogue.ts';
import { countCells } from '../../../sim/coverage/matrix.ts';
import {
  situationsOf,
  FAULT_NAMES,
  SITUATION_NAMES,
  SITUATIONS,
} from '../../../sim/coverage/tally.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import {
  ENDINGS,
  verdictExitCode,
  describeHash,
  describeRepeats,
  describeSpeed,
  verdictLine,
  campaignVerdict,
  printMissing,
  printCheckSummary,
  printCheckTable,
  printProblems,
  printCampaignError,
  printVerdict,
  type Counts,
  type VerdictTexts,
} from '../../output/campaign.ts';
import { commandLine, ruleOptions, seedTarget } from '../../output/command-lines.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import {
  formatDuration,
  grouped,
  isTimed,
  label,
  plural,
  shellQuote,
} from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';
import { livenessAfterHeal } from '../../../sim/check/liveness/liveness.ts';
import type { CheckResult } from '../../../sim/check/invariants/catalogue.ts';
import { defaultSizes, type PeerRange } from '../../../scenarios/recipes/sizes.ts';

export interface SummaryOptions {
  readonly scenario: Scenario;
  /** What ran the campaign, such as `2 workers`. */
  readonly work: string;
  readonly gaps: Gaps;
  readonly strict: boolean;
  /** Whether to print the tables of faults, situations and checks. */
  readonly verbose: boolean;
  readonly regressions: RegressionOutcome;
  /** The journal to resume from, if the campaign was interrupted. */
  readonly journal: string | null;
  /** Names the shards that have no result. Null if none is missing. */
  readonly missing: string | null;
  readonly continuesHistory?: boolean;
}

/** Prints the summary. The verdict comes last, where it stays on the screen. */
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
  for (const known of findKnown(outcome)) {
    for (const line of wrapRow(label('Known'), describeKnown(known))) terminal.out(line);
  }
  printRegressions(terminal, regressions, scenario);
  if (totals.runs > 0) {
    printNumbers(terminal, outcome, checks, options);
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
        gaps.features.length > 0
          ? wrapRow(label(''), describeMissingFeatures(gaps, scenario.name))
          : [];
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
  return `Scenario ${scenario.name}, ${peers}, ${describeSeeds(outcome)}: ${plural(totals.runs, 'run')}${ENDINGS[endedBy]}`;
}

/** `seeds 1..400` or `seeds 1..100 (shard 1 of 4)`. If shards are missing, counts the others. */
function describeSeeds({ spec, lastSeed, shards }: FuzzOutcome): string {
  const { shard } = spec;
  if (lastSeed !== null) {
    const suffix = shard === undefined ? '' : ` (shard ${shard.index} of ${shard.count})`;
    return `seeds ${formatSeeds(spec, { first: seedsOf(spec).first, last: lastSeed })}${suffix}`;
  }
  if (shards === undefined) return 'no seeds';
  return `seeds from ${formatSeeds(spec)} in ${shards.done} of ${plural(shards.count, 'shard')}`;
}

/** Counts the runs. Failed and limited regressions count as failed and limited runs. */
export function countRuns(
  { totals, knownRuns }: FuzzOutcome,
  regressions: RegressionTotals,
): Counts {
  return {
    runs: totals.runs,
    failed: totals.violations - countKnown(knownRuns) + regressions.violations,
    limited: totals.limits + regressions.limits,
  };
}

const UNTESTED = 'INCOMPLETE: no invariant was violated, but something was not tested';

/** Returns the colour and the text of the verdict. */
export function fuzzVerdict(
  outcome: FuzzOutcome,
  regressions: RegressionTotals,
  isUntested: boolean,
): ReturnType<typeof verdictLine> {
  const counts = countRuns(outcome, regressions);
  const verdict = campaignVerdict(counts, outcome);
  if (verdict === 'passed' && isUntested) return ['yellow', UNTESTED];
  const known = countKnown(outcome.knownRuns);
  if (verdict === 'passed' && known > 0) {
    return ['yellow', `PASS: no new failure, but ${plural(known, 'run')} ended in a known one`];
  }
  const words = verdictTexts(regressions.violations, outcome.totals.violations - known);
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
  const code = verdictExitCode(campaignVerdict(countRuns(outcome, regressions), outcome), outcome);
  return code === ExitCode.Pass && strict && hasGaps(gaps) ? ExitCode.Untested : code;
}

function printNumbers(
  terminal: Terminal,
  outcome: FuzzOutcome,
  checks: readonly CheckResult[],
  { scenario, work }: Pick<SummaryOptions, 'scenario' | 'work'>,
): void {
  const { totals, hash } = outcome;
  const line = (name: string, text: string): void => {
    for (const each of wrapRow(label(name), text)) terminal.out(each);
  };
  const { runs, events, simulatedUs } = totals;
  const time = isTimed(events, simulatedUs)
    ? `${formatDuration(simulatedUs / 1_000)} of cluster time, `
    : '';
  line('Simulated', time + plural(events, 'event'));
  line(
    'Committed',
    `${grouped(totals.committed)} log entries; ${grouped(totals.answered)} commands answered to clients`,
  );
  const checksRecovery = checks.some(
    ({ name, status }) => name === livenessAfterHeal.name && status !== 'disabled',
  );
  if (totals.judged > 0 && checksRecovery) line('Recovery', describeRecovery(totals));
  line('Repeated', describeRepeats(totals.repeats, outcome));
  line('Reached', describeCoverage(totals, scenario));
  line('Hash', describeHash(hash, outcome));
  line('Speed', describeSpeed(outcome, work, { runs, events }, simulatedUs));
}

/** Only some runs have a recovery phase, and in some of those recovery cannot be required. */
function describeRecovery({ judged, recovered, legitimatelyStuck }: Totals): string {
  const required = judged - legitimatelyStuck;
  if (required === 0)
    return `not checked: not required in the ${plural(judged, 'run')} with a recovery phase`;
  const exempt =
    legitimatelyStuck === 0 ? '' : `; not required in ${grouped(legitimatelyStuck)} more`;
  return `checked in ${plural(required, 'run')}, of which ${grouped(recovered)} recovered${exempt}`;
}

/** `situations 41 of 42, cells 223 of 262`. */
export function describeCoverage({ tally }: Totals, { peer }: Scenario): string {
  const named = situationsOf(peer);
  const situations = named.filter((name) => tally.situations[name] > 0).length;
  const { reached, possible } = countCells(catalogueOf(completePeer(peer)), tally.cells);
  return `situations ${situations} of ${named.length}, cells ${reached} of ${possible}`;
}

/** Prints how to continue with the remaining seeds, if there are any. */
function printNextSteps(
  terminal: Terminal,
  { spec, lastSeed, endedBy }: FuzzOutcome,
  { scenario, journal, continuesHistory }: SummaryOptions,
): void {
  if (continuesHistory === true) {
    terminal.out(`${label('Next')}run the same command again to continue after these seeds`);
  } else if (journal !== null) {
    const words = commandLine(`fuzz --resume ${shellQuote(journal)}`);
    terminal.out(`${label('Continue')}${words}`);
  } else if (
    lastSeed !== null &&
    spec.shard === undefined &&
    lastSeed < spec.lastSeed &&
    (endedBy === 'time' || endedBy === 'interrupt')
  ) {
    const peers =
      spec.peersMin === spec.peersMax ? spec.peersMin : `${spec.peersMin}..${spec.peersMax}`;
    const rules = ruleOptions(spec.rules ?? {});
    const seeds = formatSeeds(spec, { first: lastSeed + 1n, last: spec.lastSeed });
    const words = commandLine(
      `fuzz --scenario ${scenario.name} --peers ${peers}${rules} --seeds ${seeds}`,
    );
    const known = spec.known === undefined ? '' : `\n${label('')}with the same --known`;
    for (const line of `${label('Continue')}${words}${known}`.split('\n')) terminal.out(line);
  }
}

/** Counts the runs that ended in each known failure. */
export function findKnown({ spec, knownRuns }: FuzzOutcome): NonNullable<CampaignReport['known']> {
  return (spec.known ?? []).map(({ name, property, signature }) => {
    return { file: name, property, runs: knownRuns?.[signature] ?? 0 };
  });
}

/** Describes the violations that the campaign excused. Null if there are none. */
export function findExcused(
  { spec, totals }: FuzzOutcome,
  scenario: Scenario,
): CampaignReport['excused'] {
  const { excused: count, excusedSeed: seed } = totals;
  if (seed === null) return null;
  const { config } = generateRun(scenario, spec, seed).schedule;
  const replay = commandLine(`replay ${seedTarget(seed, scenario.name, config)}`);
  return { count, seed: String(seed), replay };
}

export function printExcused(terminal: Terminal, outcome: FuzzOutcome, scenario: Scenario): void {
  const excused = findExcused(outcome, scenario);
  if (excused == null) return;
  for (const line of wrapRow(label('Excused'), describeExcused(excused))) terminal.out(line);
  terminal.out(`${label('')}${excused.replay}`);
}

/** Prints a line per failure, and a replay command for each run that reached a limit. */
export function printFuzzProblems(terminal: Terminal, outcome: FuzzOutcome): void {
  for (const { property, kind, seed, artefact } of outcome.found) {
    const where = artefact === null ? '' : `, see ${printable(artefact)}`;
    terminal.out(`    ${printable(property)} (${kind}), seed ${seed}${where}`);
  }
  const { spec } = outcome;
  const scenario = registeredScenario(spec.scenario);
  printProblems(terminal, outcome, 'kinds', ({ seed }) => {
    const { schedule } = generateRun(scenario, spec, seed);
    return [commandLine(`replay ${seedTarget(seed, scenario.name, schedule.config)}`)];
  });
}

/** How many cells a coverage gap names. The others are only counted. */
const MAX_CELLS_NAMED = 5;

function cellNames(names: readonly string[]): string {
  const rest = names.length - MAX_CELLS_NAMED;
  const more = rest > 0 ? ` and ${grouped(rest)} more` : '';
  return `${names
    .slice(0, MAX_CELLS_NAMED)
    .map((name) => printable(name))
    .join(', ')}${more}`;
}

/** Says which features of the scenario the peer lacks. */
function describeMissingFeatures({ features }: Gaps, scenario: string): string {
  const inputs = features.filter((feature) => feature !== 'snapshots');
  const lacks = [
    ...(inputs.length > 0 ? [`the peer must have ${inputs.join(', ')} in its inputs`] : []),
    ...(features.includes('snapshots') ? ['no server installed a snapshot'] : []),
  ];
  return `scenario ${scenario} was not exercised in full: ${lacks.join('; ')}`;
}

/** Returns a sentence for each kind of coverage gap. */
export function describeGaps(gaps: Gaps, { name }: Pick<Scenario, 'name'>): readonly string[] {
  const words: string[] = [];
  const add = (text: string, names: readonly string[], list = names.join(', ')): void => {
    if (names.length > 0) words.push(`${text}: ${list}`);
  };
  if (gaps.features.length > 0) words.push(describeMissingFeatures(gaps, name));
  if (gaps.plantedBugMissed) words.push(`the planted bug of scenario ${name} was not found`);
  const blind = gaps.blindRegressions.map((each) => printable(each));
  add('regressions that no longer show the planted bug', blind);
  add('faults that never took effect', gaps.faults);
  add('situations never reached', gaps.situations);
  const { cells, contradicted, invariants } = gaps;
  add('cells that this many runs should reach and did not', cells, cellNames(cells));
  add('cells declared impossible that were reached', contradicted, cellNames(contradicted));
  add('invariants never evaluated', invariants);
  if (gaps.undecided > 0) {
    words.push(
      `runs whose client history may not have been checked completely: ${grouped(gaps.undecided)}`,
    );
  }
  return words;
}

export function printGaps(
  terminal: Terminal,
  { gaps, strict, scenario }: Pick<SummaryOptions, 'gaps' | 'strict' | 'scenario'>,
): void {
  if (!hasGaps(gaps)) return;
  terminal.out('');
  const effect = strict
    ? 'with --strict this fails the campaign'
    : 'more seeds may help; --strict fails on this';
  terminal.out(`  ${terminal.style('yellow', 'Not tested')} (${effect})`);
  for (const words of describeGaps(gaps, scenario)) {
    terminal.out(`    ${terminal.style('yellow', words)}`);
  }
}

/** Counts the coverage gaps: `2 faults, 5 cells`. */
function countGaps(gaps: Gaps): string {
  const { faults, situations, cells, contradicted, invariants, blindRegressions } = gaps;
  const counts = [
    plural(gaps.features.length, 'feature'),
    plural(faults.length, 'fault'),
    plural(situations.length, 'situation'),
    plural(cells.length + contradicted.length, 'cell'),
    plural(invariants.length, 'invariant'),
    plural(blindRegressions.length, 'regression'),
    `${gaps.undecided} client ${gaps.undecided === 1 ? 'history' : 'histories'}`,
    ...(gaps.plantedBugMissed ? ['the planted bug'] : []),
  ];
  return counts.filter((words) => !words.startsWith('0 ')).join(', ');
}

/** Prints the result of the regressions, if any were replayed. */
export function printRegressions(
  terminal: Terminal,
  { totals, failures }: RegressionOutcome,
  { planted }: Scenario,
): void {
  if (totals.replayed === 0) return;
  terminal.out(`${label('Corpus')}${describeTotals(totals, planted)}`);
  for (const { violation, regression, artefact } of failures) {
    const where = artefact === null ? '' : `, see ${printable(artefact)}`;
    const name = printable(regression ?? '?');
    terminal.out(`    ${violation.property} (${violation.kind}), regression ${name}${where}`);
  }
}

function describeTotals(totals: RegressionTotals, planted: boolean): string {
  const { replayed, decisions, inapplicable, violations, limits, blind } = totals;
  const kept = replayed - violations - limits - blind.length;
  const verbs = planted ? ['shows the planted bug', 'show the planted bug'] : ['passes', 'pass'];
  const words = `${plural(replayed, 'regression')} replayed first, of which ${grouped(kept)} ${verbs[kept === 1 ? 0 : 1]}`;
  if (inapplicable === 0) return words;
  return `${words}; ${grouped(inapplicable)} of ${plural(decisions, 'decision')} no longer apply`;
}

/** Prints the summary of a campaign that ended before its seeds. Returns the exit code. */
export function printEndedByRegressions(
  terminal: Terminal,
  outcome: RegressionOutcome,
  scenario: Scenario,
  { peersMin, peersMax }: PeerRange = defaultSizes(scenario),
): ExitCode {
  const { totals, failures, error } = outcome;
  const out = (text: string): void => terminal.out(text);
  const counts = { runs: totals.replayed, failed: totals.violations, limited: totals.limits };
  const verdict = campaignVerdict(counts, { divergences: [], limits: [], error });
  out('');
  out(
    terminal.style('bold', `Scenario ${scenario.name}, no seeds: ended by failures of the corpus`),
  );
  printVerdict(terminal, verdict, counts, verdictTexts(totals.violations, 0));
  printRegressions(terminal, outcome, scenario);
  if (error === null) {
    const more = failures.length + 1;
    out(
      `${label('Continue')}${commandLine(`fuzz --scenario ${scenario.name} --peers ${peersMin === peersMax ? peersMin : `${peersMin}..${peersMax}`} --max-failures ${more}`)}`,
    );
  } else printCampaignError(terminal, error);
  return verdictExitCode(verdict, outcome);
}

/** The verdict texts for the given numbers of failed regressions and runs. */
function verdictTexts(regressions: number, runs: number): VerdictTexts {
  const violated = [
    ...(regressions > 0 ? [plural(regressions, 'regression')] : []),
    ...(runs > 0 ? [plural(runs, 'run')] : []),
  ];
  return {
    same: 'schedule',
    failed: `VIOLATED: ${violated.join(' and ')} violated an invariant`,
    passed: 'no invariant was violated',
  };
}

/** Prints how often each fault and situation occurred, omitting those that never did. */
export function printTables(terminal: Terminal, { tally }: Totals): void {
  const { faults, situations } = tally;
  terminal.out('');
  terminal.out(`  ${'Faults'.padEnd(30)}${'attempted'.padStart(14)}${'applied'.padStart(14)}`);
  for (const name of FAULT_NAMES) {
    const { attempted, applied } = faults[name];
    if (attempted > 0) terminal.out(row(name, attempted) + grouped(applied).padStart(14));
  }
  terminal.out('');
  terminal.out(`  ${'Raft situations'.padEnd(30)}${'reached'.padStart(14)}`);
  for (const name of SITUATION_NAMES) {
    if (situations[name] === 0) continue;
    const lines = wrapRow(`${row(name, situations[name])}  `, SITUATIONS[name]);
    for (const line of lines) terminal.out(line);
  }
}

function row(name: string, count: number): string {
  return `    ${name.padEnd(28)}${grouped(count).padStart(14)}`;
}
