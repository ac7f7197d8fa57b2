/** `raft-sim bisect`: reports to `git bisect run` whether a commit has a schedule file's bug. */
import type { Command } from 'commander';
import { replay } from '../../../campaign/failures/replay.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { readForAnyPeer } from '../../../project/files/read-schedule.ts';
import { completePeer, type CompletePeer } from '../../../sim/peer/complete-peer.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Decision } from '../../../sim/schedule/decision.ts';
import { fillHelp } from '../../output/help.ts';
import { resolveRun, toRunnable } from '../../options/open-run.ts';
import { usageError } from '../../options/parse.ts';
import { isSeed } from '../../options/target.ts';
import { commandLine, fileTarget } from '../../output/command-lines.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { invocation } from '../../output/format.ts';
import { printError } from '../../output/errors.ts';
import type { Terminal } from '../../output/terminal.ts';
import { BISECT } from './exit-code.ts';

const HELP = fillHelp(`
Shrink the failure first: a short list of decisions means the same on most versions of a peer. Keep the file untracked, so
that every commit has it.

Examples
  git bisect start HEAD v1.0
  git bisect run ${invocation()} bisect small.json

Exit codes
  0    good: the invariant holds
  1    bad: the file's invariant is violated
  125  skip: the peer does not load, hangs or violates another invariant, or the schedule does not apply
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
    property = readViolatedInvariant(path);
  } catch (error) {
    printError(terminal, error);
    // Scenarios and invariants may come from this commit's configuration file.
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
  const { commit, because } = classifyCommit(
    property,
    schedule.decisions!,
    completePeer(peer),
    result,
  );
  terminal.out(printable(`${commit}: ${because}`));
  return CODES[commit];
}

/** The invariant whose violation the file recorded. Throws RaftSimError if it is unusable. */
function readViolatedInvariant(path: string): string {
  const { expect, schedule } = readForAnyPeer(path).file;
  if (expect?.property == null) {
    throw usageError(`${path} records no violation`, {
      source: BISECT,
      found: path,
      expected: 'a file that records a violation',
    });
  }
  if (schedule.decisions !== undefined) return expect.property;
  const message = `${path} is a timed schedule, but bisect needs a schedule of decisions`;
  const hint = `Other code turns a timed schedule into another run, which may pass by luck. Shrink it first: ${commandLine(`shrink ${fileTarget(path)}`)}`;
  throw usageError(message, {
    source: BISECT,
    found: path,
    expected: 'a schedule of decisions',
    hint,
  });
}

export interface BisectVerdict {
  /** In git's terms. */
  readonly commit: 'good' | 'bad' | 'skip';
  readonly because: string;
}

/**
 * Classifies a commit by the run of a schedule that once violated `property`.
 *
 * With correct code, the end of the schedule often does not apply: without a second leader, for
 * example, its messages do not exist. So a pass counts as good, unless most decisions are skipped
 * or they name a message kind that the peer lacks.
 */
export function classifyCommit(
  property: string,
  decisions: readonly Decision[],
  { declaresKinds, messageKinds }: CompletePeer,
  { verdict, violation, inapplicable }: RunResult,
): BisectVerdict {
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
