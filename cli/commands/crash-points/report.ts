/** Prints the report of `crash-points`: each failure with its crash, and a summary. */
import type {
  CrashFailure,
  CrashSearch,
} from '../../../campaign/kinds/crash-points/crash-points.ts';
import { describeContinuation } from '../../../search/crash-points/continuation.ts';
import { describeCrashPoint } from '../../../search/crash-points/find.ts';
import type { Ending } from '../../../campaign/engine/campaign.ts';
import { printable } from '../../../lib/errors.ts';
import {
  verdictExitCode,
  printUnwritten,
  campaignVerdict,
  printMissing,
} from '../../output/campaign.ts';
import { printDisabled } from '../../output/violation.ts';
import type { DisabledCheck } from '../../../sim/check/disabled.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import {
  formatDuration,
  grouped,
  label,
  perSecond,
  plural,
  shellQuote,
} from '../../output/format.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { commandLine } from '../../output/command-lines.ts';

export function printCrashFailure(
  output: Terminal,
  { finding, report }: CrashFailure,
  source: string,
): void {
  const terminal = wrapping(output);
  const { point, continuation, schedule } = finding;
  const { violation, artefact, artefactError } = report;
  const line = (title: string, text: string): void => terminal.out(`${label(title)}${text}`);
  const title = terminal.style('red', `VIOLATION of ${violation.property}`);
  const place = `scenario ${schedule.scenario}, ${plural(schedule.config.peers, 'server')}`;
  terminal.out('');
  terminal.out(
    `${title} (${violation.kind}) ${finding.beforeCrash ? 'before' : 'after'} a crash inserted into ${printable(source)}, ${place}`,
  );
  line('Invariant', `${printable(violation.statement)} [${printable(violation.source)}]`);
  line('Violation', terminal.style('bold', printable(violation.message)));
  line('Crash', describeCrashPoint(point));
  line('Then', describeContinuation(point.node, continuation));
  if (finding.beforeCrash) {
    line('', 'but the violation occurs before the crash, as soon as the others reply');
  }
  line('Events', 'the last ones, position/term for log entries, w1, w2, ... for writes to disk:');
  for (const each of report.lines) terminal.out(`    ${each}`);
  if (artefact !== null) {
    const file = shellQuote(artefact);
    line('Replay', terminal.style('cyan', commandLine(`replay ${file}`)));
    line('Shrink', commandLine(`shrink ${file}`));
  }
  if (artefactError !== null) {
    printUnwritten(terminal, 'schedule file', artefactError);
  }
}

export interface CrashSummaryOptions {
  readonly source: string;
  readonly unwatched: readonly DisabledCheck[];
  readonly elapsedMs: number;
  /** A description of the shards without a result; null if there are none. */
  readonly missing: string | null;
}

/** Prints the summary of a search or a merge. Returns the exit code. */
export function concludeCrashSearch(
  terminal: Terminal,
  search: CrashSearch,
  options: CrashSummaryOptions,
): ExitCode {
  printCrashSearch(wrapping(terminal), search, options);
  const { base, failures, limited, tried } = search;
  const failed = failures.length + (base.violation === null ? 0 : 1);
  const code = verdictExitCode(campaignVerdict({ runs: tried, failed, limited }, search), search);
  return code === ExitCode.Pass && options.missing !== null ? ExitCode.Untested : code;
}

function printCrashSearch(
  terminal: Terminal,
  search: CrashSearch,
  { source, unwatched, elapsedMs, missing }: CrashSummaryOptions,
): void {
  const { base, runs, events, tried, limited, error } = search;
  const { scenario, config, decisions = [] } = base.schedule;
  const line = (title: string, text: string): void => terminal.out(`${label(title)}${text}`);
  const what = `${plural(decisions.length, 'decision')}, ${plural(config.peers, 'server')}`;
  terminal.out('');
  const title = `Crash points of ${printable(source)}, scenario ${scenario}: ${what}`;
  terminal.out(terminal.style('bold', title));
  if (base.violation !== null) {
    const { property, message } = base.violation;
    line(
      'Original',
      `the run violates ${property} without an inserted crash: ${printable(message)}`,
    );
  }
  line('Points', describePoints(search));
  line('Runs', `${grouped(runs)} with ${plural(events, 'event')}`);
  line('Failures', describeFailures(search));
  printDisabled(terminal, unwatched);
  printMissing(terminal, missing);
  if (limited > 0) line('Limits', `${plural(limited, 'run')} cut short by a limit`);
  if (error !== null) line('Error', `${error.code}: ${error.message}`);
  const speeds = [
    `${perSecond(tried, elapsedMs)} points/s`,
    `${perSecond(events, elapsedMs)} events/s`,
  ];
  line('Speed', `${speeds.join(', ')} in ${formatDuration(elapsedMs)}`);
}

function describePoints({
  ways,
  different,
  chosen: { length: chosen },
  tried,
  endedBy,
  shard,
}: CrashSearch): string {
  const all = `${plural(ways, 'way')} to crash, ${grouped(different)} of them different`;
  const cut = chosen < different ? `; --limit leaves ${grouped(chosen)}, spread evenly` : '';
  const reasons: Partial<Record<Ending, string>> = {
    failures: ': --max-failures was reached',
    interrupt: ': interrupted',
    error: ': an error',
  };
  const where = shard === undefined ? '' : `; shard ${shard.index} of ${shard.count}`;
  const done = `${where}; ${tried === different ? 'all' : grouped(tried)} tried`;
  return `${all}${cut}${done}${tried === chosen ? '' : (reasons[endedBy] ?? '')}`;
}

function describeFailures({ failures, furtherFailures }: CrashSearch): string {
  const more =
    furtherFailures === 0 ? '' : ` different, and ${plural(furtherFailures, 'more run')}`;
  return failures.length === 0 && furtherFailures === 0
    ? 'none'
    : `${grouped(failures.length)}${more}`;
}
