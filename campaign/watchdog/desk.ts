/**
 * Where a worker thread can be seen at its task, also when it is too busy to answer: memory that it shares with the main
 * thread.
 */
import { threadId } from 'node:worker_threads';
import { countStepsIn } from '../../sim/peer/purity-guard.ts';
import { answerQuestions } from './question.ts';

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
