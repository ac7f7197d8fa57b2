/** `raft-sim bisect`: tells `git bisect run` whether the checked-out code has the bug of a schedule file. */
import type { Command } from 'commander';
import { replay } from '../../../campaign/failures/replay.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { readForAnyPeer } from '../../../project/files/read-schedule.ts';
import { completePeer, type CompletePeer } from '../../../sim/peer/complete-peer.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Decision } from '../../../sim/schedule/decision.ts';
import { filled } from '../../options/filled.ts';
import { resolveRun, toRunnable } from '../../options/open-run.ts';
import { isSeed, usageError } from '../../options/target.ts';
import { commandLine, fileTarget } from '../../terminal/commands.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation } from '../../terminal/format.ts';
import { printError } from '../../terminal/print-error.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { BISECT } from './exit-code.ts';

const HELP = filled(`
Shrink the failure first: a short list of decisions means the same on most versions of a peer. Keep the file untracked, so
that every commit has it.

Examples
  git bisect start HEAD v1.0
  git bisect run ${invocation()} bisect small.json

Exit codes
  0    good: the property holds
  1    bad: the property of the file is violated
  125  skip: the peer does not load, hangs or breaks something else, or the schedule does not apply
  128  abort: the file or the command line is wrong, whatever the commit`);

const CODES = { good: ExitCode.Pass, bad: ExitCode.Violation, skip: ExitCode.Skip } as const;

/** Adds the command to `program`. */
export function addBisectCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command(BISECT)
    .argument('<file>', 'a failing schedule that shrink has written')
    .description('tell git bisect run whether this commit has the bug')
    .addHelpText('after', HELP)
    .action((path: string) => finish(bisect(terminal, path)));
}

function bisect(terminal: Terminal, path: string): ExitCode {
  let property: string;
  try {
    property = propertyIn(path);
  } catch (error) {
    printError(terminal, error);
    // Scenarios and rules may come from the commit's configuration file.
    const isOfCommit =
      error instanceof RaftSimError && ['E_UNKNOWN_SCENARIO', 'E_SCHEMA'].includes(error.code);
    return isOfCommit ? ExitCode.Skip : ExitCode.Abort;
  }
  // Every commit has other code than the file, so the verdicts below replace the staleness check.
  const resolved = resolveRun(isSeed(path) ? `./${path}` : path, { command: BISECT });
  const {
    scenario: { peer },
    schedule,
  } = toRunnable(resolved);
  const { result } = replay(peer, schedule, path);
  const { commit, because } = verdictOf(property, schedule.decisions!, completePeer(peer), result);
  terminal.out(printable(`${commit}: ${because}`));
  return CODES[commit];
}

/** The property that the file saw broken. Throws RaftSimError if the file can say nothing about any commit. */
function propertyIn(path: string): string {
  const { expect, schedule } = readForAnyPeer(path).file;
  if (expect?.property == null) {
    throw usageError(
      BISECT,
      path,
      'a file that records a violation',
      `${path} records no violation`,
    );
  }
  if (schedule.decisions !== undefined) return expect.property;
  const message = `${path} is a timed schedule, but bisect needs a schedule of decisions`;
  const hint = `Other code turns a timed schedule into another run, which may pass by luck. Shrink it first: ${commandLine(`shrink ${fileTarget(path)}`)}`;
  throw usageError(BISECT, path, 'a schedule of decisions', message, hint);
}

/** What a run of a failing schedule says about the commit that it ran on. */

export interface Verdict {
  /** In the words of git. */
  readonly commit: 'good' | 'bad' | 'skip';
  readonly because: string;
}

/**
 * `property` is what the schedule broke. Correct code often leaves the end of a schedule without effect: no second leader, so
 * none of its messages. So a pass counts, unless the schedule does not even get going or names messages that the peer lacks.
 */
export function verdictOf(
  property: string,
  decisions: readonly Decision[],
  { declaresKinds, messageKinds }: CompletePeer,
  { verdict, violation, inapplicable }: RunResult,
): Verdict {
  if (violation?.property === property)
    return { commit: 'bad', because: `${property} is violated` };
  if (violation !== null)
    return { commit: 'skip', because: `${violation.property} is violated first` };
  if (verdict === 'limit') return { commit: 'skip', because: 'the run reached a limit' };
  const kinds = decisions.flatMap((each) => (each.do === 'deliver' ? each.kind : []));
  const unknown = kinds.find((kind) => !messageKinds.includes(kind));
  if (declaresKinds && unknown !== undefined) {
    return { commit: 'skip', because: `the peer has no message ${unknown}` };
  }
  const applied = `${decisions.length - inapplicable.length} of ${decisions.length} decisions apply`;
  if (2 * inapplicable.length > decisions.length)
    return { commit: 'skip', because: `only ${applied}` };
  return {
    commit: 'good',
    because: `${property} holds${inapplicable.length === 0 ? '' : `; ${applied}`}`,
  };
}
