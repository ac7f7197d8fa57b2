/** Trends on a terminal. */
import type { Day, Trend, Trends } from '../../../campaign/history/trends.ts';
import { printable } from '../../../lib/errors.ts';
import { wrap } from '../../../lib/wrap.ts';
import { commandLine, fileTarget } from '../../terminal/commands.ts';
import { grouped } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { boundWords, compact, foundWords, sightingWords, stateOf, subjectWords } from './words.ts';

/** Days and failures that are listed; the page has more of them, and the JSON file all. */
const MOST_ROWS = 14;

export function printTrends(terminal: Terminal, { trends }: Trends): void {
  trends.forEach((trend, i) => {
    if (i > 0) terminal.out('');
    printTrend(terminal, trend);
  });
}

function printTrend(terminal: Terminal, trend: Trend): void {
  const newest = trend.versions.at(-1)!;
  terminal.out(terminal.style('bold', printable(subjectWords(trend))));
  const style = newest.violations === 0 ? 'green' : 'red';
  const words = `${foundWords(newest)}: ${boundWords(newest)}, with 95 % confidence`;
  for (const line of wrap(words, 78)) terminal.out(`  ${terminal.style(style, line)}`);
  terminal.out('');
  printDays(terminal, trend);
  printFailures(terminal, trend);
}

const HEAD = ['day', 'seeds', 'events', 'events/s', 'situations', 'violations'];

function printDays(terminal: Terminal, { days, versions }: Trend): void {
  const all = days.flatMap(({ reached }) => reached);
  const situations = new Set([...all, ...versions.flatMap(({ missing }) => missing)]).size;
  const rows = days.slice(-MOST_ROWS).map((day) => rowOf(day, situations));
  const widths = HEAD.map((title, column) =>
    Math.max(title.length, ...rows.map((row) => row[column]!.length)),
  );
  for (const row of [HEAD, ...rows]) {
    terminal.out(`  ${row.map((cell, column) => cell.padStart(widths[column]!)).join('  ')}`);
  }
  const before = days.length - MOST_ROWS;
  if (before > 0) terminal.out(`  and ${grouped(before)} days before`);
}

function rowOf(day: Day, situations: number): readonly string[] {
  const { date, runs, events, elapsedMs, reached, violations } = day;
  const speed = events / (Math.max(elapsedMs, 1) / 1_000);
  return [
    date,
    grouped(runs),
    compact(events),
    compact(speed),
    `${reached.length} of ${situations}`,
    violations === 0 ? '-' : grouped(violations),
  ];
}

function printFailures(terminal: Terminal, { failures }: Trend): void {
  for (const failure of failures.slice(0, MOST_ROWS)) {
    const { property, kind, first, last, gone } = failure;
    const { name, reason } = stateOf(failure);
    const style = gone === null ? 'red' : gone.isMended ? 'green' : 'yellow';
    terminal.out('');
    terminal.out(`  ${printable(property)} (${printable(kind)}): ${terminal.style(style, name)}`);
    terminal.out(`    first ${sightingWords(first)}, last ${sightingWords(last)}`);
    for (const line of wrap(reason, 76)) terminal.out(`    ${line}`);
    if (gone === null) terminal.out(`    ${commandLine(`replay ${fileTarget(last.file)}`)}`);
  }
  const others = failures.length - MOST_ROWS;
  if (others > 0) terminal.out(`\n  and ${grouped(others)} other failures`);
}
