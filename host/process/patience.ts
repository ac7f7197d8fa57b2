/**
 * How long to wait for a program's answer. A failing run is repeated several times, in several
 * threads, before it is reported, so only the first timeout of a program takes its full time.
 */
import { getEnvironmentData } from 'node:worker_threads';
import { shareWithWorkers } from '../../lib/node/inheritance.ts';
import { programPatienceMs } from '../../lib/node/program-waits.ts';

/** Starting an interpreter can be slow on a loaded machine. */
const START_MS = 30_000;
/** After a timeout, a wait takes a tenth of its time, but at least this long. */
const SHORT_MS = 1_000;
/** The wait for a program that has timed out and never answered. It collects its error output. */
const SILENT_MS = 250;

/** Indices into the memory that all threads share. */
const HAS_ANSWERED = 0;
const HAS_TIMED_OUT = 1;

/** The keys whose memory this thread has allocated, as opposed to inherited. */
const ownKeys = new Set<string>();

export class Patience {
  readonly #ms: number;
  readonly #shared: Uint8Array;

  /** `program` identifies the program. Threads that start later share what is known about it. */
  constructor(program: string, patienceS: number) {
    const key = `raft-sim patience ${program}`;
    // A peer that a thread creates again may run a corrected program.
    if (ownKeys.has(key) || getEnvironmentData(key) === undefined) {
      shareWithWorkers(key, new Uint8Array(new SharedArrayBuffer(2)));
      ownKeys.add(key);
    }
    this.#shared = getEnvironmentData(key) as Uint8Array;
    this.#ms = 1_000 * patienceS;
  }

  /** The timeout of the next answer of a process. `isFirst` if it has not answered yet. */
  timeoutMs(isFirst: boolean): number {
    const ms = programPatienceMs() ?? Math.max(this.#ms, isFirst ? START_MS : 0);
    if (this.#shared[HAS_TIMED_OUT] === 0) return ms;
    if (this.#shared[HAS_ANSWERED] === 0) return SILENT_MS;
    return Math.min(ms, Math.max(ms / 10, SHORT_MS));
  }

  onAnswer(): void {
    this.#shared[HAS_ANSWERED] = 1;
  }

  onTimeout(): void {
    this.#shared[HAS_TIMED_OUT] = 1;
  }
}
