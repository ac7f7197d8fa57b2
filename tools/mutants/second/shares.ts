/** Computes the share of harmful mutants that a number of runs finds. */
import { readTable, type Row } from './journal.ts';

/** An excused mutant is harmful, but only in a way that the fault model says it does not check. */
const CLASSES = ['equivalent', 'cost only', 'harmful', 'excused'];
const BUDGETS = [10, 100, 500, 2000];

/** Reads the class of each mutant, by id. Throws for an unknown class or a missing reason. */
export function readClasses(path: string): Map<string, string> {
  return new Map(
    readTable(path, ['id', 'class', 'reason']).map(({ id, class: name, reason }) => {
      if (!CLASSES.includes(name) || reason === '')
        throw new Error(`${path}: ${id} needs a class (${CLASSES.join(', ')}) and a reason`);
      return [id, name];
    }),
  );
}

/**
 * Formats the shares as Markdown. A mutant that failed is harmful unless it has another class; one
 * that failed although it is harmless is listed as a false alarm. Throws if a survivor has no class.
 */
export function shareTable(rows: readonly Row[], classes: ReadonlyMap<string, string>): string {
  const unclassified = rows.filter(({ id, failedAt }) => failedAt === '' && !classes.has(id));
  if (unclassified.length > 0)
    throw new Error(`These survivors have no class: ${idsOf(unclassified)}`);
  const among = (...names: string[]): Row[] =>
    rows.filter(({ id }) => names.includes(classes.get(id) ?? 'harmful'));
  const alarms = among('equivalent', 'cost only').filter(({ failedAt }) => failedAt !== '');
  return [
    `${rows.length} mutants: ${CLASSES.map((name) => `${among(name).length} ${name}`).join(', ')}`,
    `False alarms: ${idsOf(alarms) || 'none'}`,
    '',
    '| Runs | Harmful mutants found | Including the excused |',
    '| --- | --- | --- |',
    ...BUDGETS.map(
      (runs) =>
        `| ${runs} | ${share(among('harmful'), runs)} | ${share(among('harmful', 'excused'), runs)} |`,
    ),
  ].join('\n');
}

function share(rows: readonly Row[], runs: number): string {
  const isUnfinished = rows.some(
    ({ failedAt, passed }) => failedAt === '' && Number(passed) < runs,
  );
  if (isUnfinished || rows.length === 0) return 'not measured';
  const found = rows.filter(({ failedAt }) => failedAt !== '' && Number(failedAt) <= runs).length;
  return `${found} of ${rows.length} (${((100 * found) / rows.length).toFixed(1)}%)`;
}

function idsOf(rows: readonly Row[]): string {
  return rows.map(({ id }) => id).join(',');
}
