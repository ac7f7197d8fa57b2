/** The coverage tables on a terminal, in 80 columns. */
import {
  describeUnobservable,
  observableSituations,
} from '../../../campaign/coverage/observable.ts';
import type { Totals } from '../../../campaign/kinds/fuzz/totals.ts';
import { ROLES } from '../../../contract/index.ts';
import { printable } from '../../../lib/errors.ts';
import { wrap } from '../../../lib/wrap.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import {
  catalogueOf,
  LOG_RELATIONS,
  type Cell,
  type TermRelation,
} from '../../../sim/coverage/catalogue.ts';
import { matrixOf } from '../../../sim/coverage/matrix.ts';
import { FAULT_NAMES, SITUATIONS } from '../../../sim/coverage/tally.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import type { Style, Terminal } from '../../output/terminal.ts';

const WIDTH = 80;
const TERM_WORDS: Readonly<Record<TermRelation, string>> = {
  older: 'old',
  same: 'same',
  newer: 'new',
};
/** Column widths. */
const TERM = 5;
const LABEL = 25;
/** The columns of one role. Each is one space wider than its heading. */
const LOG_HEADS = ['behind', 'equal', 'ahead', 'confl'] as const;
const LOG_WIDTHS = LOG_HEADS.map((head) => head.length + 1);
const ROLE = LOG_WIDTHS.reduce((sum, width) => sum + width, 0);
/** The width of a column in the table of other events. */
const NARROW = 11;
const NAME = 28;
const COUNT = 6;

const STYLES: Readonly<Partial<Record<Mark['kind'], Style>>> = {
  missing: 'yellow',
  impossible: 'dim',
  contradicted: 'red',
};

/** Prints the cells, coverage points and faults of a campaign. */
export function printCoverage(terminal: Terminal, totals: Totals, scenario: Scenario): void {
  const { tally } = totals;
  const listed = observableSituations(scenario, totals);
  printMatrix(terminal, tally.cells, scenario);
  terminal.out('');
  for (const line of LEGEND) terminal.out(terminal.style('dim', line));
  terminal.out('');
  terminal.out(`${'coverage point'.padEnd(NAME)}${'times'.padStart(COUNT)}`);
  for (const name of listed) {
    const [first = '', ...more] = wrap(SITUATIONS[name], WIDTH - NAME - COUNT - 2);
    const count = countText(terminal, tally.situations[name], COUNT);
    terminal.out(`${name.padEnd(NAME)}${count}  ${first}`);
    for (const line of more) terminal.out(`${' '.repeat(NAME + COUNT + 2)}${line}`);
  }
  const omitted = describeUnobservable(scenario, listed);
  if (omitted) for (const line of ['', ...wrap(omitted, WIDTH)]) terminal.out(line);
  terminal.out('');
  terminal.out(`${'fault'.padEnd(NAME)}${'times'.padStart(COUNT)}`);
  for (const name of FAULT_NAMES) {
    const { attempted, applied } = tally.faults[name];
    // A fault that the scenario does not use is not a gap.
    if (attempted === 0 && !scenario.faults.includes(name)) continue;
    const vain = attempted > applied ? `  of ${short(attempted)} attempts` : '';
    terminal.out(`${name.padEnd(NAME)}${countText(terminal, applied, COUNT)}${vain}`);
  }
}

function printMatrix(
  terminal: Terminal,
  counts: Readonly<Record<string, number>>,
  { peer }: Scenario,
): void {
  const matrix = matrixOf(catalogueOf(completePeer(peer)));
  const cells = (row: readonly Cell[], width: (column: number) => number): string =>
    row.map((cell, i) => cellText(terminal, cell, counts, width(i))).join('');
  const heads = LOG_HEADS.map((head) => ` ${head}`).join('');
  terminal.out('');
  terminal.out(
    `${' '.repeat(TERM)}${ROLES.map((role) => ` ${role}`.padEnd(ROLE)).join('')}`.trimEnd(),
  );
  terminal.out(`${'term'.padStart(TERM)}${heads.repeat(ROLES.length)}`);
  for (const { event, term, cells: row } of matrix.messages) {
    if (term === null || term === 'older') terminal.out(fit(event, WIDTH));
    const widths = (column: number): number => LOG_WIDTHS[column % LOG_RELATIONS.length]!;
    terminal.out(`${(term === null ? '' : TERM_WORDS[term]).padStart(TERM)}${cells(row, widths)}`);
  }
  terminal.out('');
  terminal.out(
    `${'other event'.padEnd(LABEL)}${ROLES.map((role) => role.padStart(NARROW)).join('')}`,
  );
  for (const { event, cells: row } of matrix.others) {
    terminal.out(`${event.padEnd(LABEL)}${cells(row, () => NARROW)}`);
  }
}

function cellText(
  terminal: Terminal,
  cell: Cell,
  counts: Readonly<Record<string, number>>,
  width: number,
): string {
  const { text, kind } = markOf(cell, counts);
  return styled(terminal, STYLES[kind], text.padStart(width));
}

function countText(terminal: Terminal, count: number, width: number): string {
  if (count > 0) return short(count).padStart(width);
  return styled(terminal, STYLES.missing, '-'.padStart(width));
}

function styled(terminal: Terminal, style: Style | undefined, text: string): string {
  return style === undefined ? text : terminal.style(style, text);
}

/** Escapes and truncates a name chosen by the peer. */
function fit(name: string, width: number): string {
  const safe = printable(name);
  return safe.length <= width ? safe : `${safe.slice(0, width - 1)}…`;
}

/** How a cell is shown, on the terminal and in HTML. */
export interface Mark {
  readonly text: string;
  readonly kind: 'reached' | 'missing' | 'impossible' | 'contradicted';
}

/** `counts` holds the count of each cell by name. Cells never reached may be absent. */
export function markOf({ name, status }: Cell, counts: Readonly<Record<string, number>>): Mark {
  const count = counts[name] ?? 0;
  if (status === 'impossible') {
    if (count === 0) return { text: '·', kind: 'impossible' };
    return { text: `!${short(count)}`, kind: 'contradicted' };
  }
  return count === 0 ? { text: '-', kind: 'missing' } : { text: short(count), kind: 'reached' };
}

/** `7`, `12`, `3k`, `2M`: rounded down, so that four characters suffice up to a trillion. */
export function short(count: number): string {
  if (count < 1_000) return String(count);
  if (count < 1_000_000) return `${Math.floor(count / 1_000)}k`;
  if (count < 1_000_000_000) return `${Math.floor(count / 1_000_000)}M`;
  return `${Math.floor(count / 1_000_000_000)}G`;
}

/** Explains the marks and the columns. */
export const LEGEND: readonly string[] = [
  'Cells: a count (3k: 3,000 or more); -: never reached; ·: impossible;',
  '!N: reached although declared impossible, which indicates a bug.',
  'term: the message’s term, compared with the receiver’s.',
  'behind, equal, ahead: the sender’s log on arrival, compared with the receiver’s.',
  'confl(ict): neither log is a prefix of the other.',
];
