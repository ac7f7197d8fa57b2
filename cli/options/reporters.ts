/** `--reporter`: who is told of a campaign, beside or in place of the console. */
import { Option } from 'commander';
import { writeArtefactTo } from '../../project/files/artefact.ts';
import type { CampaignReport, Reporter } from '../../project/config/reporter.ts';
import { jsonText, printable, RaftSimError } from '../../lib/errors.ts';
import { outputFile } from './output.ts';
import { usage } from './parse.ts';
import { printUnwritten } from '../output/campaign.ts';
import { ExitCode } from '../output/exit-codes.ts';
import type { Terminal } from '../output/terminal.ts';
import { annotationOf, appendSummary, summaryOf } from '../output/github.ts';
import { junitOf } from '../output/junit.ts';

const OPTION = '--reporter';
const CONSOLE = 'console';

/** By name: what makes a reporter that writes to `file`, or to the terminal if that is null. */
const BUILT_IN: Readonly<Record<string, (file: string | null, terminal: Terminal) => Reporter>> = {
  json: (file, terminal) => writing(file, terminal, (report) => `${jsonText(report, 2)}\n`),
  junit: (file, terminal) => {
    const startedAt = new Date();
    const reporter = writing(file, terminal, (report) => junitOf(report, startedAt));
    return { ...reporter, wantsStories: true };
  },
  github: (_, terminal) => ({
    wantsStories: true,
    onEnd(report) {
      for (const failure of report.failures) terminal.out(annotationOf(failure));
      const unwritten = appendSummary(summaryOf(report));
      if (unwritten !== null) terminal.err(`raft-sim: no summary in ${unwritten}`);
    },
  }),
};

/** The console is none of them: it is told all the time. */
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

function writing(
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

/** What the user has named: `junit=report.xml`, or a reporter of the configuration file. */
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

/** Throws RaftSimError: E_USAGE if there is no such reporter, E_WRITE if its file cannot be written. */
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

/** All that are told of a campaign. */
export class Reporters {
  /** Where the report for people goes; nowhere if nobody wants it. */
  readonly console: Terminal;
  readonly hasConsole: boolean;
  private readonly terminal: Terminal;
  /** The files that built-in reporters write. */
  private readonly files: string[] = [];
  private readonly reporters: readonly Reporter[];

  /** Throws RaftSimError as {@link checkReporter} does. */
  constructor(terminal: Terminal, choices: readonly ReporterChoice[] = byDefault()) {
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

  /** Whether nobody beside the console is to be told. */
  get areNone(): boolean {
    return this.reporters.length === 0;
  }

  get wantStories(): boolean {
    return this.reporters.some(({ wantsStories }) => wantsStories === true);
  }

  /** Tells them all. Returns `exitCode`, or another if that is a pass and one of them has failed. */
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

  /** False: one of them has failed, which is printed. */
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

function byDefault(): readonly string[] {
  return process.env['GITHUB_ACTIONS'] === 'true' ? [CONSOLE, 'github'] : [CONSOLE];
}
