/** The process around a command: its exit code, uncaught errors and the hang detector. */
import { BISECT } from './commands/bisect/exit-code.ts';
import { readStepTimeoutMs } from './options/setup.ts';
import { runProgram } from './program.ts';
import { ExitCode, exitCodeFor } from './output/exit-codes.ts';
import { protocolDescriptor } from './output/protocol-process.ts';
import { reserveStdout } from './output/reserved-stdout.ts';
import { createTerminal, outputLost } from './output/terminal.ts';
import { reportTrialSteps } from './output/trial-progress.ts';
import { watchForHangs } from './output/watchdog.ts';
import { strayError } from '../campaign/engine/errors.ts';
import { printable, printableLines } from '../lib/errors.ts';
import { quietenPeers } from '../sim/peer/printing.ts';
import { trialProgress } from '../sim/peer/trial-step.ts';

/** Exit codes with which raft-sim itself ends the process before there is a verdict. */
const EARLY_EXIT_CODES: readonly number[] = [
  ExitCode.Limit,
  ExitCode.Internal,
  ExitCode.Interrupted,
  ExitCode.Terminated,
];

/**
 * Runs the command line `args`, and sets and returns the exit code. Call it once per process. A process
 * that is prepared in advance waits for `started`, which gives its final arguments.
 */
export async function runProcess(
  args: readonly string[],
  started?: Promise<readonly string[]>,
): Promise<ExitCode> {
  const command = `raft-sim ${args.join(' ')}`;
  let verdict: ExitCode | null = null;

  // If the code under test ends the process or awaits forever, that must not look like a pass.
  process.on('exit', (code) => {
    if (verdict !== null || EARLY_EXIT_CODES.includes(code)) return;
    process.exitCode = ExitCode.Limit;
    process.stderr.write(
      `raft-sim: ${printable(command)}: there is no verdict. The code under test ended the process, or awaits a promise that never settles.\n`,
    );
  });

  // Timers and promises of the code under test can throw outside any run.
  process.on('uncaughtException', (error) => {
    const stray = strayError(error, command);
    if (stray !== null) {
      process.stderr.write(`raft-sim: ${stray.code}: ${stray.message}\n`);
      verdict = exitCodeFor(stray);
      process.exit(verdict);
    }
    // The default exit code would be 1, which says that an invariant was violated.
    process.stderr.write(
      `raft-sim: internal error. This is a bug in raft-sim.\n${printableLines(error.stack ?? String(error))}\n`,
    );
    process.exit(ExitCode.Internal);
  });

  // If anything else ends the process, git must not conclude that the commit is bad.
  if (args[0] === BISECT) process.on('exit', skipCommit);

  quietenPeers();
  const terminal = createTerminal({ stdout: await ownStdout(args[0]), stderr: process.stderr });
  trialProgress.onStep = reportTrialSteps(
    (line) => terminal.err(line),
    process.uptime.bind(process),
  );
  const stopWatching = watchForHangs(command, stepTimeoutSeconds(args));
  const code = await runProgram(terminal, (await started) ?? args, process.env);
  stopWatching();
  process.off('exit', skipCommit);
  verdict = code;
  if (!outputLost()) {
    process.exitCode = code;
    // This listener is added last, so it overrides any that the code under test has added.
    process.on('exit', () => (process.exitCode = outputLost() ? ExitCode.Internal : verdict!));
  }
  // A user's peer may have left a timer or socket open. Exit anyway, after output has drained.
  setTimeout(() => process.exit(), 1_000).unref();
  return code;
}

/** The stream for the output of `command`. Those that prompt the user write to `process.stdout` themselves. */
async function ownStdout(command: string | undefined): Promise<NodeJS.Process['stdout']> {
  if (command === 'step' || command === 'init') return process.stdout;
  if (command !== 'export' || protocolDescriptor() === process.stdout.fd) return reserveStdout();
  return (await import('./output/protocol.ts')).protocolOutput() as NodeJS.Process['stdout'];
}

function skipCommit(): void {
  process.exitCode = ExitCode.Skip;
}

/** The step timeout in seconds. A malformed value is rejected later, by the option's parser. */
function stepTimeoutSeconds(args: readonly string[]): number {
  try {
    return readStepTimeoutMs(args) / 1_000;
  } catch {
    return 0;
  }
}
