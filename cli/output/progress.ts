/** Shows progress on stderr: a bar on a terminal, and otherwise a line every few seconds. */
import type { SingleBar } from 'cli-progress';
import { formatDuration } from './format.ts';
import type { Terminal } from './terminal.ts';
import type * as CliProgress from 'cli-progress';
import { loadOnDemand } from '../../lib/node/on-demand.ts';

const cliProgress = (): typeof CliProgress => loadOnDemand('cli-progress') as typeof CliProgress;

const LINE_EVERY_MS = 5_000;

export interface ProgressDisplay<P> {
  update(progress: P): void;
  /** Hides the display for other output, until the next update. */
  pause(): void;
}

export interface ProgressOptions<P> {
  readonly terminal: Terminal;
  readonly isTTY: boolean;
  nowMs(): number;
  /** The fraction that is done. Values above 1 count as 1. */
  share(progress: P, elapsedMs: number): number;
  /** The progress as text. */
  describe(progress: P, elapsedMs: number): string;
  /** The delay before anything is shown. By default a bar starts at once, and lines after 5 s. */
  readonly quietMs?: number;
}

export function createProgress<P>(options: ProgressOptions<P>): ProgressDisplay<P> {
  return options.isTTY ? barDisplay(options) : lineDisplay(options);
}

/** Prints lines and no bar, for work of unknown length. Returns the function that takes each update. */
export function progressLines<P>(
  terminal: Terminal,
  describe: (progress: P) => string,
): (progress: P) => void {
  const display = lineDisplay({ terminal, nowMs, describe });
  return (progress) => display.update(progress);
}

function barDisplay<P>(options: ProgressOptions<P>): ProgressDisplay<P> {
  const startMs = options.nowMs();
  let bar: SingleBar | null = null;
  return {
    update(progress): void {
      if (options.nowMs() - startMs < (options.quietMs ?? 0)) return;
      if (bar === null) {
        bar = new (cliProgress().SingleBar)({
          format: '{bar} {percentage}%  {text}',
          barsize: 20,
          stream: process.stderr,
          clearOnComplete: true,
          hideCursor: true,
          // Despite its name, this cuts the line at the terminal's width.
          linewrap: true,
          fps: 5,
        });
        bar.start(1_000, 0, { text: '' });
      }
      const elapsedMs = options.nowMs() - startMs;
      const done = Math.round(1_000 * Math.min(1, options.share(progress, elapsedMs)));
      bar.update(done, { text: options.describe(progress, elapsedMs) });
    },
    pause(): void {
      bar?.stop();
      bar = null;
    },
  };
}

function lineDisplay<P>(options: Omit<ProgressOptions<P>, 'isTTY' | 'share'>): ProgressDisplay<P> {
  const startMs = options.nowMs();
  let lastMs = startMs - LINE_EVERY_MS + (options.quietMs ?? LINE_EVERY_MS);
  return {
    update(progress): void {
      const now = options.nowMs();
      if (now - lastMs < LINE_EVERY_MS) return;
      lastMs = now;
      options.terminal.err(
        `${formatDuration(now - startMs)}: ${options.describe(progress, now - startMs)}`,
      );
    },
    pause(): void {
      // Lines do not interfere with other output.
    },
  };
}

/** Names a stage that has no measure of progress, every few seconds until the returned function is called. */
export function showStage(terminal: Terminal, stage: string): () => void {
  const startMs = nowMs();
  const print = (): void => terminal.err(`${formatDuration(nowMs() - startMs)}: ${stage}`);
  const timer = setInterval(print, LINE_EVERY_MS).unref();
  return () => clearInterval(timer);
}

/** A monotonic clock in milliseconds, for campaigns and progress displays. Runs never read it. */
export function nowMs(): number {
  return performance.now();
}
