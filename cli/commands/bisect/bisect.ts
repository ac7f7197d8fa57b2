/** `raft-sim bisect`: tells `git bisect run` whether the checked-out code has the bug of a schedule file. */
import type { Command } from 'commander';
import { replay } from '../../../campaign/failures/replay.ts';
import { readForAnyPeer, readSchedule } from '../../../project/files/read-schedule.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { filled } from '../../options/filled.ts';
import { usage } from '../../options/parse.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation } from '../../terminal/format.ts';
import { printError } from '../../terminal/print-error.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { BISECT } from './exit-code.ts';
import { verdictOf } from './verdict.ts';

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
  const {
    file: { schedule },
    scenario: { peer },
  } = readSchedule(path);
  const { result } = replay(peer, schedule, path);
  const { commit, because } = verdictOf(property, schedule.decisions!, completePeer(peer), result);
  terminal.out(printable(`${commit}: ${because}`));
  return CODES[commit];
}

/** The property that the file saw broken. Throws RaftSimError if the file can say nothing about any commit. */
function propertyIn(path: string): string {
  const { expect, schedule } = readForAnyPeer(path).file;
  if (expect?.property == null) throw usage(BISECT, path, 'a file that records a violation');
  if (schedule.decisions !== undefined) return expect.property;
  const hint = `Other code makes another run of a timeline, which may pass by luck. Run ${invocation()} shrink on it first.`;
  throw usage(BISECT, path, 'a schedule of decisions', hint);
}
