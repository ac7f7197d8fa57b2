/**
 * Measures how saved regressions survive refactorings. Run it in the root of a clone:
 *
 *     node --import tsx bench/survival/main.ts [BUILD] [--folder DIR] [--verify]
 *       [--subject NAME] [--bug NAME] [--refactoring NAME]
 *
 * BUILD is the folder of a built raft-sim, by default this one. It finds and saves each planted bug, and
 * then replays that regression after each refactoring, with the bug and without it. The refactoring
 * `none` is the control, and counts in no total.
 *
 * DIR/saved/ keeps the regressions for the next call with that folder; delete it to find them again.
 * DIR/SUBJECT/REFACTORING/BUG/ is a project in which the commands work, and BUG is `none` for the fixed one.
 *
 * `--verify` checks the benchmark itself, and exits with 1 if a refactored subject without a bug fails a
 * campaign, or if neither its regression nor a campaign finds a bug after a refactoring.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { BUGS } from './bugs.ts';
import { classOf, printMisses, printTable, type Pair } from './outcomes.ts';
import { REFACTORINGS } from './refactorings.ts';
import type { Job, Replay } from './replay.ts';
import { SUBJECTS, touches, type Subject } from './subjects.ts';
import { NONE, regressionOf, Workspace } from './workspace.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    folder: { type: 'string' },
    subject: { type: 'string' },
    bug: { type: 'string' },
    refactoring: { type: 'string' },
    verify: { type: 'boolean' },
  },
});
const folder = resolve(options.folder ?? mkdtempSync(join(tmpdir(), 'raft-sim-survival-')));
const workspace = new Workspace(folder, resolve(positionals[0] ?? '.'));

function only<Name extends string>(chosen: string | undefined, names: readonly Name[]): Name[] {
  return names.filter((name) => chosen === undefined || name === chosen);
}

function jobOf(project: string, bug: string): Job {
  return { project, regression: regressionOf(bug), result: join(project, `${bug}.result.json`) };
}

function resultOf({ result }: Job): Replay {
  return JSON.parse(readFileSync(result, 'utf8')) as Replay;
}

/** Replays a subject's regressions on both sides of each refactoring, in one process. */
function measure(subject: Subject, names: readonly string[], bugs: readonly string[]): Pair[] {
  console.error(`Replaying ${subject}`);
  const planned = names.flatMap((refactoring) => {
    const correct = workspace.project(subject, refactoring, NONE, bugs);
    return bugs.map((bug) => {
      const faulty = jobOf(workspace.project(subject, refactoring, bug, [bug]), bug);
      return { subject, refactoring, bug, faulty, fixed: jobOf(correct, bug) };
    });
  });
  const program = fileURLToPath(new URL('./replay.ts', import.meta.url));
  const line = ['--max-semi-space-size=64', '--import', import.meta.resolve('tsx'), program];
  const input = JSON.stringify(planned.flatMap(({ faulty, fixed }) => [faulty, fixed]));
  execFileSync(process.execPath, line, { cwd: folder, input });
  return planned.map((it) => ({ ...it, faulty: resultOf(it.faulty), fixed: resultOf(it.fixed) }));
}

/** Checks that a campaign finds a violation exactly if the project has a bug. */
function verify(subject: Subject, refactoring: string, bug: string): void {
  const fails = workspace.fails(subject, refactoring, bug);
  if (fails === (bug !== NONE)) return;
  console.log(
    `INVALID: a campaign of ${subject}/${refactoring}/${bug} ${fails ? 'fails' : 'passes'}`,
  );
  process.exitCode = 1;
}

const subjects = only(options.subject, Object.keys(SUBJECTS) as Subject[]);
const refactorings = only(options.refactoring, [NONE, ...Object.keys(REFACTORINGS)]);
const pairs: Pair[] = [];
for (const subject of subjects) {
  const bugs = only(options.bug, Object.keys(BUGS[subject]));
  const names = refactorings.filter((it) => it === NONE || touches(REFACTORINGS[it]!, subject));
  if (bugs.length === 0 || names.length === 0) continue;
  for (const bug of bugs) workspace.save(subject, bug);
  const measured = measure(subject, names, bugs);
  pairs.push(...measured);
  if (options.verify !== true) continue;
  for (const name of names) verify(subject, name, NONE);
  for (const pair of measured) {
    const isSeen = !['other failure', 'warning', 'SILENT'].includes(classOf(pair, 'faulty'));
    if (!isSeen) verify(subject, pair.refactoring, pair.bug);
  }
}
if (pairs.length === 0) throw new Error('No pair has this subject, bug and refactoring');

const refactored = pairs.filter((pair) => pair.refactoring !== NONE);
const rows = [
  ['control', pairs.filter((pair) => pair.refactoring === NONE)] as const,
  ...refactorings.map((it) => [it, refactored.filter((pair) => pair.refactoring === it)] as const),
  ...subjects.map((it) => [it, refactored.filter((pair) => pair.subject === it)] as const),
  ['TOTAL', refactored] as const,
];
for (const side of ['faulty', 'fixed'] as const) printTable(side, rows);
for (const side of ['faulty', 'fixed'] as const) printMisses(side, pairs);
console.log(`\nThe projects are in ${folder}.`);
