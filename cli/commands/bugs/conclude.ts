/** The end of hunts, wherever they were done: what is printed and written. */
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { thisEngine } from '../../../project/files/version.ts';
import type { HuntsOutcome } from '../../../campaign/kinds/hunt/hunts.ts';
import { summarise, type OracleSummary } from '../../../campaign/kinds/hunt/summary.ts';
import { printable } from '../../../lib/errors.ts';
import { exitCodeFor, type ExitCode } from '../../terminal/exit-codes.ts';
import { label } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { updatePage } from './page.ts';
import { printBugs, unwatchedIn, type HuntsEnd } from './report.ts';

export interface HuntsConclusion extends HuntsEnd {
  /** A file for all of it. */
  readonly json?: string | undefined;
  /** Whether the tables go into the page of the docs. */
  readonly update?: boolean;
}

/** Returns the exit code. Throws RaftSimError if a file cannot be written. */
export function concludeHunts(
  terminal: Terminal,
  outcome: HuntsOutcome,
  { json, update = false, ...end }: HuntsConclusion,
): ExitCode {
  const { request, hunts, error } = outcome;
  const tables = summarise(request, hunts);
  const code = printBugs(terminal, outcome, tables, end);
  if (json !== undefined) {
    writeArtefactTo(json, jsonOf(outcome, tables), '--json');
    terminal.out(`${label('JSON')}${printable(json)}`);
  }
  if (update && outcome.isComplete) {
    terminal.out(`${label('Updated')}${updatePage(request, tables)}`);
  }
  return error === null ? code : exitCodeFor(error);
}

/** Everything that was asked for and measured; seeds as decimal strings, as in schedule files. */
function jsonOf(
  { request, hunts, isComplete }: HuntsOutcome,
  tables: readonly OracleSummary[],
): string {
  const text = JSON.stringify(
    { engine: thisEngine(), request, unwatched: unwatchedIn(request), isComplete, tables, hunts },
    (_, value: unknown) => (typeof value === 'bigint' ? value.toString() : value),
    2,
  );
  return `${text}\n`;
}
