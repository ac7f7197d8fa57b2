/** This thread's half of the keeper of processes: asks the other thread, and waits for what it says. */
import {
  MessageChannel,
  receiveMessageOnPort,
  Worker,
  type MessagePort,
} from 'node:worker_threads';
import { KEEPER } from './keeper-thread.ts';

export interface Start {
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** File descriptors. */
  readonly stdin: number;
  readonly stdout: number;
}

/** How a process ended. */
export interface End {
  readonly code: number | null;
  readonly signal: string | null;
  /** It was killed because it did not answer. */
  readonly isLate: boolean;
  /** The last of what it wrote there. */
  readonly stderr: string;
}

/** Places in the memory that both threads share. */
const NEWS = 0;
const ASKED = 1;
const ASKS = 2;
const PATIENCE = 3;

export class Keeper {
  readonly #shared = new Int32Array(new SharedArrayBuffer(16));
  readonly #port: MessagePort;

  constructor() {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    const workerData = { port: port2, shared: this.#shared };
    const thread = new Worker(KEEPER, {
      eval: true,
      workerData,
      transferList: [port2],
      execArgv: [],
    });
    thread.unref();
  }

  /** Returns the number of the new process, or why there is none: `ENOENT`. */
  start(start: Start): { readonly pid: number } | { readonly refused: string } {
    this.#tell({ start });
    return this.#hear() as { readonly pid: number } | { readonly refused: string };
  }

  /** How a process ended that has closed its output. */
  bury(pid: number): End {
    this.#tell({ bury: pid });
    return this.#hear() as End;
  }

  /** Ends a process that nobody needs any more. */
  stop(pid: number): void {
    this.#tell({ stop: pid });
  }

  /** This thread waits for an answer of the process from now on; after `patienceS` seconds the process is killed. */
  asks(pid: number, patienceS: number): void {
    Atomics.store(this.#shared, PATIENCE, patienceS);
    Atomics.add(this.#shared, ASKS, 1);
    Atomics.store(this.#shared, ASKED, pid);
  }

  answered(): void {
    Atomics.store(this.#shared, ASKED, 0);
  }

  #tell(message: object): void {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
    this.#port.postMessage(message);
  }

  #hear(): unknown {
    for (;;) {
      const news = Atomics.load(this.#shared, NEWS);
      const heard = receiveMessageOnPort(this.#port);
      if (heard !== undefined) return heard.message;
      Atomics.wait(this.#shared, NEWS, news, 1_000);
    }
  }
}

let keeper: Keeper | undefined;

/** The one of this thread. */
export function theKeeper(): Keeper {
  return (keeper ??= new Keeper());
}
