/** `raft-sim save`: turns a failing schedule into a regression test. */
import { resolve, dirname } from 'node:path';
import type { Command } from 'commander';
import { CORPUS_DIRECTORY } from '../../../campaign/corpus/regressions.ts';
import {
  saveRegression,
  type SavedRegression,
  type SaveRequest,
} from '../../../campaign/corpus/save.ts';
import { testCommand } from '../../../campaign/corpus/test-file.ts';
import { decide, evidenceOfRun } from '../../../campaign/verdict.ts';
import { requireCurrentSeed } from '../../../project/config/expired-seeds.ts';
import { currentSetup, describePeer } from '../../../project/config/under-test.ts';
import { isInstalledAt } from '../../../project/files/package-manager.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { wrapRow } from '../../../lib/wrap.ts';
import { printable } from '../../../lib/errors.ts';
import { grouped, label, plural, shellQuote, invocation } from '../../output/format.ts';
import { fileOfRun, recordRun } from '../../../project/files/recorded-run.ts';
import { resolveRun, toRunnable } from '../../options/open-run.ts';
import { splitToken } from '../../../sim/random/seed-token.ts';
import { isSeed } from '../../options/target.ts';
import { outputDirectory } from '../../options/output.ts';
import { usage } from '../../options/parse.ts';
import type { Terminal } from '../../output/terminal.ts';
import { printViolation } from '../../output/print-violation.ts';
import { commandLine } from '../../output/command-lines.ts';
import { fillHelp } from '../../output/help.ts';
import { doubtsAbout } from '../../../campaign/failures/doubts.ts';
import { foldersCalled } from '../../../campaign/failures/stored.ts';
import { isRecordedCheck } from '../../../sim/check/external-checks.ts';
import type { AddCommand } from '../../options/add-command.ts';

const SAVE_HELP = fillHelp(`
Writes DIRECTORY/NAME.json, the run as decisions, and NAME.test.ts, a short test
that replays it. The test fails while the schedule violates any invariant. So
does every 'fuzz' of the same peer, which replays the regressions first.

Save before you fix the bug: once the code changes, a generated schedule gives
another run. Shrink before you save: a small schedule is easier to read, and
survives more changes.

If a regression is dead or warns that it may be stale, and you have checked why,
save it under the same name with --force. That accepts the current drift.
--force also accepts that a failure of an earlier release passes.

The schedule of a planted bug must keep failing with that bug, and must pass
with the correct peer.

Examples
  ${invocation()} save failures/FILE.shrunk.json --as two-votes`);

/** For a schedule with more decisions than this, the command suggests shrinking. */
const SMALL = 100;

interface SaveFlags {
  readonly as: string;
  readonly directory: string;
  readonly force?: true;
}

export const addSaveCommand: AddCommand = (program, terminal, finish) => {
  program
    .command('save')
    .description('save a failing schedule as a regression test')
    .argument('[file]', 'a schedule file or a trace (default: the newest failure)')
    .requiredOption('--as <name>', 'the name of the regression (required)', parseName)
    .option(
      '--directory <directory>',
      'the directory of regressions',
      outputDirectory('--directory'),
      CORPUS_DIRECTORY,
    )
    .option('--force', 'replace a schedule of the same name')
    .addHelpText('after', SAVE_HELP)
    .action(
      (source: string, { as: name, directory: given, force }: SaveFlags, command: Command) => {
        // In a subfolder, a regression is saved again where it lies.
        const home = foldersCalled(given).find(
          (each) => resolve(each) === resolve(dirname(source)),
        );
        const directory =
          command.getOptionValueSource('directory') === 'default' ? (home ?? given) : given;
        const opened = openFile(source);
        const saved = saveRegression({ source, ...opened, name, directory, force: force === true });
        print(terminal, name, saved);
        finish(ExitCode.Pass);
      },
    );
};

function openFile(path: string): Pick<SaveRequest, 'file' | 'scenario'> {
  // This command has no options to describe the run of a seed, so digits are a file name.
  const token = isSeed(path) ? splitToken(path) : null;
  if (token !== null) {
    requireCurrentSeed('save', path, token.scenario);
    throw usage('save', path, 'the file of a failure', `\`fuzz --seeds ${path}\` writes it.`);
  }
  const resolved = resolveRun(isSeed(path) ? `./${path}` : path, { command: 'save' });
  const { scenario, schedule } = toRunnable(resolved);
  if (resolved.kind === 'schedule') return { scenario, file: resolved.file };
  return { scenario, file: fileOfRun(scenario.peer, schedule, recordRun(scenario.peer, schedule)) };
}

function parseName(text: string): string {
  if (text.length <= 60 && /^[a-z0-9]+(?:-[a-z0-9]+)*$/.test(text)) return text;
  throw usage('--as', text, 'a name of lower-case letters, digits and dashes, such as two-votes');
}

function print(terminal: Terminal, name: string, saved: SavedRegression): void {
  const { schedulePath, testPath, scenario, file, result } = saved;
  const line = (title: string, text: string): void => terminal.out(`${label(title)}${text}`);
  const prose = (title: string, text: string): void => {
    for (const each of wrapRow(label(title), text)) terminal.out(each);
  };
  const { property, kind } = file.expect ?? {};
  const count = file.schedule.decisions?.length ?? 0;
  const what = `violation of ${printable(property ?? '?')} (${kind ?? '?'})`;
  const servers = plural(file.schedule.config.peers, 'server');
  const title = `Saved ${name}: ${what}, ${servers}, ${plural(count, 'decision')}`;
  terminal.out(terminal.style('bold', title));
  if (result.violation !== null) printViolation(terminal, result.violation, { hasRule: false });
  prose('Peer', describePeer(scenario.peer));
  line('Schedule', printable(schedulePath));
  line('Test', printable(testPath));
  // The test imports raft-sim, which a Go project does not install. A campaign replays the schedule first.
  const isGoOnly = currentSetup().peer?.go !== undefined && !isInstalledAt(process.cwd());
  const command = isGoOnly
    ? commandLine('fuzz --seeds 1..1')
    : `${testCommand(dirname(testPath))} ${shellQuote(testPath)}`;
  line('Run', terminal.style('cyan', command));
  prose('Now', describeState(saved));
  if (result.inapplicable.length > 0) {
    const { length } = result.inapplicable;
    line('', `${grouped(length)} of ${plural(count, 'decision')} do not apply to the current code`);
  }
  const replay = commandLine(`replay ${shellQuote(schedulePath)}`);
  // Without a digest of the peer's code, `replay` cannot know that a fix has changed the run.
  const needsLenient = !scenario.planted && file.peer.code === undefined;
  line('Replay', terminal.style('cyan', needsLenient ? `${replay} --lenient` : replay));
  if (count > SMALL) {
    line('Hint', `${commandLine('shrink FILE')} first gives a shorter test`);
  }
}

function describeState(saved: SavedRegression): string {
  const { schedulePath, scenario, file, result, acceptsDrift } = saved;
  if (scenario.planted) {
    return 'the test passes as long as the planted peer breaks it and the correct one does not';
  }
  if (result.violation === null) {
    const { status, stale, warning } = doubtsAbout(
      scenario.peer,
      { ...file, path: schedulePath },
      result,
    );
    const { verdict, reasons } = decide({ ...evidenceOfRun(result), stale });
    if (verdict === 'passed' && acceptsDrift)
      return 'the test passes, and warns again only if its run drifts in another way';
    if (status === 'never repeated')
      return 'the run passes here, but no command is known to have repeated it, so run the test';
    if (verdict === 'passed') return warning ?? 'the test passes: the bug is fixed already';
    return printable(`the test fails, because ${reasons[0]}`);
  }
  const other = isRecordedCheck(result.violation.property, file.expect?.property)
    ? ''
    : ', for another reason';
  return `the test fails${other}, and so does fuzz, until the bug is fixed`;
}
