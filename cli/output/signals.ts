/** Handles SIGINT and SIGTERM during a long command. */
import { ExitCode } from './exit-codes.ts';
import type { Terminal } from './terminal.ts';

export interface Signals {
  readonly interrupt: AbortSignal;
  /** The exit code for the signal that was received, if any. */
  exitCode(): ExitCode | undefined;
  release(): void;
}

/** The first signal ends the campaign with its summary. A second one ends the process at once. */
export function catchSignals(terminal: Terminal, tidyUp: () => void): Signals {
  const controller = new AbortController();
  let code: ExitCode | undefined;
  const onSignal = (signal: NodeJS.Signals): void => {
    const next = signal === 'SIGINT' ? ExitCode.Interrupted : ExitCode.Terminated;
    tidyUp();
    if (code !== undefined) process.exit(next);
    code = next;
    terminal.err('raft-sim: stopping after the current runs; interrupt again to stop now');
    controller.abort();
  };
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  return {
    interrupt: controller.signal,
    exitCode: () => code,
    release(): void {
      process.off('SIGINT', onSignal);
      process.off('SIGTERM', onSignal);
    },
  };
}
