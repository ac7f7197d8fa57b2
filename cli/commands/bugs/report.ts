/** Prints how quickly strategies find planted bugs. Only the times depend on the machine. */
import { decide } from '../../../campaign/verdict.ts';
import type { TrialsOutcome } from '../../../campaign/kinds/bugs/definition.ts';
import {
  BASELINE,
  summariseTrials,
  type BugSummary,
  type OracleSummary,
  type StrategySummary,
} from '../../../campaign/kinds/bugs/summary.ts';
import { registeredBug, type TrialRequest } from '../../../campaign/kinds/bugs/trial.ts';
import { printable } from '../../../lib/errors.ts';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { thisEngine } from '../../../project/files/this-engine.ts';
import { rulesFor } from '../../../sim/check/invariants/rules.ts';
import type { DisabledCheck } from '../../../sim/check/disabled.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { printCampaignError, missingRow, type Circumstances } from '../../output/campaign.ts';
import { printDisabled } from '../../output/violation.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { formatDuration, grouped, label, perSecond, plural } from '../../output/format.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import {
  bestOf,
  describeRequest,
  formatCell,
  formatInterval,
  formatRatio,
  ORACLE_NAMES,
  rounded,
} from './format.ts';
import { updatePage } from './page.ts';
import { printRows } from '../../output/report.ts';
import { withoutBigints } from '../../../campaign/journal/file.ts';

/** Wider tables are split into several, each with some of the strategies. */
const WIDTH = 80;
/** Between columns. */
const GAP = 2;

/**
 * Prints the report and returns the exit code. The campaign passes if the first strategy found
 * every bug with the first oracle set. A shard only has to complete.
 */
export function printBugs(
  terminal: Terminal,
  outcome: TrialsOutcome,
  tables: readonly OracleSummary[],
  { work, missing, earlierRelease }: Circumstances,
): ExitCode {
  const { request, trials, isComplete, error, elapsedMs } = outcome;
  const out = (text: string): void => wrapping(terminal).out(text);
  for (const table of tables) {
    out('');
    out(terminal.style('bold', `Planted bugs, ${ORACLE_NAMES[table.oracles]}`));
    out(describeRequest(request));
    for (const block of blocksOf(table, request.cap)) printBlock(terminal, block);
    if (table.neverFound.length > 0) printList(terminal, 'Not found', table.neverFound);
  }
  out('');
  if (tables.some(({ strategies }) => strategies.length > 1)) {
    out(
      `${label('*')}the best strategy for its bug: by the median or, if all are above the cap, by the restricted mean`,
    );
  }
  const missed = missedBy(tables);
  printDisabled(wrapping(terminal), disabledInTrials(request));
  const events = trials.reduce((sum, each) => sum + each.events, 0);
  const speed = `${perSecond(events, elapsedMs)} events/s`;
  out(
    `${label('Speed')}${formatDuration(elapsedMs)} with ${work}: ${plural(trials.length, 'trial')}, ${speed}`,
  );
  for (const table of tables) printSeconds(terminal, table, tables.length > 1);
  printRows(terminal, [missingRow(missing)]);
  if (earlierRelease !== undefined)
    out(
      `${label('Release')}raft-sim ${printable(earlierRelease)} ran these trials, with its own checks`,
    );
  out(`${label('Verdict')}${verdict(terminal, outcome, missed)}`);
  if (error !== null) printCampaignError(terminal, error);
  const isShard = request.shard !== undefined;
  return decide({
    runs: trials.length,
    error,
    isEmptyShard: isShard,
    missing: isComplete ? null : 'some trials',
    gaps: isShard ? [] : missed.map((bug) => `${bug} was not found`),
  }).exitCode;
}

/** Times go under `Speed`, so that the tables are the same on every machine. */
function printSeconds(
  terminal: Terminal,
  { oracles, strategies }: OracleSummary,
  namesOracles: boolean,
): void {
  const which = namesOracles ? ` (${ORACLE_NAMES[oracles]})` : '';
  for (const { strategy, seconds, hunts } of strategies) {
    if (hunts === 0) continue;
    terminal.out(`${label('')}${strategy}: ${(seconds / hunts).toFixed(2)} s per trial${which}`);
  }
}

/** The checks that were disabled in all trials, apart from those that the oracle set omits. */
export function disabledInTrials({ bugs, rules = {} }: TrialRequest): readonly DisabledCheck[] {
  return rulesFor(rules, completePeer(registeredBug(bugs[0]!).peer)).unwatched;
}

/** The bugs that the first strategy did not find with the first oracle set. */
function missedBy([first]: readonly OracleSummary[]): readonly string[] {
  return first!.bugs.filter(({ cells }) => (cells[0]?.found ?? 0) === 0).map(({ bug }) => bug);
}

function verdict(
  terminal: Terminal,
  { request, trials, isComplete }: TrialsOutcome,
  missed: readonly string[],
): string {
  const { bugs, strategies, shard } = request;
  const where = shard === undefined ? '' : `shard ${shard.index} of ${shard.count}: `;
  const found = `${where}${strategies[0]} found ${bugs.length - missed.length} of ${plural(bugs.length, 'bug')}`;
  if (!isComplete) {
    return terminal.style('yellow', `INCOMPLETE after ${plural(trials.length, 'trial')}: ${found}`);
  }
  const isFine = missed.length === 0 || shard !== undefined;
  return terminal.style(isFine ? 'green' : 'yellow', found);
}

/** A table row: its heading and one cell per strategy. */
interface Line {
  readonly head: string;
  readonly cells: readonly string[];
  /** Which cells are highlighted. */
  readonly best: readonly boolean[];
}

/** A table with as many strategies as fit side by side. */
interface Block {
  readonly lines: readonly (Line | null)[];
  readonly headWidth: number;
  readonly cellWidth: number;
}

function blocksOf(table: OracleSummary, cap: number): Block[] {
  const { bugs, strategies } = table;
  const lines = [
    plain(
      'Bug',
      strategies.map(({ strategy }) => strategy),
    ),
    ...bugs.map((row) => bugLine(row, cap)),
    null,
    ...summaryLines(strategies),
  ];
  const there = lines.flatMap((line) => line ?? []);
  const headWidth = Math.max(...there.map(({ head }) => head.length)) + 2;
  const cellWidth =
    Math.max(...there.flatMap(({ cells }) => cells.map((cell) => cell.length))) + GAP;
  const fitting = Math.max(1, Math.floor((WIDTH - headWidth) / cellWidth));
  const blocks: Block[] = [];
  for (let from = 0; from < strategies.length; from += fitting) {
    const cut = <T>(all: readonly T[]): T[] => all.slice(from, from + fitting);
    blocks.push({
      lines: lines.map((line) =>
        line === null ? null : { ...line, cells: cut(line.cells), best: cut(line.best) },
      ),
      headWidth,
      cellWidth,
    });
  }
  return blocks;
}

function bugLine({ bug, cells }: BugSummary, cap: number): Line {
  const best = bestOf(cells);
  const texts = cells.map((cell, i) => `${best[i] === true ? '* ' : ''}${formatCell(cell, cap)}`);
  return { head: `  ${bug}`, cells: texts, best };
}

function summaryLines(strategies: readonly StrategySummary[]): Line[] {
  const line = (head: string, of: (summary: StrategySummary) => string): Line =>
    plain(head, strategies.map(of));
  return [
    line('Successful trials', ({ found, hunts }) => `${grouped(found)}/${grouped(hunts)}`),
    line('Bugs found', ({ bugsFound }) => grouped(bugsFound)),
    line('Geometric mean of mean events', (each) => rounded(each.geometricMean)),
    ...(strategies.some(({ ratio }) => ratio !== null) ? ratioLines(line) : []),
    line('Runs per trial', ({ runs, hunts }) => (hunts === 0 ? '-' : (runs / hunts).toFixed(1))),
  ];
}

function ratioLines(
  line: (head: string, of: (summary: StrategySummary) => string) => Line,
): readonly Line[] {
  return [
    line(`Ratio to ${BASELINE}`, formatRatio),
    line('  95 % interval', ({ ratio }) => (ratio === null ? '' : formatInterval(ratio.interval))),
    line('  tuning half', ({ ratioTuning }) => ratioTuning?.mean.toFixed(2) ?? ''),
    line('  held-out half', ({ ratioHeldOut }) => ratioHeldOut?.mean.toFixed(2) ?? ''),
    line('Better, worse (p < 0.05)', ({ ratio, better, worse }) =>
      ratio === null ? '' : `${better.length}, ${worse.length}`,
    ),
  ];
}

function plain(head: string, cells: readonly string[]): Line {
  return { head, cells, best: cells.map(() => false) };
}

function printBlock(terminal: Terminal, { lines, headWidth, cellWidth }: Block): void {
  terminal.out('');
  for (const line of lines) {
    if (line === null) {
      terminal.out('');
      continue;
    }
    const cells = line.cells.map((cell, i) => {
      const padding = ' '.repeat(cellWidth - cell.length);
      return `${padding}${line.best[i] === true ? terminal.style('green', cell) : cell}`;
    });
    terminal.out(`  ${line.head.padEnd(headWidth - 2)}${cells.join('')}`.trimEnd());
  }
}

function printList(terminal: Terminal, title: string, names: readonly string[]): void {
  terminal.out('');
  wrapping(terminal).out(`${label(title)}${names.join(', ')}`);
}

export interface TrialsReportOptions extends Circumstances {
  /** The path of the JSON file to write. */
  readonly json?: string | undefined;
  /** Whether to write the tables into the manual. */
  readonly update?: boolean;
}

/**
 * Prints and writes the results of a campaign or a merge. Returns the exit code. Throws
 * RaftSimError if a file cannot be written.
 */
export function reportTrials(
  terminal: Terminal,
  outcome: TrialsOutcome,
  { json, update = false, ...end }: TrialsReportOptions,
): ExitCode {
  const { request, trials } = outcome;
  const tables = summariseTrials(request, trials);
  const code = printBugs(terminal, outcome, tables, end);
  if (json !== undefined) {
    writeArtefactTo(json, jsonOf(outcome, tables, end.earlierRelease), '--json');
    terminal.out(`${label('JSON')}${printable(json)}`);
  }
  if (update && outcome.isComplete) {
    terminal.out(`${label('Updated')}${updatePage(request, tables)}`);
  }
  return code;
}

/** The request and all measurements. Seeds are decimal strings, as in schedule files. */
function jsonOf(
  { request, trials, isComplete }: TrialsOutcome,
  tables: readonly OracleSummary[],
  version = thisEngine().version,
): string {
  const data = withoutBigints({
    engine: { ...thisEngine(), version },
    request,
    unwatched: disabledInTrials(request),
    isComplete,
    tables,
    hunts: trials,
  });
  return `${JSON.stringify(data, null, 2)}\n`;
}
