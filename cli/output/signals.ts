/** Handles SIGINT and SIGTERM during a long command. */
import { setAbandoned } from '../../campaign/watchdog/watchdog.ts';
import { ExitCode } from './exit-codes.ts';
import type { Terminal } from './terminal.ts';

export interface Signals {
  /** Its reason is the exit code. */
  readonly interrupt: AbortSignal;
  /** The exit code for the signal that was received, if any. */
  exitCode(): ExitCode | undefined;
  release(): void;
}

/** How long workers may continue after a signal. One that hangs would otherwise delay the end. */
const GRACE_MS = 2_000;

/** The first signal ends the campaign with its summary. A second one ends the process at once. */
export function catchSignals(terminal: Terminal, tidyUp: () => void): Signals {
  const controller = new AbortController();
  let code: ExitCode | undefined;
  let grace: NodeJS.Timeout | undefined;
  const onSignal = (signal: NodeJS.Signals): void => {
    const next = signal === 'SIGINT' ? ExitCode.Interrupted : ExitCode.Terminated;
    tidyUp();
    if (code !== undefined) {
      // The process cannot exit before its workers have.
      setAbandoned(true);
      process.exit(next);
    }
    grace = setTimeout(() => setAbandoned(true), GRACE_MS);
    code = next;
    terminal.err('raft-sim: stopping after the current runs; interrupt again to stop now');
    controller.abort(next);
  };
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  return {
    interrupt: controller.signal,
    exitCode: () => code,
    release(): void {
      clearTimeout(grace);
      setAbandoned(false);
      process.off('SIGINT', onSignal);
      process.off('SIGTERM', onSignal);
    },
  };
}
