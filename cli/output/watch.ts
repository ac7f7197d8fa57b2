/** The environment of a long-running command: a clock, graceful interruption and a progress bar. */
import { stopSideThread } from '../../campaign/engine/side-thread.ts';
import type { ExitCode } from './exit-codes.ts';
import { createProgress, nowMs, type ProgressOptions } from './progress.ts';
import { catchSignals } from './signals.ts';
import type { Terminal } from './terminal.ts';

export interface ProgressHost<P> {
  /** A monotonic clock. */
  readonly nowMs: () => number;
  /** Aborted when a signal requests an early stop. */
  readonly interrupt: AbortSignal;
  readonly onProgress: (progress: P) => void;
  /** Clears the progress bar for other output. The next update redraws it. */
  pause(): void;
}

/** How the progress bar presents progress `P`. */
export type Display<P> = Pick<ProgressOptions<P>, 'share' | 'describe' | 'quietMs'>;

/** Runs `work` with a progress bar. Returns its exit code, or that of a signal received. */
export async function withProgress<P>(
  terminal: Terminal,
  display: Display<P>,
  work: (watch: ProgressHost<P>) => Promise<ExitCode>,
): Promise<ExitCode> {
  const progress = createProgress<P>({
    terminal,
    isTTY: process.stderr.isTTY,
    nowMs,
    ...display,
  });
  const pause = (): void => progress.pause();
  const signals = catchSignals(terminal, pause);
  const { interrupt } = signals;
  try {
    const onProgress = (state: P): void => progress.update(state);
    const code = await work({ nowMs, interrupt, onProgress, pause });
    return signals.exitCode() ?? code;
  } finally {
    pause();
    await stopSideThread();
    signals.release();
  }
}
