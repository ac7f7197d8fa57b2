/** Runs the port and a folder's own Go tests for one command, which has one report and one exit code. */
import { Reporters, type ReporterChoice } from '../../options/reporters.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { colourOf, LINE, printRows, type Row } from '../../output/report.ts';
import type { Terminal } from '../../output/terminal.ts';
import type { CampaignReport } from '../../../project/config/reporter.ts';

type Suite = (terminal: Terminal, reporters: readonly ReporterChoice[]) => Promise<ExitCode>;

/** Runs each of the `suites`, by its label, until a signal stops one. Throws as they do. */
export async function runInTurn(
  terminal: Terminal,
  choices: readonly ReporterChoice[] | undefined,
  suites: Readonly<Record<string, Suite>>,
): Promise<ExitCode> {
  const reporters = new Reporters(terminal, choices);
  const reports: CampaignReport[] = [];
  const rows: Row[] = [[LINE, '']];
  for (const [label, run] of Object.entries(suites)) {
    const code = await run(reporters.console, [
      'console',
      { onEnd: (it) => void reports.push(it) },
    ]);
    const { summary, verdict } = reports.at(-1)!;
    rows.push([label, summary, colourOf(verdict)]);
    if (code >= ExitCode.Interrupted) break;
  }
  printRows(reporters.console, rows);
  return reporters.conclude(reports.reduce(combined));
}

/** The worse report gives the verdict, and the other adds its tests, failures and counts. */
function combined(a: CampaignReport, b: CampaignReport): CampaignReport {
  const worse = a.exitCode === ExitCode.Pass || b.exitCode === ExitCode.Violation ? b : a;
  const sums = Object.entries(b.counts).map(([name, n]) => [name, n + (a.counts[name] ?? 0)]);
  return {
    ...worse,
    counts: { ...a.counts, ...Object.fromEntries(sums) },
    checks: [...a.checks, ...b.checks],
    failures: [...a.failures, ...b.failures],
  };
}
