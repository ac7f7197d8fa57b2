/**
 * Where a worker thread can be seen at its task, also when it is too busy to answer: memory that it shares with the main
 * thread.
 */
import { getHeapStatistics } from 'node:v8';
import { threadId } from 'node:worker_threads';
import { NONE, type PeerId } from '../../contract/peer.ts';
import { countStepsIn, codeUnderWay } from '../../sim/peer/purity-guard.ts';
import { thrownAt } from '../../sim/peer/thrown.ts';
import { answerQuestions } from './inspector.ts';

/** Places in a desk. */
const THREAD = 0;
const RUN = 1;
const STEPS = 2;

export type Desk = Int32Array;

/** What a worker is at. */
export interface AtWork {
  /** 0: nobody has begun. */
  readonly threadId: number;
  /** The place of the run under way in its job; -1: none is. */
  readonly run: number;
  /** Changes as long as the run goes on. */
  readonly steps: number;
}

let mine: Desk = new Int32Array(3);

/** For a task that no worker has begun. */
export function newDesk(): Desk {
  const desk = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  desk[RUN] = -1;
  return desk;
}

let isAnswering = false;

/** In the worker that begins the task. */
export function sitDownAt(desk: Desk): void {
  if (!isAnswering) answerQuestions();
  isAnswering = true;
  mine = desk;
  countStepsIn(desk.subarray(STEPS));
  desk[THREAD] = threadId;
}

/** In the worker, before each run: its place in the job. */
export function beginRun(place: number): void {
  mine[RUN] = place;
}

/** In the main thread. */
export function lookAt(desk: Desk): AtWork {
  const [threadOf, run, steps] = [THREAD, RUN, STEPS].map((at) => Atomics.load(desk, at));
  return { threadId: threadOf!, run: run!, steps: steps! };
}

/** Where code under test is that does not come back: told by the thread in which it runs, once that has been stopped. */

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
