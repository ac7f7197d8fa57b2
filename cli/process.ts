/** The process around a command: its exit code, uncaught errors and the hang detector. */
import { BISECT } from './commands/bisect/exit-code.ts';
import { patienceMsOf } from './options/setup.ts';
import { runProgram } from './program.ts';
import { ExitCode, exitCodeFor } from './output/exit-codes.ts';
import { createTerminal, outputLost } from './output/terminal.ts';
import { watchForHangs } from './terminal/watchdog.ts';
import { strayError } from '../campaign/engine/stray-errors.ts';
import { printable, printableLines } from '../lib/errors.ts';

/** Exit codes that we end the process with ourselves before there is a verdict. */
const OWN: readonly number[] = [
  ExitCode.Limit,
  ExitCode.Internal,
  ExitCode.Interrupted,
  ExitCode.Terminated,
];

/** Runs the command line `args` and sets the exit code. Call it once per process. */
export async function runProcess(args: readonly string[]): Promise<void> {
  const command = `raft-sim ${args.join(' ')}`;
  let verdict: ExitCode | null = null;

  // Code under test that ends the process, or waits for what never comes, must not pass for a run without a failure.
  process.on('exit', (code) => {
    if (verdict !== null || OWN.includes(code)) return;
    process.exitCode = ExitCode.Limit;
    process.stderr.write(
      `raft-sim: ${printable(command)}: there is no verdict. The code under test ended the process, or awaits a promise that never settles.\n`,
    );
  });

  // Not process.exit: what was printed may still be on its way.
  process.on('uncaughtException', (error) => {
    const stray = strayError(error, command);
    if (stray !== null) {
      process.stderr.write(`raft-sim: ${stray.code}: ${stray.message}\n`);
      verdict = exitCodeFor(stray);
      process.exit(verdict);
    }
    // The default exit code would be 1, which says that a property was violated.
    process.stderr.write(
      `raft-sim: internal error. This is a bug in raft-sim.\n${printableLines(error.stack ?? String(error))}\n`,
    );
    process.exit(ExitCode.Internal);
  });

  // Whatever else ends the process, git must not take it for a bad commit.
  if (args[0] === BISECT) process.on('exit', skipCommit);

  const stopWatching = watchForHangs(command, patienceOf(args));
  const code = await runProgram(createTerminal(), args, process.env);
  stopWatching();
  process.off('exit', skipCommit);
  verdict = code;
  if (!outputLost()) {
    process.exitCode = code;
    // The last word, behind listeners of the code under test.
    process.on('exit', () => (process.exitCode = outputLost() ? ExitCode.Internal : verdict!));
  }
  // A peer of the user's may have left a timer or socket behind, which would keep us waiting for nothing.
  setTimeout(() => process.exit(), 1_000).unref();
}

function skipCommit(): void {
  process.exitCode = ExitCode.Skip;
}

/** In seconds. What is no duration is for the command line to refuse. */
function patienceOf(args: readonly string[]): number {
  try {
    return patienceMsOf(args) / 1_000;
  } catch {
    return 0;
  }
}
