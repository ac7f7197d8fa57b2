/** Sorts the replays of a regression into classes, and prints them. */
import type { Replay } from './replay.ts';
import type { Subject } from './subjects.ts';

/**
 * The classes of a replay with the bug and without it. The first of each list is the success.
 *
 * `violation` is the report of a violation of the saved check, in the stored run or an adapted one. The
 * next four classes fail the test too. `other check` reports the violation of another check. `mentioned`
 * calls the file outdated and adds that an adapted run violates the check, and `other runs` says that only
 * of generated runs.
 */
const CLASSES = {
  faulty: [
    'violation',
    'other check',
    'mentioned',
    'other runs',
    'other failure',
    'warning',
    'SILENT',
  ],
  fixed: ['pass', 'warning', 'failure'],
} as const;

type Side = keyof typeof CLASSES;

/** One bug after one refactoring, with its regression's replay on each side. */
export interface Pair extends Record<Side, Replay> {
  readonly subject: Subject;
  readonly refactoring: string;
  readonly bug: string;
}

/**
 * These warnings are about the peer, its adapter or its options, and not about the age of a regression.
 * Every other warning counts. One build saves and replays the files, so none is of an older format.
 */
const UNRELATED = new Set([
  'RAFT_SIM_UNTESTED',
  'RAFT_SIM_PARTLY_COMPARED',
  'RAFT_SIM_WRONG_ANSWER',
  'RAFT_SIM_STUB',
  'RAFT_SIM_IGNORED_OPTION',
]);

/** Matches the first line of a report which only says that the seed's run or new runs violate the check. */
const OTHER_RUNS = /\b(other|new|generated) runs?\b|\b(its|original) seed\b/;

const firstLine = (text: string): string => text.split('\n')[0]!;

function warningOf({ warnings }: Replay): string | undefined {
  return warnings.find(({ code }) => !UNRELATED.has(code))?.message;
}

export function classOf(pair: Pair, side: Side): (typeof CLASSES)[Side][number] {
  const replay = pair[side];
  if (replay.report === 'pass') {
    if (warningOf(replay) !== undefined) return 'warning';
    return side === 'fixed' ? 'pass' : 'SILENT';
  }
  if (side === 'fixed') return 'failure';
  if (OTHER_RUNS.test(firstLine(replay.report))) return 'other runs';
  if (replay.verdict === 'violation') return replay.isSavedCheck ? 'violation' : 'other check';
  return replay.report.includes('still violates') ? 'mentioned' : 'other failure';
}

function printRow(name: string, cells: readonly (string | number)[]): void {
  console.log(name.padEnd(16) + cells.map((cell) => String(cell).padStart(14)).join(''));
}

export function printTable(side: Side, rows: readonly (readonly [string, Pair[]])[]): void {
  const classes = CLASSES[side];
  printRow(side === 'faulty' ? 'With the bug' : 'Without it', ['pairs', ...classes, 'success']);
  for (const [name, pairs] of rows) {
    if (pairs.length === 0) continue;
    const counts = classes.map((it) => pairs.filter((pair) => classOf(pair, side) === it).length);
    printRow(name, [pairs.length, ...counts, `${((100 * counts[0]!) / pairs.length).toFixed(1)}%`]);
  }
  console.log();
}

/** Prints each replay that is no success, with the first line of its message. */
export function printMisses(side: Side, pairs: readonly Pair[]): void {
  for (const pair of pairs) {
    const found = classOf(pair, side);
    if (found === CLASSES[side][0]) continue;
    const message = found === 'warning' ? warningOf(pair[side])! : pair[side].report;
    const name = `${pair.subject}/${pair.refactoring}/${pair.bug}`;
    console.log(`${side} ${name}: ${found}: ${firstLine(message)}`);
  }
}
