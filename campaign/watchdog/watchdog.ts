/**
 * Watches a worker at its task, and gives it up when it is stuck in one step for longer than the user has patience, or when a
 * run eats up the memory, which would end the whole process. A run that goes on is left alone, however long it takes. Off
 * while a debugger is attached.
 */
import { url } from 'node:inspector';
import { NONE } from '../../contract/peer.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { askWorker } from './inspector.ts';
import { lookAt, type Desk, type Whereabouts } from './status.ts';

/** How often it is looked at. Times are counted in looks: a machine that slept, or has no time for us, has none for workers. */
const LOOK_MS = 100;

/** Memory that one step, and one run, may use. V8 ends the process at a list of twice this size, long before its own limit. */
const MOST_MB_IN_STEP = 512;
const MOST_MB_IN_RUN = 1_536;
/** Growth of the whole process during a step of a worker that does not answer, perhaps because it only collects garbage. */
const MOST_MB_UNANSWERED = 1_024;

export const DEFAULT_PATIENCE_MS = 30_000;
let patienceMs = DEFAULT_PATIENCE_MS;

/** How long code under test may keep a worker busy with one step; 0: for ever. */
export function setPatience(ms: number): void {
  patienceMs = ms;
}

/** Calls `onLost` at most once, while the worker is stopped, which must be ended then. Returns what ends the vigil. */
export function keepVigil(desk: Desk, onLost: (loss: Loss) => void): () => void {
  if (patienceMs === 0) return () => {};
  const vigil = new Vigil(desk, onLost);
  const timer = setInterval(() => vigil.look(), LOOK_MS);
  return () => clearInterval(timer);
}

class Vigil {
  private readonly desk: Desk;
  private readonly onLost: (loss: Loss) => void;
  private last: ReturnType<typeof lookAt>;
  private quietMs = 0;
  /** Memory of the process when this run was last known to use little of it. */
  private residentMb = residentMb();
  /** The same when the present step began. */
  private beforeStepMb = this.residentMb;
  /** Stays so once the worker is lost. */
  private isAsking = false;

  constructor(desk: Desk, onLost: (loss: Loss) => void) {
    this.desk = desk;
    this.onLost = onLost;
    this.last = lookAt(desk);
  }

  look(): void {
    const now = lookAt(this.desk);
    // Before its first run a worker loads the code under test, which the main thread has done as well.
    const isSameRun = now.run >= 0 && now.run === this.last.run;
    const isSameStep = isSameRun && now.steps === this.last.steps;
    this.quietMs = isSameStep && url() === undefined ? this.quietMs + LOOK_MS : 0;
    this.last = now;
    if (!isSameRun) this.residentMb = residentMb();
    if (!isSameStep) this.beforeStepMb = residentMb();
    const isStuck = this.quietMs >= patienceMs;
    if (this.isAsking || url() !== undefined) return;
    if (isStuck || residentMb() - this.residentMb >= MOST_MB_IN_STEP) this.ask(isStuck);
  }

  private hasGrown(): boolean {
    return residentMb() - this.beforeStepMb >= MOST_MB_UNANSWERED;
  }

  private ask(isStuck: boolean): void {
    this.isAsking = true;
    const { threadId, run, steps } = this.last;
    askWorker(threadId, (where) => {
      const now = lookAt(this.desk);
      const isSameStep = now.run === run && now.steps === steps;
      const most = isSameStep ? MOST_MB_IN_STEP : MOST_MB_IN_RUN;
      if (where !== null && where.heapMb >= most) this.onLost({ stuckMs: null, where });
      else if (isSameStep && (isStuck || (where === null && this.hasGrown()))) {
        this.onLost({ stuckMs: this.quietMs, where });
      } else {
        this.isAsking = false;
        this.residentMb = residentMb();
      }
    });
  }
}

/** Reading it takes half as long as taking in what a worker has done, and each job of each worker asks for it. */
const FRESH_MS = 10;
let reading = { mb: 0, atMs: -Infinity };

function residentMb(): number {
  const atMs = performance.now();
  if (atMs - reading.atMs >= FRESH_MS) {
    reading = { mb: process.memoryUsage.rss() / 2 ** 20, atMs };
  }
  return reading.mb;
}

/** A run that never came back, or used up the memory: its worker had to be ended, and nothing is known of it. */

/** What whoever has more patience can do. */
export const PATIENCE_HINT = '--patience 5m waits longer, --patience 0s for ever.';

/** How a worker was lost. */
export interface Loss {
  /** How long it was stuck in one step; null: it used up the memory. */
  readonly stuckMs: number | null;
  /** null: it did not say. */
  readonly where: Whereabouts | null;
}

/** E_WORKER_LIMIT, for whoever cannot go on without the run. */
export class WorkerLost extends RaftSimError {
  /** The place of the run in its job; -1: none was under way. */
  readonly run: number;
  readonly loss: Loss;

  constructor(source: string, run: number, loss: Loss) {
    super('E_WORKER_LIMIT', {
      source,
      found: lossWords(loss),
      expected: 'steps that end',
      hint: PATIENCE_HINT,
    });
    this.run = run;
    this.loss = loss;
  }
}

/** `n3 still busy with 'timer' after 30 s, at /home/me/raft.ts:12:7`. */
export function lossWords({ stuckMs, where }: Loss): string {
  const [who, input] =
    where === null || where.server === NONE
      ? ['the code under test', '']
      : [`n${where.server}`, ` with '${where.input}'`];
  const did =
    stuckMs === null
      ? `out of memory${input}`
      : `still busy${input} after ${Math.round(stuckMs / 100) / 10} s`;
  const place = where === null || where.place === '' ? '' : `, at ${where.place}`;
  return `${who} ${did}${place}`;
}
