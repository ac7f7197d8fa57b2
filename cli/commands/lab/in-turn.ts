/** Runs the port and a folder's own Go tests for one command, which has one report and one exit code. */
import { decide } from '../../../campaign/verdict.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { Reporters, type ReporterChoice } from '../../options/reporters.ts';
import { printError } from '../../output/errors.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { colourOf, LINE, printRows, type Row } from '../../output/report.ts';
import type { Terminal } from '../../output/terminal.ts';
import type { CampaignReport } from '../../../project/config/reporter.ts';

type Suite = (terminal: Terminal, reporters: readonly ReporterChoice[]) => Promise<ExitCode>;

/** Runs each of the `suites`, by its label, until a signal stops one. Throws as the first does. */
export async function runInTurn(
  terminal: Terminal,
  choices: readonly ReporterChoice[] | undefined,
  suites: Readonly<Record<string, Suite>>,
): Promise<ExitCode> {
  const reporters = new Reporters(terminal, choices);
  const reports: CampaignReport[] = [];
  const rows: Row[] = [[LINE, '']];
  for (const [label, run] of Object.entries(suites)) {
    const onEnd = (report: CampaignReport): void => void reports.push(report);
    const code = await run(reporters.console, ['console', { onEnd }]).catch((error: unknown) => {
      if (!(error instanceof RaftSimError) || reports.length === 0) throw error;
      onEnd(reportOfError(reports[0]!, error));
      return printError(terminal, error);
    });
    const { summary, verdict } = reports.at(-1)!;
    rows.push([label, summary, colourOf(verdict)]);
    if (code >= ExitCode.Interrupted) break;
  }
  printRows(reporters.console, rows);
  return reporters.conclude(reports.reduce(combined));
}

/** Stands for a suite that could not run, so that the reporters still get the results of the other. */
function reportOfError(other: CampaignReport, error: RaftSimError): CampaignReport {
  const nothing = { counts: {}, checks: [], failures: [], furtherFailures: 0, gaps: [] };
  return { ...other, ...nothing, ...decide({ runs: 0, error }), problems: [error.message] };
}

/** The worse report gives the verdict, and the other adds its tests, failures, problems and counts. */
function combined(a: CampaignReport, b: CampaignReport): CampaignReport {
  const worse = a.exitCode === ExitCode.Pass || b.exitCode === ExitCode.Violation ? b : a;
  const sums = Object.entries(b.counts).map(([name, n]) => [name, n + (a.counts[name] ?? 0)]);
  return {
    ...worse,
    counts: { ...a.counts, ...Object.fromEntries(sums) },
    checks: [...a.checks, ...b.checks],
    failures: [...a.failures, ...b.failures],
    furtherFailures: a.furtherFailures + b.furtherFailures,
    problems: [...a.problems, ...b.problems],
    gaps: [...a.gaps, ...b.gaps],
  };
}
