/** How `node:fs` in a realm reaches the volume of its server. It gets this from `raftSim.files()`. */
import type { Result, Syscall } from '../../sim/files/syscalls.ts';

/** A result may hold objects of the host. `fs` reads them, and passes none on to the guest. */
export interface FilePort {
  /** Performs a call that blocks the server. */
  callSync(call: Syscall): Result;
  /** Performs a call in the background. The promise belongs to the realm, and never rejects. */
  callAsync(call: Syscall): Promise<Result>;
  /** The tag for all system calls of one function of `fs`. It is taken when the guest calls that. */
  site(): string | undefined;
  /** Loads modules/fs-streams.ts. Each server has its own, because they extend its `EventEmitter`. */
  streams?: () => unknown;
}
