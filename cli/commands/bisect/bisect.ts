/** `raft-sim bisect`: reports to `git bisect run` whether a commit has a schedule file's bug. */
import { replay } from '../../../campaign/failures/replay.ts';
import { decide, evidenceOfRun } from '../../../campaign/verdict.ts';
import type { Peer } from '../../../contract/peer.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { describePeer } from '../../../project/config/under-test.ts';
import { readForAnyPeer, readSchedule } from '../../../project/files/read-schedule.ts';
import { requireOwnPass, whyOtherCode } from '../../../project/files/recorded-peer.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { ScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { fillHelp } from '../../output/help.ts';
import { usageError } from '../../options/parse.ts';
import { commandLine } from '../../output/command-lines.ts';
import { shellQuote, invocation } from '../../output/format.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { printError } from '../../output/errors.ts';
import type { Terminal } from '../../output/terminal.ts';
import { isRecordedCheck } from '../../../sim/check/external-checks.ts';
import { BISECT } from './exit-code.ts';
import { doubtsAbout } from '../../../campaign/failures/doubts.ts';
import type { AddCommand } from '../../options/add-command.ts';

const HELP = fillHelp(`
Shrink the failure first: a short list of decisions means the same on most versions of a peer. Keep the file untracked, so
that every commit has it.
If the run strays from the file, bisect tries 100 seeds. It skips the commit if one of them violates the same invariant, and
otherwise says good with a warning.

Examples
  git bisect start HEAD v1.0
  git bisect run ${invocation()} bisect small.json

Exit codes
  0    good: the invariant holds
  1    bad: the file's invariant is violated
  125  skip: the peer does not load, hangs or violates another invariant, or the schedule does not apply
  128  abort: the file or the command line is wrong, whatever the commit`);

/** A run that has drifted may have missed the bug, so this many seeds look for it. */
const SEEDS_AFTER_DRIFT = 100;

const CODES = { good: ExitCode.Pass, bad: ExitCode.Violation, skip: ExitCode.Skip } as const;

export const addBisectCommand: AddCommand = (program, terminal, finish) => {
  program
    .command(BISECT)
    .argument('<file>', 'a failing schedule that shrink has written')
    .description('tell git bisect run whether this commit has the bug')
    .addHelpText('after', HELP)
    .action((path: string) => finish(bisect(terminal, path)));
};

function bisect(terminal: Terminal, path: string): ExitCode {
  try {
    requireViolation(path);
  } catch (error) {
    printError(terminal, error);
    // Scenarios and invariants may come from this commit's configuration file.
    const isOfCommit =
      error instanceof RaftSimError && ['E_UNKNOWN_SCENARIO', 'E_SCHEMA'].includes(error.code);
    return isOfCommit ? ExitCode.Skip : ExitCode.Abort;
  }
  // Every commit has other code than the file, so the verdicts below replace the staleness check.
  const { file, scenario } = readSchedule(path);
  const { peer } = scenario;
  const { result } = replay(peer, file.schedule, path);
  requireOwnPass(file.peer, result, path);
  const { commit, because, warning } = classifyCommit(peer, file, result);
  terminal.out(printable(`${commit}: ${because}`));
  if (warning !== undefined) terminal.out(printable(`warning: ${warning}`));
  terminal.out(printable(`peer: ${describePeer(peer)}`));
  return CODES[commit];
}

/** Throws RaftSimError unless the file records a violation as decisions. */
function requireViolation(path: string): void {
  const { expect, schedule } = readForAnyPeer(path).file;
  if (expect?.property == null) {
    throw usageError(`${path} records no violation`);
  }
  if (schedule.decisions !== undefined) return;
  const message = `${path} is a timed schedule, but bisect needs a schedule of decisions`;
  const hint = `Other code turns a timed schedule into another run, which may pass by luck. Shrink it first: ${commandLine(`shrink ${shellQuote(path)}`)}`;
  throw usageError(message, hint);
}

export interface BisectVerdict {
  /** In git's terms. */
  readonly commit: 'good' | 'bad' | 'skip';
  readonly because: string;
  /** Why a good commit may still have the bug. */
  readonly warning?: string | undefined;
}

/**
 * Classifies a commit by its run of a failure file. A wrong "good" ruins a bisection and a skip costs
 * little, so a pass also counts as a skip if most decisions do not apply and no adaptation makes up for that.
 */
export function classifyCommit(peer: Peer, file: ScheduleFile, result: RunResult): BisectVerdict {
  const property = file.expect!.property!;
  const { violation, inapplicable } = result;
  if (violation !== null && isRecordedCheck(violation.property, property))
    return { commit: 'bad', because: `${violation.property} is violated` };
  if (violation !== null)
    return { commit: 'skip', because: `${violation.property} is violated first` };
  const { length } = file.schedule.decisions!;
  const applied = `${length - inapplicable.length} of ${length} decisions apply`;
  // The user has accepted a drift for one commit, and this may be another.
  const stored = { ...file, path: 'the file', acknowledgedDrift: undefined };
  const { stale, drift, reason, caveat, run } = doubtsAbout(peer, stored, result, {
    seedsAfterDrift: SEEDS_AFTER_DRIFT,
  });
  if (run !== undefined) return classifyCommit(peer, file, run.result);
  if (drift?.isDead === true) return { commit: 'skip', because: drift.text };
  const { verdict, reasons } = decide({
    ...evidenceOfRun(result),
    stale: [...whyOtherCode(file.peer, result), ...stale],
    gaps: drift !== undefined && 2 * inapplicable.length > length ? [`only ${applied}`] : [],
  });
  if (verdict !== 'passed') return { commit: 'skip', because: reasons[0]! };
  return {
    commit: 'good',
    because: `${property} holds${inapplicable.length === 0 ? '' : `; ${applied}`}`,
    warning: drift
      ? `${drift.text}, so this commit may have the bug, although ${SEEDS_AFTER_DRIFT} seeds do not show it`
      : (reason ?? caveat),
  };
}
