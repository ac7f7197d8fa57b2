/** Prints the details of a failed lab run, for both single-seed runs and campaigns. */
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import { subjectUnderTest } from '../../../project/config/under-test.ts';
import { describeOpenCall } from '../../../lab/acts/act-trace.ts';
import type { LabRun } from '../../../lab/run.ts';
import { printDebugCommands } from '../fuzz/failure.ts';
import type { OpenCall } from '../../../lab/acts/act.ts';
import type { RunId } from '../../../campaign/engine/kind.ts';
import { printable } from '../../../lib/errors.ts';
import { printDisabled } from '../../output/violation.ts';
import { printUnwritten } from '../../output/campaign.ts';
import { commandLine, ruleOptions } from '../../output/command-lines.ts';
import { label, shellQuote } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';

/** The legends of the trace lines, for pure peers and for lab-style servers. */
const PURE_LEGEND = 'log entries are index/term; the ends of sleeps are omitted';
const LAB_STYLE_LEGEND = 'the ends of sleeps are omitted';

/** A handler that has been running for this long is probably stuck. */
const STUCK_MS = 100;

/** Returns the command that repeats a run and prints every event. */
export function replayCommand({ test, seed }: RunId, without: readonly string[] = []): string {
  return commandLine(`lab ${test} --seeds ${seed}${ruleOptions({ without })} --trace`);
}

/** Prints the violated invariant, the last events, and the commands to investigate further. */
export function printLabDetails(terminal: Terminal, report: LabFailureReport): void {
  const { test, run, lines, artefactError } = report;
  const out = (text: string): void => terminal.out(text);
  if (run.violation !== null) {
    const { statement, source } = run.violation;
    out(`${label('Invariant')}${printable(statement)} [${printable(source)}]`);
  }
  out(`${label('Catches')}${test.catches}`);
  if (lines.length > 0) {
    const legend = subjectUnderTest().peer === null ? LAB_STYLE_LEGEND : PURE_LEGEND;
    out(`${label('Events')}the last before the failure (server 0 is n1; ${legend}):`);
    for (const line of lines) out(`    ${line}`);
  }
  for (const each of describeStuckHandlers(run.openCalls))
    out(`${label('Stuck')}${printable(each)}`);
  for (const [i, each] of (run.waits ?? []).entries())
    out(`${label(i === 0 ? 'Waiting' : '')}${printable(each)}`);
  printDisabled(terminal, run.unwatched);
  printCommands(terminal, report);
  if (artefactError !== null) printUnwritten(terminal, 'schedule file', artefactError);
}

/** Refers to an earlier test that failed in the same way, instead of repeating the details. */
export function printRepeatedFailure(
  terminal: Terminal,
  { test, seed, without = [] }: LabFailureReport,
  first: string,
): void {
  const alone = commandLine(`lab ${test.name} --seeds ${seed}${ruleOptions({ without })}`);
  terminal.out(`${label('Same as')}${first} above; for details, run this test alone:`);
  terminal.out(`${label('')}${alone}`);
}

function printCommands(
  terminal: Terminal,
  { test, seed, run, artefact, isSchedule, without }: LabFailureReport,
): void {
  const bySeed = replayCommand({ test: test.name, seed }, without);
  const replay = (command: string): void =>
    terminal.out(`${label('Replay')}${terminal.style('cyan', command)}`);
  if (artefact === null || isSchedule) {
    replay(bySeed);
    if (artefact !== null) printSchedule(terminal, artefact, run);
    return;
  }
  const target = shellQuote(artefact);
  replay(commandLine(`replay ${target}`));
  terminal.out(`${label('Trace')}${bySeed}`);
  terminal.out(`${label('Step')}${commandLine(`step ${target} --at-cause`)}`);
  terminal.out(`${label('Explore')}${commandLine(`explore ${target}`)}`);
}

/**
 * Prints the commands that open a schedule file. The file does not include the test, so a failure
 * that only the test detected is a passing run there and cannot be shrunk.
 */
function printSchedule(terminal: Terminal, path: string, { violation }: LabRun): void {
  const target = shellQuote(path);
  if (violation === null) {
    terminal.out(`${label('Step')}${commandLine(`step ${target}`)}`);
    terminal.out(`${label('Explore')}${commandLine(`explore ${target}`)}`);
    return;
  }
  terminal.out(`${label('Shrink')}${commandLine(`shrink ${target}`)}`);
  printDebugCommands(terminal, target);
}

/** Describes the longest-running stuck handler for each server and method. */
function describeStuckHandlers(calls: readonly OpenCall[]): readonly string[] {
  const groups = new Map<string, OpenCall[]>();
  for (const call of calls) {
    if (call.forMs < STUCK_MS) continue;
    const key = `${call.server} ${call.method}`;
    groups.set(key, [...(groups.get(key) ?? []), call]);
  }
  return [...groups.values()].map((group) => {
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
