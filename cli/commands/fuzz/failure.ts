/** Prints one failure: what broke, how, what came before it, and how to see it again. */
import { scenarioNamed } from '../../../scenarios/index.ts';
import type { EndToEndView, FailureReport } from '../../../campaign/failures/failure.ts';
import { printable } from '../../../lib/errors.ts';
import type { Violation } from '../../../sim/check/violation.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { describeFault } from '../../../record/format/notes.ts';
import { commandLine, seedTarget } from '../../output/command-lines.ts';
import { grouped, label, plural, shellQuote } from '../../output/format.ts';
import { printUnwritten } from '../../output/campaign.ts';
import { printUnwatched, printConflict } from '../../output/violation.ts';
import type { Terminal } from '../../output/terminal.ts';

/** What each kind of property means to somebody who reads about it for the first time. */
const KINDS: Readonly<Record<Violation['kind'], string>> = {
  'end-to-end': 'a promise that Raft makes to its users',
  local: 'a rule for a single server, which breaks long before the damage shows',
  liveness: 'progress, once all faults have stopped',
  contract: 'the contract between a peer and the world that runs it',
};

export function printFailure(terminal: Terminal, report: FailureReport): void {
  const { violation, result, faultsInEffect, conditions } = report;
  const out = (text: string): void => terminal.out(text);
  const origin = `${originOf(report)}, scenario ${report.scenario}, ${plural(report.peers, 'server')}`;
  out('');
  out(
    `${terminal.style('red', `VIOLATION of ${violation.property}`)} (${violation.kind}) in ${origin}`,
  );
  out(`${label('Property')}${printable(violation.statement)} [${printable(violation.source)}]`);
  out(`${label('Kind')}${violation.kind}: ${KINDS[violation.kind]}`);
  out(`${label('Broken')}${terminal.style('bold', printable(violation.message))}`);
  for (const line of violation.drawing ?? []) out(`${label('')}${printable(line)}`);
  out(`${label('When')}${place(result.events, result.simulatedUs, violation.kind)}`);
  printConflict(terminal, report.conflict);
  printUnwatched(terminal, result.unwatched);
  out(
    `${label('Faults')}${faultsInEffect.length === 0 ? 'none in effect at that moment' : 'in effect at that moment:'}`,
  );
  for (const fault of faultsInEffect) out(`    ${printable(describeFault(fault))}`);
  if (conditions.length > 0)
    out(`${label('Throughout')}${conditions.map((each) => printable(each)).join('; ')}`);
  out(
    `${label('Events')}the last ones, position/term for log entries, w1, w2, ... for writes to disk:`,
  );
  for (const line of report.lines) out(`    ${line}`);
  if (report.endToEnd !== null) {
    out(`${label('End to end')}${describeEndToEnd(report.endToEnd)}`);
  }
  printReplay(terminal, report);
}

/** `seed 42`, or `regression two-votes`. */
function originOf({ seed, regression }: FailureReport): string {
  return regression === undefined ? `seed ${seed}` : `regression ${printable(regression)}`;
}

function printReplay(terminal: Terminal, report: FailureReport): void {
  const { artefact, artefactError, seed, regression, scenario, schedule } = report;
  const target = seedTarget(seed, scenario, schedule.config);
  const bySeed = regression === undefined ? commandLine(`replay ${target}`) : null;
  if (artefact !== null) {
    terminal.out(
      `${label('Replay')}${terminal.style('cyan', commandLine(`replay ${shellQuote(artefact)}`))}`,
    );
    const without = bySeed === null ? '' : `; without the file: ${bySeed}`;
    terminal.out(`${label('')}add --trace to see every event${without}`);
    // Shrinking makes an order of events, which tells no time.
    const needsClock = scenarioNamed(scenario)?.peer.needs?.includes('clock') === true;
    if (!needsClock)
      terminal.out(`${label('Shrink')}${commandLine(`shrink ${shellQuote(artefact)}`)}`);
    printLooking(terminal, shellQuote(artefact));
    return;
  }
  if (bySeed !== null) {
    terminal.out(`${label('Replay')}${terminal.style('cyan', bySeed)}`);
    terminal.out(`${label('')}add --trace to see every event`);
    printLooking(terminal, target);
  }
  if (artefactError !== null) printUnwritten(terminal, 'schedule file', artefactError);
}

/** Where else the run can be looked at, just before the cause of its failure. */
export function printLooking(terminal: Terminal, target: string): void {
  terminal.out(`${label('Step')}${commandLine(`step ${target} --at-cause`)}`);
  terminal.out(`${label('Inspect')}${commandLine(`replay ${target} --break-at-cause`)}`);
  terminal.out(`${label('Explore')}${commandLine(`explore ${target}`)}`);
}

/** `at event #432, 1.973996s into the run`. */
export function place(events: number, simulatedUs: number, kind: Violation['kind']): string {
  const time = `${formatMicros(simulatedUs)} into the run`;
  if (kind === 'liveness') return `at the end, ${time}, after ${grouped(events)} events`;
  return events === 0 ? 'as the servers start' : `at event #${events - 1}, ${time}`;
}

function describeEndToEnd({ violation, events, simulatedUs }: EndToEndView): string {
  if (violation === null) {
    return 'with only the end-to-end properties checked, the same run ends without a violation';
  }
  const where = place(events, simulatedUs, violation.kind);
  return `the same run goes on to violate ${violation.property} (${violation.kind}) ${where}: ${printable(violation.message)}`;
}
