/** Where code under test is that does not come back: told by the thread in which it runs, once that has been stopped. */
import { getHeapStatistics } from 'node:v8';
import { NONE, type PeerId } from '../../contract/peer.ts';
import { codeUnderWay } from '../../sim/peer/purity-guard.ts';
import { thrownAt } from '../../sim/peer/thrown.ts';

/** Plain data. */
export interface Whereabouts {
  /** The server whose code is running, or NONE. */
  readonly server: PeerId;
  /** What it was given: the type of an input, `init`, or `task` for code that awaits. */
  readonly input: string;
  /** The line of the user's code, `/home/me/raft.ts:12:7`; empty if that is not known. */
  readonly place: string;
  /** Memory that the thread's JavaScript uses. */
  readonly heapMb: number;
}

/** `here`: an error made where this thread was stopped. */
export function whereaboutsAt(here: unknown): Whereabouts {
  const code = codeUnderWay();
  return {
    server: code?.peer ?? NONE,
    input: code?.input ?? '',
    place: thrownAt(here),
    heapMb: Math.round(getHeapStatistics().used_heap_size / 2 ** 20),
  };
}
