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
export const LONGEST_US: Us = 3_600_000_000;

/**
 * Creates the environment of `server`, or of a client if that is NONE. `guard` runs a task and
 * handles its errors.
 */
export function labEnv(
  world: EnvWorld,
  server: PeerId,
  random: LabRandom,
  guard: (task: () => Promise<void>) => Promise<void>,
): LabEnv {
  return {
    nowMs: () => {
      checkTurn();
      return world.nowMs();
    },
    sleep: (ms) => {
      checkTurn();
      return world.sleep(checkPause(ms), server);
    },
    int: (n) => {
      checkTurn();
      return random.int(checkRange(n));
    },
    go: (task) => {
      checkTurn();
      void guard(task);
    },
  };
}

/** As in Go, a negative duration counts as 0. */
function checkPause(ms: number): number {
  if (typeof ms === 'number' && !Number.isNaN(ms))
    return Math.min(Math.max(0, ms), LONGEST_US / 1000);
  throw new TypeError(`sleep was called with ${String(ms)}, not with milliseconds`);
}

function checkRange(n: number): number {
  if (Number.isInteger(n) && n >= 1 && n <= 4_294_967_296) return n;
  throw new RangeError(`int was called with ${String(n)}, not with an integer from 1 to 2^32`);
}

/** An unbuffered channel to a user-written service. `send` waits until the message is received. */
export class Channel implements ApplyChannel {
  private readonly sent: { readonly message: ApplyMsg; readonly taken: () => void }[] = [];
  private readonly takers: ((message: ApplyMsg) => void)[] = [];
  private readonly onTake: (message: ApplyMsg) => void;

  constructor(onTake: (message: ApplyMsg) => void) {
    this.onTake = onTake;
  }

  send(message: ApplyMsg): Promise<void> {
    checkTurn();
    return new Promise((taken) => {
      this.sent.push({ message, taken });
      this.handOver();
    });
  }

  receive(): Promise<ApplyMsg> {
    checkTurn();
    return new Promise((take) => {
      this.takers.push(take);
      this.handOver();
    });
  }

  private handOver(): void {
    if (this.sent.length === 0 || this.takers.length === 0) return;
    const { message, taken } = this.sent.shift()!;
    this.onTake(message);
    this.takers.shift()!(message);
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
export function checkTurn(): void {
  if (codeUnderWay() !== null) return;
  throw new HostWaitError(
    'awaited a timer, a file or something else of the host; await env.sleep, calls and applyCh.send only, so that runs can be replayed',
  );
}
