/**
 * Prints the failures of a fuzz campaign. Each is announced with its source line as soon as it is
 * found, so a campaign that is killed later has still reported it. The shrunk counterexamples follow
 * when the campaign has ended, so shrinking takes nothing from its `--time`.
 */
import { basename } from 'node:path';
import { catchUserError } from '../../../campaign/engine/errors.ts';
import { isRunOfSeed, type FailureReport } from '../../../campaign/failures/failure.ts';
import {
  describeRerunError,
  rerun,
  type RerunSubject,
  type Unexplained,
} from '../../../campaign/failures/rerun.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import type { Violation } from '../../../sim/check/violation.ts';
import type { RunOutcome } from '../../../sim/run.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import type { Conflict } from '../../../record/cause/conflict.ts';
import { printCounterexample } from '../../../record/counterexample/print.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { describeFault } from '../../../record/format/notes.ts';
import {
  describeContinuation,
  describeDisabled,
  isStricterThanSafety,
} from '../../../record/format/checks.ts';
import { seedTarget } from '../../../project/files/run-arguments.ts';
import { commandLine } from '../../output/command-lines.ts';
import { grouped, label, plural, shellQuote } from '../../output/format.ts';
import { printUnwritten } from '../../output/campaign.ts';
import {
  printDisabled,
  printConflict,
  printPlaces,
  withoutRepeated,
} from '../../output/violation.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { ABRIDGED, type NotShrunk, type Shrinker, type Shrunk } from './shrinker.ts';

/** Failures that get a counterexample. This bounds the effort when a campaign finds many. */
export const MAX_SHRUNK = 3;

const KINDS: Readonly<Record<Violation['kind'], string>> = {
  'end-to-end': 'a guarantee that Raft gives its users',
  local: 'an invariant of one server, which breaks long before users see the damage',
  liveness: 'progress that a healthy quorum must make',
  contract: 'the contract between a peer and the simulator',
};

/**
 * Announces a failure: what was violated, and how to replay the original run. If it `isOnly`, it ends
 * the campaign, and its counterexample follows at once.
 */
export function printFailure(output: Terminal, report: FailureReport, isOnly = false): void {
  const terminal = wrapping(output);
  const { violation } = report;
  const title = terminal.style('red', `VIOLATION of ${violation.property}`);
  const origin = `${describeOrigin(report)}, scenario ${report.scenario}, ${plural(report.peers, 'server')}`;
  terminal.out('');
  terminal.out(`${title} (${violation.kind}) in ${origin}`);
  terminal.out(`${label('Violation')}${terminal.style('bold', printable(violation.message))}`);
  const when = describePosition(report.schedule, report.result, violation.kind);
  if (!isOnly) terminal.out(`${label('When')}${when}`);
  originalTargets(report).forEach((target, i) => {
    terminal.out(`${label(i === 0 ? 'Original' : '')}${commandLine(`replay ${target}`)}`);
  });
}

/** Prints the source lines of original runs, once each, before anything slower is done with them. */
export class EarlyLines {
  private readonly terminal: Terminal;
  private readonly shrinker: Shrinker;
  /** The words that were printed, by the hash of the run. */
  private readonly printed = new Map<string, string | null>();

  constructor(terminal: Terminal, shrinker: Shrinker) {
    this.terminal = terminal;
    this.shrinker = shrinker;
  }

  /**
   * Returns the words of the row, or null if no line is known. `prepare` is called once the row is
   * ready to be printed.
   */
  async print(report: FailureReport, prepare: () => void): Promise<string | null> {
    const { terminal, printed } = this;
    const { hash } = report.result;
    if (!printed.has(hash)) {
      const conflict = await this.shrinker.conflictOf(report);
      const known = conflict instanceof RaftSimError ? null : conflict;
      prepare();
      printed.set(hash, printPlaces(terminal, known));
    }
    return printed.get(hash) ?? null;
  }
}

interface DetailOptions {
  /** See {@link printFailure}. */
  readonly isOnly: boolean;
  readonly shrinker: Shrinker;
  readonly lines: EarlyLines;
  /** False: explain the original runs instead. */
  readonly shrink: boolean;
  /** Also print the conflict, the faults and the last events of each original run. */
  readonly verbose: boolean;
}

/** Prints the counterexamples of announced failures, each with the commands that open it. */
export async function printCounterexamples(
  terminal: Terminal,
  reports: readonly FailureReport[],
  { shrinker, lines, shrink, verbose, isOnly }: DetailOptions,
): Promise<void> {
  for (const report of reports) {
    const { replaces, artefactError } = report;
    if (replaces !== null) {
      printFailure(terminal, report, isOnly);
      terminal.out(
        `${label('Replaces')}the violation of ${replaces.property}, which this may cause`,
      );
    }
    if (artefactError !== null) printUnwritten(terminal, 'schedule file', artefactError);
  }
  const listedDisabled = new Set<string>();
  for (const [i, report] of (verbose ? reports : reports.slice(0, MAX_SHRUNK)).entries()) {
    const row = (name: string, text: string): void => terminal.out(label(name) + printable(text));
    const subject = shrinker.subjectOf(report);
    const heading = (): void => {
      if (!isOnly) printHeading(terminal, report);
    };
    const places = shrink && i < MAX_SHRUNK ? await lines.print(report, heading) : null;
    const shrunk = !shrink
      ? { problem: '--no-shrink was given' }
      : i < MAX_SHRUNK
        ? await shrinker.shrinkForConsole(report)
        : { problem: `only the first ${MAX_SHRUNK} failures are shrunk` };
    if (verbose || 'problem' in shrunk) {
      printOriginal(terminal, report, await shrinker.conflictOf(report), { verbose, isOnly });
    }
    if ('problem' in shrunk) {
      row('Not shrunk', shrunk.problem);
      if (shrunk.unexplained !== undefined) row('Best', describeBest(shrunk.unexplained));
    } else {
      printShrunk(terminal, report, shrunk, isOnly, places);
      if (shrunk.obstacle !== null) row('Stopped', `shrinking ended early: ${shrunk.obstacle}`);
    }
    if (report.unconfirmed !== null) row('Rerun', `not confirmed: ${report.unconfirmed}`);
    else if (report.violation.kind === 'local') {
      row('Impact', await describeEndToEnd(report, subject));
    }
    if (isStricterThanSafety(report.violation)) {
      const flag = `--without ${shellQuote(report.violation.property)}`;
      row('Continue', describeContinuation(flag));
    }
    const disabled = describeDisabled(report.result.unwatched);
    // Checks that cannot run say nothing about a failure, unlike those that the user has disabled.
    const isListed = verbose || report.result.unwatched.some(({ why }) => why === 'left-out');
    if (isListed && !listedDisabled.has(disabled)) printDisabled(terminal, report.result.unwatched);
    listedDisabled.add(disabled);
    printNextCommands(terminal, report, shrunk);
  }
  if (verbose || reports.length <= MAX_SHRUNK) return;
  terminal.out('');
  terminal.out(
    `Only the first ${MAX_SHRUNK} of ${reports.length} failures were ${shrink ? 'shrunk' : 'explained'}. Run 'shrink' on the file of any other.`,
  );
}

function printHeading(terminal: Terminal, report: FailureReport): void {
  terminal.out('');
  terminal.out(terminal.style('bold', `Original run of ${describeOrigin(report)}`));
}

/** The size of the best schedule of a shrink that ended without a counterexample. */
export function describeBest({ decisions }: Unexplained): string {
  return `the shortest failing schedule so far has ${plural(decisions, 'decision')}`;
}

function printOriginal(
  terminal: Terminal,
  report: FailureReport,
  conflict: Conflict | null | RaftSimError,
  { verbose, isOnly }: Pick<DetailOptions, 'verbose' | 'isOnly'>,
): void {
  const { schedule, result, violation, faultsInEffect, conditions } = report;
  const row = (name: string, text: string): void => terminal.out(label(name) + printable(text));
  printHeading(terminal, report);
  if (isOnly) row('When', describePosition(schedule, result, violation.kind));
  row('Invariant', `${violation.statement} [${violation.source}]`);
  for (const line of violation.drawing ?? []) row('', line);
  if (conflict instanceof RaftSimError) row('Cause', `unknown: ${describeRerunError(conflict)}`);
  else printConflict(terminal, conflict);
  row('Kind', `${violation.kind}: ${KINDS[violation.kind]}`);
  if (report.unconfirmed !== null) return;
  row('Faults', `${faultsInEffect.length === 0 ? 'none ' : ''}in effect at that moment`);
  for (const fault of faultsInEffect) terminal.out(`    ${printable(describeFault(fault))}`);
  if (conditions.length > 0) row('Throughout', conditions.join('; '));
  if (!verbose) return;
  row('Events', 'the last ones (log entries as position/term, disk writes as w1, w2, ...):');
  // A trace line has aligned columns and is about 200 characters wide. It cannot keep them here.
  for (const line of report.lines) terminal.out(`    ${line.trim().replaceAll(/ {2,}/g, ' ')}`);
}

function printShrunk(
  terminal: Terminal,
  report: FailureReport,
  { story }: Shrunk,
  isOnly: boolean,
  places: string | null,
): void {
  const colours = { broken: 'red', reference: 'yellow', lost: 'cyan', faint: 'dim' } as const;
  const lines = printCounterexample(
    story,
    (part, text) => terminal.style(colours[part], text),
    terminal.columns,
    { ...ABRIDGED, omitsTitle: isOnly },
  );
  const sizes = `${plural(report.result.events, 'event')} to ${plural(story.steps.length, 'step')}`;
  terminal.out('');
  terminal.out(
    terminal.style('bold', `Counterexample for ${describeOrigin(report)}, shrunk from ${sizes}`),
  );
  for (const line of withoutRepeated(lines, places)) terminal.out(line === '' ? '' : `  ${line}`);
  terminal.out('');
}

/** Prints commands that open the run just shown: the shrunk one if there is one. */
function printNextCommands(
  terminal: Terminal,
  report: FailureReport,
  shrunk: Shrunk | NotShrunk,
): void {
  const isShrunk = !('problem' in shrunk);
  const target = shrunk.file === undefined ? originalTargets(report)[0] : shellQuote(shrunk.file);
  if (target === undefined) return;
  const row = (name: string, words: string): void => terminal.out(label(name) + commandLine(words));
  terminal.out(`${label('Replay')}${terminal.style('cyan', commandLine(`replay ${target}`))}`);
  printDebugCommands(terminal, target);
  if (isShrunk ? !shrunk.result.isMinimal : shrunk.isImpossible !== true) {
    row('Shrink', `shrink ${target}`);
  }
  if (isShrunk && report.regression === undefined) {
    row('Save', `save ${target} --as ${basename(shrunk.file, '.json')}`);
  }
}

/** Prints the commands that open a run in the stepper, the inspector and the explorer. */
export function printDebugCommands(terminal: Terminal, target: string): void {
  terminal.out(`${label('Step')}${commandLine(`step ${target} --at-cause`)}`);
  terminal.out(`${label('Inspect')}${commandLine(`replay ${target} --break-at-cause`)}`);
  terminal.out(`${label('Explore')}${commandLine(`explore ${target}`)}`);
}

/** The arguments that name the original run: its file and its seed, if it has them. */
function originalTargets(report: FailureReport): string[] {
  const { artefact, seed, scenario, schedule } = report;
  return [
    ...(artefact === null ? [] : [shellQuote(artefact)]),
    ...(isRunOfSeed(report) ? [seedTarget(seed, scenario, schedule.config)] : []),
  ];
}

/** `seed 42`, or `regression two-votes`. */
function describeOrigin({ seed, regression }: FailureReport): string {
  return regression === undefined ? `seed ${seed}` : `regression ${printable(regression)}`;
}

/** `at event #432, 1.973996s into the run`. The time is omitted for a run without a clock. */
function describePosition(
  { walk, decisions }: Schedule,
  { events, simulatedUs }: RunOutcome,
  kind: Violation['kind'],
): string {
  const time =
    walk === undefined && decisions === undefined
      ? `, ${formatMicros(simulatedUs)} into the run`
      : '';
  if (kind === 'liveness') return `at the end${time}, after ${grouped(events)} events`;
  return events === 0 ? 'as the servers start' : `at event #${events - 1}${time}`;
}

async function describeEndToEnd(
  { schedule, result }: FailureReport,
  subject: RerunSubject,
): Promise<string> {
  const view = await catchUserError(rerun(subject, 'endToEnd', { schedule, result }));
  if (view instanceof RaftSimError) return `unknown: ${describeRerunError(view)}`;
  const { violation, limit } = view;
  if (violation === null && limit !== null) return `unknown: ${limit.message}`;
  if (violation === null)
    return 'none in the original run; a local rule fails before users see harm';
  const where = describePosition(schedule, view, violation.kind);
  return `the original run later violates ${violation.property} (${violation.kind}) ${where}: ${violation.message}`;
}
