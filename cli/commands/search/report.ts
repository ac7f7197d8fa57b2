/** Prints the result of an exhaustive search: its extent and the shortest path to a violation. */
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { describeDecision } from '../../../record/format/events.ts';
import { printable } from '../../../lib/errors.ts';
import type { SearchProgress, SearchResult } from '../../../search/exhaustive/search.ts';
import {
  formatDuration,
  grouped,
  label,
  perSecond,
  plural,
  shellQuote,
} from '../../output/format.ts';
import { printDisabled } from '../../output/violation.ts';
import type { DisabledCheck } from '../../../sim/check/disabled.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { commandLine } from '../../output/command-lines.ts';

/** The scenario and bounds of a search. */
export interface SearchBounds {
  readonly scenario: Scenario;
  readonly peers: number;
  readonly depth: number;
  readonly crashes: number;
  readonly proposals: number;
  readonly timeouts: number;
  readonly limit: number;
}

export interface SearchReport extends SearchBounds {
  /** null if the search was interrupted. */
  readonly result: SearchResult | null;
  readonly progress: SearchProgress;
  /** The file that holds the failing schedule, or null if there is no violation. */
  readonly path: string | null;
  readonly unwatched: readonly DisabledCheck[];
  readonly elapsedMs: number;
}

export function printSearch(given: Terminal, report: SearchReport): void {
  const terminal = wrapping(given);
  const { scenario, result, progress, elapsedMs, crashes, proposals, timeouts } = report;
  const { states, transitions, levels } = progress;
  const line = (title: string, text: string): void => terminal.out(`${label(title)}${text}`);
  const size = scenario.size ?? report.peers;
  terminal.out('');
  terminal.out(verdictOf(terminal, report));
  line('Cluster', `scenario ${scenario.name}, ${plural(size, 'server')}`);
  line(
    'Bounds',
    `at most ${grouped(crashes)} ${crashes === 1 ? 'crash' : 'crashes'}, ${plural(proposals, 'proposal')}, ${plural(timeouts, 'election timeout')}`,
  );
  line('States', `${grouped(states)}; by depth: ${levels.map(grouped).join(' ')}`);
  printDisabled(terminal, report.unwatched);
  line(
    'Speed',
    `${perSecond(states, elapsedMs)} states/s, ${perSecond(transitions, elapsedMs)} moves/s in ${formatDuration(elapsedMs)}`,
  );
  if (result?.violation === undefined || report.path === null) return;
  const { property, statement, source, message } = result.violation;
  line('Invariant', `${property}: ${printable(statement)} [${printable(source)}]`);
  line('Violation', terminal.style('bold', printable(message)));
  line('Decisions', '');
  result.schedule?.decisions?.forEach((decision, i) => {
    terminal.out(`  ${String(i + 1).padStart(4)}  ${printable(describeDecision(decision))}`);
  });
  const replay = commandLine(`replay ${shellQuote(report.path)}`);
  line('Replay', terminal.style('cyan', replay));
}

function verdictOf(terminal: Terminal, report: SearchReport): string {
  const { result, progress, depth, limit } = report;
  switch (result?.verdict) {
    case 'violation': {
      const count = plural(result.schedule?.decisions?.length ?? 0, 'decision');
      const title = terminal.style('red', `VIOLATION of ${result.violation?.property ?? '?'}`);
      return `${title} with ${count}; none shorter within the bounds`;
    }
    case 'exhausted':
      return terminal.style('green', `EXHAUSTED: no violation within ${plural(depth, 'decision')}`);
    case 'limit':
      return `LIMIT: stopped after ${plural(limit, 'state')}; no violation within ${plural(result.deepest, 'decision')}`;
    case undefined:
      return `INTERRUPTED: no violation within ${plural(progress.depth, 'decision')}`;
  }
}
