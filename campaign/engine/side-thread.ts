/** The one worker thread that a process keeps for runs beside its campaigns. */
import { takeThreads } from './spare-threads.ts';
import type { Threads } from './threads.ts';

let side: Threads<object> | undefined;

/**
 * The thread for runs beside a campaign: frozen repeats, and the reruns of a failure. They share it
 * because loading a peer takes longer than most of them. It does not keep the process alive.
 */
export function sideThread<T extends object>(): Threads<T> {
  return (side ??= takeThreads('side', 1));
}

/** Terminates the side thread, and the programs that it has started. */
export async function stopSideThread(): Promise<void> {
  const stopped = side?.destroy();
  side = undefined;
  await stopped;
}
