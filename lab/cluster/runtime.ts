/** What lab-style servers and clients use in place of Go's runtime: `env` and the apply channel. */
import type { PeerId, Us } from '../../contract/peer.ts';
import { codeUnderWay } from '../../sim/peer/purity-guard.ts';
import type { LabEnv, ApplyMsg, ApplyChannel } from '../api/api.ts';
import type { LabRandom } from '../api/cluster.ts';

export interface EnvWorld {
  nowMs(): number;
  sleep(ms: number, server?: PeerId): Promise<void>;
}

/** The upper bound on a run's duration. No test comes close to it. */
export const MAX_RUN_US: Us = 3_600_000_000;

/**
 * Creates the environment of `server`, or of a client if that is NONE. `guard` runs a task and
 * handles its errors.
 */
export function createLabEnv(
  world: EnvWorld,
  server: PeerId,
  random: LabRandom,
  guard: (task: () => Promise<void>) => Promise<void>,
): LabEnv {
  return {
    nowMs: () => {
      checkResumedBySimulator();
      return world.nowMs();
    },
    sleep: (ms) => {
      checkResumedBySimulator();
      return world.sleep(checkPause(ms), server);
    },
    int: (n) => {
      checkResumedBySimulator();
      return random.int(checkRange(n));
    },
    go: (task) => {
      checkResumedBySimulator();
      void guard(task);
    },
  };
}

/** As in Go, a negative duration counts as 0. */
export function checkPause(ms: number): number {
  if (typeof ms === 'number' && !Number.isNaN(ms))
    return Math.min(Math.max(0, ms), MAX_RUN_US / 1000);
  throw new TypeError(`sleep was called with ${String(ms)}, not with milliseconds`);
}

/** Throws RangeError unless `env.int` accepts `n`. */
export function checkRange(n: number): number {
  if (Number.isInteger(n) && n >= 1 && n <= 4_294_967_296) return n;
  throw new RangeError(`int was called with ${String(n)}, not with an integer from 1 to 2^32`);
}

/** An unbuffered channel to a user-written service. `send` waits until the message is received. */
export class Channel implements ApplyChannel {
  private readonly sent: { readonly message: ApplyMsg; readonly taken: () => void }[] = [];
  private readonly receivers: ((message: ApplyMsg) => void)[] = [];
  private readonly onReceive: (message: ApplyMsg) => void;

  constructor(onTake: (message: ApplyMsg) => void) {
    this.onReceive = onTake;
  }

  send(message: ApplyMsg): Promise<void> {
    checkResumedBySimulator();
    return new Promise((taken) => {
      this.sent.push({ message, taken });
      this.rendezvous();
    });
  }

  receive(): Promise<ApplyMsg> {
    checkResumedBySimulator();
    return new Promise((take) => {
      this.receivers.push(take);
      this.rendezvous();
    });
  }

  private rendezvous(): void {
    if (this.sent.length === 0 || this.receivers.length === 0) return;
    const { message, taken } = this.sent.shift()!;
    this.onReceive(message);
    this.receivers.shift()!(message);
    taken();
  }
}

/**
 * Thrown when a peer has awaited a host timer, a file or similar. The virtual time at which it
 * resumes would depend on the machine.
 */
export class HostWaitError extends Error {
  override readonly name = 'HostWaitError';
}

/** Throws if the calling code was resumed by the host instead of the simulation. */
export function checkResumedBySimulator(): void {
  if (codeUnderWay() !== null) return;
  throw new HostWaitError(
    'awaited a timer, a file or something else of the host; await env.sleep, calls and applyCh.send only, so that runs can be replayed',
  );
}
