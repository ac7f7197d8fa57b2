/**
 * The entry point of the thread that watches the main thread; `startMainWatchdog` starts it. Once a
 * second it reads the main thread's counters, and locates that thread if they have stopped.
 */
import { writeSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import { isStepTimeoutSuspended, programWaitTicks } from '../../lib/node/program-waits.ts';
import { askIfDebugged, locateMainThread } from './inspector.ts';

/** Each array holds one counter, which the main thread increments. */
export interface MonitorData {
  /** Ticks of a timer. They stop while the event loop is blocked. */
  readonly heartbeats: Int32Array;
  /** Steps that servers have started. */
  readonly steps: Int32Array;
  /** Lines printed. */
  readonly lines: Int32Array;
  readonly timeoutS: number;
  /** Whether to print a notice every few seconds while the main thread is busy and silent. */
  readonly showsProgress: boolean;
}

const { heartbeats, steps, lines, timeoutS, showsProgress } = workerData as MonitorData;

/** Returns a function to call once a second. It returns how long `counters` have not changed. */
function idleTimer(...counters: readonly Int32Array[]): () => number {
  let last = '';
  let seconds = 0;
  return () => {
    const now = counters.map((counter) => Atomics.load(counter, 0)).join(' ');
    seconds = now === last ? seconds + 1 : 0;
    last = now;
    return seconds;
  };
}

function printProgress(seconds: number): void {
  const count = Atomics.load(steps, 0);
  const digits = String(count).replaceAll(/\B(?=(?:[0-9]{3})+$)/g, ',');
  const done = count === 0 ? '' : `; servers have taken ${digits} steps`;
  try {
    // process.stderr would go through the main thread, which is blocked.
    writeSync(2, `raft-sim: running for ${seconds} s${done}\n`);
  } catch {
    // A closed stderr must not stop the watchdog.
  }
}

const silentSeconds = idleTimer(heartbeats, lines);
// A wait for a program has its own timeout.
const stuckSeconds = idleTimer(heartbeats, steps, programWaitTicks);

/** A debugger may attach at any time, so this is asked again at each timeout. */
let isDebugged = false;
/** Locating may take longer than a timeout, and a second session would disturb the first. */
let isLocating = false;

setInterval(() => {
  if (isStepTimeoutSuspended()) return;
  const silent = silentSeconds();
  if (showsProgress && !isDebugged && silent % 5 === 2) printProgress(silent);
  const stuck = stuckSeconds();
  if (isLocating || stuck === 0 || stuck % Math.ceil(timeoutS) !== 0) return;
  askIfDebugged((answer) => {
    isDebugged = answer;
    // The main thread decides while it answers whether to exit. If it does not, ask again later.
    if (isDebugged || isLocating) return;
    isLocating = true;
    locateMainThread(() => void (isLocating = false));
  });
}, 1_000);
