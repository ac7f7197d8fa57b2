/** `--reporter`: sends the result of a campaign to reporters, with or instead of the console. */
import { Option } from 'commander';
import { writeArtefactTo } from '../../project/files/artefact.ts';
import type { CampaignReport, Reporter } from '../../project/config/reporter.ts';
import { jsonText, printable, RaftSimError } from '../../lib/errors.ts';
import { outputFile } from './output.ts';
import { usage } from './parse.ts';
import { printUnwritten } from '../output/campaign.ts';
import { ExitCode } from '../output/exit-codes.ts';
import type { Terminal } from '../output/terminal.ts';
import { formatAnnotation, appendSummary, formatJobSummary } from '../output/github.ts';
import { formatJunit } from '../output/junit.ts';

const OPTION = '--reporter';
const CONSOLE = 'console';

/** Factories by name. A reporter writes to `file`, or to the terminal if that is null. */
const BUILT_IN: Readonly<Record<string, (file: string | null, terminal: Terminal) => Reporter>> = {
  json: (file, terminal) => fileReporter(file, terminal, (report) => `${jsonText(report, 2)}\n`),
  junit: (file, terminal) => {
    const startedAt = new Date();
    const reporter = fileReporter(file, terminal, (report) => formatJunit(report, startedAt));
    return { ...reporter, wantsStories: true };
  },
  github: (_, terminal) => ({
    wantsStories: true,
    onEnd(report) {
      for (const failure of report.failures) terminal.out(formatAnnotation(failure));
      const unwritten = appendSummary(formatJobSummary(report));
      if (unwritten !== null) terminal.err(`raft-sim: no summary in ${unwritten}`);
    },
  }),
};

/** The console is not a `Reporter`, because it prints during the campaign as well. */
const NAMES = [CONSOLE, ...Object.keys(BUILT_IN)];

const VERDICTS: Readonly<Record<CampaignReport['verdict'], string>> = {
  passed: 'PASS',
  failed: 'FAILED',
  diverged: 'NOT DETERMINISTIC',
  lost: 'FAILED (the code under test hung or ran out of memory)',
  error: 'UNKNOWN (the campaign could not continue)',
  limited: 'UNKNOWN (a limit was reached)',
  nothing: 'UNKNOWN (no run was finished)',
  untested: 'INCOMPLETE (something was not tested)',
};

function fileReporter(
  file: string | null,
  terminal: Terminal,
  textOf: (report: CampaignReport) => string,
): Reporter {
  return {
    onEnd(report) {
      const text = textOf(report);
      if (file === null) terminal.out(text.trimEnd());
      else writeArtefactTo(file, text, OPTION);
    },
  };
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

function split(text: string): { readonly name: string; readonly file: string | null } {
  const at = text.indexOf('=');
  return at < 0
    ? { name: text, file: null }
    : { name: text.slice(0, at), file: text.slice(at + 1) };
}

/** The reporters of one campaign. */
export class Reporters {
  /** The terminal for the console report. It discards stdout if the console was not chosen. */
  readonly console: Terminal;
  readonly hasConsole: boolean;
  private readonly terminal: Terminal;
  /** The files that built-in reporters write. */
  private readonly files: string[] = [];
  private readonly reporters: readonly Reporter[];

  /** Throws RaftSimError as {@link checkReporter} does. */
  constructor(terminal: Terminal, choices: readonly ReporterChoice[] = defaultReporters()) {
    this.terminal = terminal;
    this.hasConsole = choices.includes(CONSOLE);
    this.console = this.hasConsole ? terminal : { ...terminal, out: () => undefined };
    this.reporters = choices.flatMap((choice) => {
      if (typeof choice !== 'string') return [choice];
      checkReporter(choice);
      const { name, file } = split(choice);
      if (name === CONSOLE) return [];
      if (file !== null && name !== 'github') this.files.push(file);
      return [BUILT_IN[name]!(file, terminal)];
    });
  }

  /** Whether there is no reporter other than the console. */
  get areNone(): boolean {
    return this.reporters.length === 0;
  }

  get wantStories(): boolean {
    return this.reporters.some(({ wantsStories }) => wantsStories === true);
  }

  /** Calls all reporters and returns `exitCode`. If a reporter fails, a pass becomes an error. */
  async conclude(report: CampaignReport, exitCode: ExitCode): Promise<ExitCode> {
    const succeeded = await this.end(report);
    if (!this.hasConsole) {
      // Without the console, nothing else explains the exit code.
      const files = succeeded ? this.files.map((file) => printable(file)) : [];
      const see = files.length === 0 ? '' : `; see ${files.join(', ')}`;
      this.terminal.err(`raft-sim: ${VERDICTS[report.verdict]}${see}`);
    }
    return succeeded || exitCode !== ExitCode.Pass ? exitCode : ExitCode.Usage;
  }

  /** Calls all reporters. If one fails, prints the error, continues, and returns false. */
  async end(report: CampaignReport): Promise<boolean> {
    let succeeded = true;
    for (const reporter of this.reporters) {
      try {
        await reporter.onEnd(report);
      } catch (error) {
        succeeded = false;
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
