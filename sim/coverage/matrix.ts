/** Arranges the cells of a catalogue into the tables that coverage reports print. */
import type { Role } from '../../contract/peer.ts';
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

export function matrixOf(catalogue: Catalogue): Matrix {
  const { kinds, terms, timers, cells } = catalogue;
  const messages = kinds.flatMap((event, kind) =>
    terms.map((term, t): MatrixRow => ({
      event,
      term,
      cells: ROLES.flatMap((_, role) =>
        LOG_RELATIONS.map((__, log) => cells[catalogue.ofMessage(kind, role, t, log)]!),
      ),
    })),
  );
  const row = (event: string, counter: (role: number) => number): MatrixRow => ({
    event,
    term: null,
    cells: ROLES.map((_, role) => cells[counter(role)]!),
  });
  // If the peer is not known to be a Raft, all its timers share one row.
  const timerRows = timers.length === 0 ? [null] : timers;
  const others = [
    ...timerRows.map((meaning) =>
      row(meaning === null ? 'timer' : `${meaning} timer`, (role) =>
        catalogue.ofTimer(meaning, role),
      ),
    ),
    ...catalogue.others.map((name, place) => row(name, (role) => catalogue.ofOther(place, role))),
  ];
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
