/** `--reporter`: sends the result of a campaign to reporters, with or instead of the console. */
import { resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { Option } from 'commander';
import type { MeasuredFile } from '../../campaign/coverage/code.ts';
import { decide } from '../../campaign/verdict.ts';
import { isReplaceable, STDOUT, writeArtefactTo } from '../../project/files/artefact.ts';
import type { CampaignReport, Reporter } from '../../project/config/reporter.ts';
import { currentSetup } from '../../project/config/under-test.ts';
import { jsonText, printable, RaftSimError } from '../../lib/errors.ts';
import { portableText } from '../../lib/portable-paths.ts';
import { outputFile, requireOther } from './output.ts';
import { usage } from './parse.ts';
import { printUnwritten } from '../output/campaign.ts';
import type { ExitCode } from '../output/exit-codes.ts';
import { lendingStdout } from '../output/reserved-stdout.ts';
import { escapeControls, type Terminal } from '../output/terminal.ts';
import {
  formatAnnotation,
  appendSummary,
  formatJobSummary,
  stepSummaryPath,
} from '../output/github.ts';
import { formatJunit } from '../output/junit.ts';
import { formatLcov } from '../output/lcov.ts';
import { withoutBracketCommands, withoutLogCommands } from '../output/log-commands.ts';

const OPTION = '--reporter';
const CONSOLE = 'console';

type ReporterFactory = (
  file: string | null,
  terminal: Terminal,
  measured: () => readonly MeasuredFile[],
) => Reporter;

/** Factories by name. A reporter writes to `file`, or to its default place if that is null. */
const BUILT_IN: Readonly<Record<string, ReporterFactory>> = {
  json: (file, terminal) =>
    fileReporter(file, terminal, (report) =>
      withoutBracketCommands(`${jsonText(asStored(report), 2)}\n`, '\\u005b'),
    ),
  junit: (file, terminal) => {
    const startedAt = new Date();
    const reporter = fileReporter(file, terminal, (report) =>
      withoutLogCommands(formatJunit(report, startedAt), '&#91;', '&#58;'),
    );
    return { ...reporter, wantsStories: true };
  },
  github: (file, terminal) => ({
    wantsStories: true,
    async onEnd(report) {
      for (const failure of report.failures)
        terminal.data(formatAnnotation(failure, report.scenario));
      const summary = stepSummaryPath();
      const unwritten = summary === null ? null : appendSummary(report, summary);
      if (unwritten !== null) terminal.err(`raft-sim: no summary in ${unwritten}`);
      if (file === null || (summary !== null && resolve(file) === resolve(summary))) return;
      await fileReporter(file, terminal, formatJobSummary).onEnd(report);
    },
  }),
  lcov: (file, terminal, measured) =>
    fileReporter(file, terminal, ({ code }) => {
      if (measured().length === 0) {
        const reason = code?.notMeasured ?? 'these results have no coverage';
        terminal.err(`raft-sim: the lcov report is empty: ${printable(reason)}`);
      }
      return formatLcov(measured());
    }),
};

/** The console is not a `Reporter`, because it prints during the campaign as well. */
const NAMES = [CONSOLE, ...Object.keys(BUILT_IN)];

function fileReporter(
  file: string | null,
  terminal: Terminal,
  textOf: (report: CampaignReport) => string,
): Reporter {
  return {
    onEnd(report) {
      const text = textOf(withoutLocalPaths(report));
      if (file === null || file === STDOUT) terminal.data(text.trimEnd());
      else writeArtefactTo(file, text, OPTION);
    },
  };
}

/** Users commit reports. The files that a report refers to can still be opened from the working directory. */
function withoutLocalPaths(report: CampaignReport): CampaignReport {
  const usable = [
    process.argv[1],
    currentSetup().config?.path,
    report.peer.file,
    ...[...report.failures, ...(report.tolerated ?? [])].flatMap((each) => [
      each.file,
      each.shrunk?.file,
      each.suspect?.file,
    ]),
  ].filter((path) => path != null);
  const text = JSON.stringify(report, (_, value: unknown) =>
    typeof value === 'string' ? portableText(value, usable) : value,
  );
  return JSON.parse(text) as CampaignReport;
}

/** A name such as `junit=report.xml`, or a custom reporter from the configuration file. */
export type ReporterChoice = string | Reporter;

export function reporterOption(): Option {
  return new Option(
    `${OPTION} <name[=file]>`,
    `report format: ${NAMES.join(', ')}; may be repeated (default: console, plus github in GitHub Actions)`,
  ).argParser<readonly string[] | undefined>((text, before) => {
    checkReporter(text);
    return [...(before ?? []), text];
  });
}

/** Throws RaftSimError: E_USAGE for an unknown reporter, E_WRITE for an unwritable file. */
function checkReporter(text: string): void {
  const { name, file } = split(text);
  if (!NAMES.includes(name)) throw usage(OPTION, text, `one of ${NAMES.join(', ')}`);
  if (file !== null) outputFile(OPTION)(file);
}

/** The files that `choices` name. */
export function reportFiles(choices: readonly ReporterChoice[] = []): string[] {
  const files = choices.map((choice) => (typeof choice === 'string' ? split(choice).file : null));
  return files.filter((file): file is string => !isPrinted(file));
}

function isPrinted(file: string | null): boolean {
  return file === null || file === STDOUT;
}

function split(text: string): { readonly name: string; readonly file: string | null } {
  const at = text.indexOf('=');
  return at < 0
    ? { name: text, file: null }
    : { name: text.slice(0, at), file: text.slice(at + 1) };
}

/** The reporters of one campaign. */
export class Reporters {
  /** The terminal for the console report. Its stdout goes only where that was asked for. */
  readonly console: Terminal;
  /** Whether the console report goes anywhere. */
  readonly hasConsole: boolean;
  private readonly printsConsole: boolean;
  private readonly terminal: Terminal;
  /** The files that built-in reporters write. */
  private readonly files: string[] = [];
  private readonly reporters: readonly Reporter[];
  /** The built-in reporters that have written, or will write, a file that can be replaced. */
  private readonly rewritable = new Set<Reporter>();
  /** The coverage of each line, which is too long for the report. */
  private measured: readonly MeasuredFile[] = [];

  /** Throws RaftSimError as {@link checkReporter} does, and E_USAGE if two share a file. */
  constructor(terminal: Terminal, choices: readonly ReporterChoice[] = defaultReporters()) {
    this.terminal = terminal;
    const consoles = choices.flatMap((choice) =>
      typeof choice === 'string' && split(choice).name === CONSOLE ? [split(choice).file] : [],
    );
    const lines: string[] = [];
    this.hasConsole = consoles.length > 0;
    this.printsConsole = consoles.some(isPrinted);
    const isKept = !consoles.every(isPrinted);
    this.console = {
      ...terminal,
      out: (line) => {
        if (isKept) lines.push(`${escapeControls(stripVTControlCharacters(line))}\n`);
        if (this.printsConsole) terminal.out(line);
      },
    };
    this.reporters = [...new Set(choices)].flatMap((choice) => {
      if (typeof choice !== 'string') return [choice];
      checkReporter(choice);
      const { name, file } = split(choice);
      if (file !== null && isReplaceable(file)) {
        requireOther(OPTION, file, this.files, 'another file for each reporter');
      }
      if (!isPrinted(file)) this.files.push(file!);
      if (name === CONSOLE) {
        return isPrinted(file) ? [] : [fileReporter(file, terminal, () => lines.join(''))];
      }
      const reporter = BUILT_IN[name]!(file, terminal, () => this.measured);
      if (!isPrinted(file) && isReplaceable(file!)) this.rewritable.add(reporter);
      return [reporter];
    });
  }

  /** Whether there is no reporter other than the console on stdout. */
  get areNone(): boolean {
    return this.reporters.length === 0;
  }

  get wantStories(): boolean {
    return this.reporters.some(({ wantsStories }) => wantsStories === true);
  }

  /** Calls all reporters and returns the exit code. If a reporter fails, a pass becomes an error. */
  async conclude(
    report: CampaignReport,
    measured: readonly MeasuredFile[] = [],
  ): Promise<ExitCode> {
    this.measured = measured;
    const succeeded = await this.end(report);
    const isSpoilt = !succeeded && report.verdict === 'passed';
    const final = isSpoilt ? { ...report, ...decide({ runs: 1, isUnwritten: true }) } : report;
    // The files that were written must not keep a pass that the exit code contradicts.
    if (isSpoilt) for (const reporter of this.rewritable) await reporter.onEnd(final);
    if (!this.printsConsole || isSpoilt) {
      // Nothing else explains the exit code.
      const files = succeeded ? this.files.map((file) => printable(file)) : [];
      const see = files.length === 0 ? '' : `; see ${files.join(', ')}`;
      this.terminal.err(`raft-sim: ${printable(final.summary ?? final.verdict)}${see}`);
    }
    return final.exitCode as ExitCode;
  }

  /** Calls all reporters. If one fails, prints the error, continues, and returns false. */
  async end(report: CampaignReport): Promise<boolean> {
    let succeeded = true;
    for (const reporter of this.reporters) {
      try {
        await lendingStdout(() => reporter.onEnd(report));
      } catch (error) {
        succeeded = false;
        this.rewritable.delete(reporter);
        if (error instanceof RaftSimError) printUnwritten(this.terminal, 'report', error);
        else this.terminal.err(`raft-sim: a reporter failed: ${String(error)}`);
      }
    }
    return succeeded;
  }
}

function defaultReporters(): readonly string[] {
  return process.env['GITHUB_ACTIONS'] === 'true' ? [CONSOLE, 'github'] : [CONSOLE];
}

/** The format of a report has no codes for the checks that were skipped. */
function asStored(report: CampaignReport): CampaignReport {
  const catalogue = report.catalogue?.map((result) => {
    const { why: _, ...check } = result;
    return check;
  });
  return catalogue === undefined ? report : { ...report, catalogue };
}
