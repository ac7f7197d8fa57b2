/** The results as tab-separated rows. Rows are only appended, and the last one of an id counts. */
import { appendFileSync, readFileSync } from 'node:fs';

/** `failedAt` counts runs from 1. It and the three columns after it are empty for a survivor. */
const COLUMNS = [
  'id',
  'function',
  'line',
  'edit',
  'failedAt',
  'check',
  'kind',
  'replay',
  'passed',
  'stuck',
  'scenario',
  'seed',
] as const;

export type Row = Readonly<Record<(typeof COLUMNS)[number], string>>;

/** Reads a file with these columns, without its empty lines and comments. Throws for a malformed row. */
export function readTable<C extends string>(
  path: string,
  columns: readonly C[],
): Record<C, string>[] {
  return readFileSync(path, 'utf8')
    .split('\n')
    .flatMap((line, i) => {
      if (line === '' || line.startsWith('#')) return [];
      const cells = line.split('\t');
      if (cells.length !== columns.length)
        throw new Error(`${path}:${i + 1}: expected ${columns.join(', ')}, separated by tabs`);
      return [
        Object.fromEntries(columns.map((name, at) => [name, cells[at]])) as Record<C, string>,
      ];
    });
}

export function readJournal(path: string): Map<string, Row> {
  return new Map(readTable(path, COLUMNS).map((row) => [row.id, row]));
}

export function startJournal(path: string): void {
  appendFileSync(path, `# ${COLUMNS.join('\t')}\n`);
}

/** A row is one write, so several processes may share a journal. */
export function appendRow(path: string, row: Row): void {
  appendFileSync(path, `${COLUMNS.map((name) => row[name]).join('\t')}\n`);
}
