/** The command `raft-sim replay`: its options, and which run they mean. */
import type { Command } from 'commander';
import { labRunOf } from '../../options/lab-run.ts';
import { parseInteger, usage } from '../../options/parse.ts';
import { drawnBy, readWatched, withTarget, type TargetFlags } from '../../options/target.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { InspectOptions } from './inspect-stops.ts';
import { replayLabRun } from './lab-run.ts';
import { replayFile, replaySeed, traceWindow } from './replay.ts';
import { filled } from '../../options/filled.ts';
import { invocation } from '../../terminal/format.ts';
import { PREDICATE_HELP } from '../../../record/predicates/predicate.ts';

const REPLAY_HELP = filled(`
Does the run twice and compares the hashes. A file also holds the recorded outcome: if the engine has the same semantics,
the run must reproduce it exactly; otherwise the outcomes are compared and reported. The exit code is that of the run: 1 if
it violates a property, even if the file expects that.

A schedule of decisions keeps its meaning when the peer's code changes: the report says whether the recorded violation
still occurs. A decision that can no longer be carried out is an error; --lenient skips it.

Event #k takes the run from position k to position k + 1.

How to read a line of the trace:
  #812  12.153200s  n2 <- n1  AppendEntries t3 ...  | follower t3 ...  -> n1 ...
is event, time, server (and sender), input | the state of the server afterwards, and its effects.
t3: term 3. 6/3: log index 6, term 3. disk: what is durable, where that lags behind. w18: the 18th write.
[LOST], [CUT], [CLOGGED], [TWICE], [HELD BACK]: what the network did to a message. !!: what else happened then.

--inspect-at, --break-at-cause, --break-at-violation and --break-on repeat the run under a JavaScript debugger, such as Chrome's or VS
Code's, which they wait for. The run stops before each event asked for: the locals are 'event' and 'before', the server
before the event, and one "step into" leads into the peer's code. The options can be combined. See docs/inspector.md.
${PREDICATE_HELP}

Examples
  ${invocation()} replay 42 --scenario crashes --peers 3
  ${invocation()} replay 2 --scenario canary --break-at-cause
  ${invocation()} replay 42 --break-on 'deliver at n2 && n2.role == leader'
  ${invocation()} replay failures/FILE.json --from 800 --to 900`);

interface ReplayFlags extends InspectOptions, TargetFlags {
  readonly trace?: true;
  readonly lenient?: true;
  readonly from?: number;
  readonly to?: number;
}

/** Adds the command to `program`. */
export function addReplayCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('replay'))
    .description('repeat the run of a seed or of a schedule file')
    .option('--trace', 'print every event')
    .option('--from <K>', 'print events from this one on', (text) =>
      parseInteger('--from', text, 0, 10_000_000),
    )
    .option('--to <K>', 'print events up to this one', (text) =>
      parseInteger('--to', text, 0, 10_000_000),
    )
    .option('--lenient', 'skip decisions of a file that no longer apply')
    .option('--inspect-at <K>', 'wait for a JavaScript debugger and stop before event K', (text) =>
      parseInteger('--inspect-at', text, 0, 10_000_000),
    )
    .option('--break-at-cause', 'the same, before the first step that went wrong')
    .option('--break-at-violation', 'the same, before the event that violates a property')
    .option('--break-on <predicate>', 'the same, before each event that the predicate matches')
    .addHelpText('after', REPLAY_HELP)
    .action(async (target: string, flags: ReplayFlags) => {
      finish(await replayTarget(terminal, target, flags));
    });
}

async function replayTarget(
  terminal: Terminal,
  target: string,
  flags: ReplayFlags,
): Promise<ExitCode> {
  const { trace, lenient, from, to } = flags;
  const window = traceWindow(trace === true, from, to);
  const labRun = await labRunOf('replay', target, flags);
  if (labRun !== null) return replayLabRun(terminal, labRun, window, flags);
  const drawn = drawnBy('replay', target, flags);
  if (drawn === null) {
    return replayFile(terminal, readWatched(target, flags), window, lenient === true, flags);
  }
  if (lenient === true) throw usage('--lenient', target, 'a file beside this option');
  return replaySeed(terminal, drawn.seed, drawn.scenario, drawn.peers, window, flags);
}
