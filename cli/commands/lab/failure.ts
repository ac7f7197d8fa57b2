/** Prints the details of a failed lab run, for both single-seed runs and campaigns. */
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import { describeOpenCall } from '../../../lab/acts/act-trace.ts';
import { printDebugCommands } from '../fuzz/failure.ts';
import type { OpenCall } from '../../../lab/acts/act.ts';
import type { RunId } from '../../../campaign/engine/kind.ts';
import { printable } from '../../../lib/errors.ts';
import { printConflict, printDisabled } from '../../output/violation.ts';
import { printUnwritten } from '../../output/campaign.ts';
import { ruleOptions } from '../../../project/files/run-arguments.ts';
import { commandLine } from '../../output/command-lines.ts';
import { shellQuote } from '../../output/format.ts';
import { ITEM, printRows, type Row } from '../../output/report.ts';
import type { Terminal } from '../../output/terminal.ts';
import { subjectUnderTest } from '../../../project/lab/subject.ts';
import { groupsOf } from '../../../lib/arrays.ts';

/** The legends of the trace lines, for pure peers and for lab-style servers. */
const PURE_LEGEND = 'log entries are index/term; the ends of sleeps are omitted';
const LAB_STYLE_LEGEND = 'the ends of sleeps are omitted';

const GRADE =
  "unaffected by this run: the course's test does not check this invariant, and passes without it. The bug is real.";

/** A handler that has been running for this long is probably stuck. */
const STUCK_MS = 100;

/** Returns the command that repeats a run. */
export function runCommand(
  { test, seed }: RunId,
  without: readonly string[] = [],
  more = '',
): string {
  return commandLine(`lab ${test} --seeds ${seed}${ruleOptions({ without })}${more}`);
}

/** Returns the command that repeats a run and prints every event. */
export function traceCommand(run: RunId, without?: readonly string[]): string {
  return runCommand(run, without, ' --trace');
}

/** Returns the command that shows a failure again. It names the file, which outlasts the seed. */
export function replayCommand({ test, seed, artefact, without }: LabFailureReport): string {
  return artefact === null
    ? traceCommand({ test: test.name, seed }, without)
    : commandLine(`replay ${shellQuote(artefact)}`);
}

/** Prints the violated invariant, the last events, and the commands to investigate further. */
export function printLabDetails(terminal: Terminal, report: LabFailureReport): void {
  const { test, run, lines, artefact, artefactError, diagnosis } = report;
  const { violation, openCalls, waits = [] } = run;
  const legend = subjectUnderTest().peer === null ? LAB_STYLE_LEGEND : PURE_LEGEND;
  printRows(terminal, [
    ['Invariant', violation && `${violation.statement} [${violation.source}]`],
    ['Grade', diagnosis?.passesCourse === true && GRADE],
  ]);
  printConflict(terminal, diagnosis?.conflict ?? null);
  printRows(terminal, [
    ['Catches', test.catches],
    ['Events', lines.length > 0 && `the last before the failure (server 0 is n1; ${legend}):`],
    ...lines.map((line): Row => [ITEM, line]),
    ...describeStuckHandlers(openCalls).map((each): Row => ['Stuck', each]),
    ...waits.map((each, i): Row => [i === 0 ? 'Waiting' : '', each]),
  ]);
  printDisabled(terminal, run.unwatched);
  printRows(terminal, commandRows(report));
  if (report.isSchedule) printDebugCommands(terminal, shellQuote(artefact!));
  if (artefactError !== null) printUnwritten(terminal, 'schedule file', artefactError);
}

function commandRows(report: LabFailureReport): readonly Row[] {
  const { test, seed, artefact, isSchedule, without } = report;
  const [replay, trace] = [replayCommand(report), traceCommand({ test: test.name, seed }, without)];
  if (artefact === null) return [['Replay', replay, 'cyan']];
  const open = (command: string, more = ''): string =>
    commandLine(`${command} ${shellQuote(artefact)}${more}`);
  return [
    ['Replay', replay, 'cyan'],
    ['Trace', replay !== trace && trace],
    ['Shrink', isSchedule && open('shrink')],
    ['Step', !isSchedule && open('step', ' --at-cause')],
    ['Explore', !isSchedule && open('explore')],
  ];
}

/** Describes the longest-running stuck handler for each server and method. */
function describeStuckHandlers(calls: readonly OpenCall[]): readonly string[] {
  const stuck = calls.filter(({ forMs }) => forMs >= STUCK_MS);
  const groups = groupsOf(stuck, ({ server, method }) => `${server} ${method}`);
  return groups.map((group) => {
    const [longest] = group.toSorted((a, b) => b.forMs - a.forMs);
    const others = group.length === 1 ? '' : `; later calls also waiting: ${group.length - 1}`;
    return `${describeOpenCall(longest!)}${others}`;
  });
}

export function printWarnings(terminal: Terminal, warnings: readonly string[]): void {
  for (const warning of warnings) {
    terminal.out(`      ${terminal.style('yellow', 'warning:')} ${printable(warning)}`);
  }
}
