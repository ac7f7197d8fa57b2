/** What `raft-sim replay` says of a run. */
import { describeExpected } from '../../../record/format/expected.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { printable } from '../../../lib/errors.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { place } from '../fuzz/report-failure.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { grouped, label, plural } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { Conflict } from '../../../record/cause/conflict.ts';
import { printConflict } from '../../report/conflict.ts';
import { printCheckSummary } from '../../report/checks.ts';

/** `scenario chaos, 5 servers, 3 faults on the timeline`. */
export function worldOf({ scenario, config, faults, decisions, walk }: Schedule): string {
  const content =
    walk !== undefined
      ? `a walk of ${plural(walk.events, 'event')}`
      : decisions === undefined
        ? `${plural(faults.length, 'fault')} on the timeline`
        : plural(decisions.length, 'decision');
  return `scenario ${printable(scenario)}, ${plural(config.peers, 'server')}, ${content}`;
}

/** What came of a run that was done twice, below `title`. */
export function printResult(
  terminal: Terminal,
  title: string,
  schedule: Schedule,
  result: RunResult,
  conflict: Conflict | null,
): void {
  const out = (text: string): void => terminal.out(text);
  out(terminal.style('bold', title));
  out(`${label('Verdict')}${verdict(terminal, result)}`);
  if (result.violation !== null) {
    const { statement, source, message, kind } = result.violation;
    out(`${label('Property')}${printable(statement)} [${printable(source)}]`);
    out(`${label('Broken')}${printable(message)}`);
    out(`${label('When')}${place(result.events, result.simulatedUs, kind)}`);
    printConflict(terminal, conflict);
  }
  if (result.expected !== null) {
    out(`${label('Expected')}${printable(describeExpected(result.expected))}`);
    out(`${label('Excused')}${plural(result.excused ?? 1, 'violation')}; the first is above`);
  }
  if (result.checks !== undefined) printCheckSummary(terminal, result.checks);
  if (result.recovery !== null) out(`${label('Recovery')}${recoveryWords(schedule, result)}`);
  out(
    `${label('Events')}${grouped(result.events)} in ${formatMicros(result.simulatedUs)} of cluster time`,
  );
  out(`${label('Hash')}${result.hash}, in two runs`);
}

/** Whether the cluster went on once the faults had stopped, if not whose fault that is, and who was there. */
function recoveryWords(
  { config: { peers, lostForGood = [] } }: Schedule,
  { recovery, recoveryReason, violation }: RunResult,
): string {
  const ids = Array.from({ length: peers }, (_, i) => i + 1);
  const live = ids.filter((id) => !lostForGood.includes(id)).map((id) => `n${id}`);
  const lost = lostForGood.map((id) => `n${id}`);
  const who = `live: ${live.join(', ')}; lost for good: ${lost.length === 0 ? 'none' : lost.join(', ')}`;
  // A violation has been told already.
  const why =
    recovery === 'legitimately stuck' && violation === null ? `, as ${recoveryReason}` : '';
  return printable(`${recovery}${why} (${who})`);
}

function verdict(terminal: Terminal, { verdict: word, violation, limit }: RunResult): string {
  if (violation !== null) {
    return terminal.style('red', `VIOLATION of ${violation.property} (${violation.kind})`);
  }
  if (word === 'limit') {
    return terminal.style(
      'yellow',
      `UNKNOWN: a limit was reached (${printable(limit?.message ?? '')})`,
    );
  }
  return terminal.style('green', 'PASS: no property was violated');
}

/** The exit code that a run leads to. */
export function exitCodeOf({ verdict: word }: RunResult): ExitCode {
  if (word === 'violation') return ExitCode.Violation;
  return word === 'limit' ? ExitCode.Limit : ExitCode.Pass;
}
