/** Arranges the cells of a catalogue into the tables that coverage reports print. */
import type { Role } from '../../contract/peer.ts';
import { groupsOf } from '../../lib/arrays.ts';
import {
  LOG_RELATIONS,
  type Catalogue,
  type Cell,
  type LogRelation,
  type TermRelation,
} from './catalogue.ts';
import { ROLES } from '../../contract/index.ts';

/** A table row, with its cells in column order. */
export interface MatrixRow {
  readonly event: string;
  readonly term: TermRelation | null;
  readonly cells: readonly Cell[];
}

export interface Matrix {
  /** Every log relation, grouped by role. */
  readonly columns: readonly { readonly role: Role; readonly log: LogRelation }[];
  readonly messages: readonly MatrixRow[];
  /** Timers and other events, with one column per role. */
  readonly others: readonly MatrixRow[];
}

export function matrixOf({ cells }: Catalogue): Matrix {
  const rows = groupsOf(cells, ({ event, term, log }) => `${event} ${term} ${log === null}`).map(
    (row): MatrixRow => ({ event: row[0]!.event, term: row[0]!.term, cells: row }),
  );
  const messages = rows.filter((row) => row.cells[0]!.log !== null);
  const others = rows.filter((row) => row.cells[0]!.log === null);
  const columns = ROLES.flatMap((role) => LOG_RELATIONS.map((log) => ({ role, log })));
  return { columns, messages, others };
}

/** How many cells of a catalogue were reached. */
export interface CellCount {
  /** Reached, and not declared impossible. */
  readonly reached: number;
  /** The number of cells that are not declared impossible. */
  readonly possible: number;
  /** The names of cells that were reached although they are declared impossible. */
  readonly contradicted: readonly string[];
}

/** Summarises `counts`, which has the form of `TallyReport.cells`. */
export function countCells(
  { cells }: Catalogue,
  counts: Readonly<Record<string, number>>,
): CellCount {
  const isReached = ({ name }: Cell): boolean => (counts[name] ?? 0) > 0;
  const possible = cells.filter(({ status }) => status !== 'impossible');
  const impossible = cells.filter(({ status }) => status === 'impossible');
  return {
    reached: possible.filter(isReached).length,
    possible: possible.length,
    contradicted: impossible.filter(isReached).map(({ name }) => name),
  };
}
