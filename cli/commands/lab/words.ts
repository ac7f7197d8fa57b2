/** Words of the reports on the lab that the command for one seed and the one for many have in common. */
import type { LabFailureReport } from '../../../campaign/kinds/lab/failure.ts';
import { subjectUnderTest } from '../../../project/config/under-test.ts';
import { openCallWords } from '../../../lab/acts/act-words.ts';
import type { LabRun } from '../../../lab/run.ts';
import { printLooking } from '../fuzz/report-failure.ts';
import type { OpenCall } from '../../../lab/acts/act.ts';
import type { RunId } from '../../../campaign/engine/kind.ts';
import { printable } from '../../../lib/errors.ts';
import { printUnwatched } from '../../report/unwatched.ts';
import { printUnwritten } from '../../report/campaign.ts';
import { commandLine, ruleOptions } from '../../terminal/commands.ts';
import { label, shellQuote } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** What a reader must know of the lines of pure peers, and of those of peers in the lab's own style. */
const EVENTS = 'position/term for log entries; pauses that end are left out';
const ACTS = 'pauses that end are left out';

/** A handler that is at work for so long waits for what may never come. */
const STUCK_MS = 100;

/** The command that does this run again and shows every event. */
export function replayCommand({ test, seed }: RunId, without: readonly string[] = []): string {
  return commandLine(`lab ${test} --seeds ${seed}${ruleOptions({ without })} --trace`);
}

/** What the lab's own lines do not say: which property broke, the last events, and how to see all of them. */
export function printLabDetails(terminal: Terminal, report: LabFailureReport): void {
  const { test, run, lines, artefactError } = report;
  const out = (text: string): void => terminal.out(text);
  if (run.violation !== null) {
    const { statement, source } = run.violation;
    out(`${label('Property')}${printable(statement)} [${printable(source)}]`);
  }
  out(`${label('Catches')}${test.catches}`);
  if (lines.length > 0) {
    const told = subjectUnderTest().peer === null ? ACTS : EVENTS;
    out(`${label('Events')}the last ones up to then; the lab's server 0 is n1; ${told}:`);
    for (const line of lines) out(`    ${line}`);
  }
  for (const each of longestOpen(run.openCalls)) out(`${label('Stuck')}${printable(each)}`);
  printUnwatched(terminal, run.unwatched);
  printCommands(terminal, report);
  if (artefactError !== null) printUnwritten(terminal, 'schedule file', artefactError);
}

/** The same for a failure like that of an earlier test, which has been told at length. */
export function printLabAgain(
  terminal: Terminal,
  { test, seed, without = [] }: LabFailureReport,
  first: string,
): void {
  terminal.out(
    `${label('Like')}${first}, above; alone: ${commandLine(`lab ${test.name} --seeds ${seed}${ruleOptions({ without })}`)}`,
  );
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
  terminal.out(`${label('')}add --trace to see every event; without the file: ${bySeed}`);
  terminal.out(`${label('Step')}${commandLine(`step ${target} --at-cause`)}`);
  terminal.out(`${label('Explore')}${commandLine(`explore ${target}`)}`);
}

/** What opens the file. It holds what happened, not the test: a failure that only the test saw is the end of a passing run. */
function printSchedule(terminal: Terminal, path: string, { violation }: LabRun): void {
  const target = shellQuote(path);
  if (violation === null) {
    terminal.out(`${label('Step')}${commandLine(`step ${target}`)}`);
    terminal.out(`${label('Explore')}${commandLine(`explore ${target}`)}`);
    return;
  }
  terminal.out(`${label('Shrink')}${commandLine(`shrink ${target}`)}`);
  printLooking(terminal, target);
}

/** Handlers return at once unless they wait for something; those that still do are told by server and method. */
function longestOpen(calls: readonly OpenCall[]): readonly string[] {
  const groups = new Map<string, OpenCall[]>();
  for (const call of calls) {
    if (call.forMs < STUCK_MS) continue;
    const key = `${call.server} ${call.method}`;
    groups.set(key, [...(groups.get(key) ?? []), call]);
  }
  return [...groups.values()].map((group) => {
    const [longest] = group.toSorted((a, b) => b.forMs - a.forMs);
    const others = group.length === 1 ? '' : `; later calls that wait there: ${group.length - 1}`;
    return `${openCallWords(longest!)}${others}`;
  });
}

/** What a test would only warn about. */
export function printWarnings(terminal: Terminal, warnings: readonly string[]): void {
  for (const warning of warnings) {
    terminal.out(`      ${terminal.style('yellow', 'warning:')} ${printable(warning)}`);
  }
}
