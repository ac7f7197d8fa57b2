/** The code that hosts have loaded in this thread. Stored results depend on it. */

/** Code that reads nothing but its inputs. */
interface IsolatedCode {
  /** Lists its sources. It may be slow. */
  readonly files: () => readonly string[];
}

/** A program, which may read any file and any variable. */
export interface HostedProgram {
  readonly command: readonly string[];
  readonly directory: string;
}

/** By the path or the command of the code. */
export const hostedCode = new Map<string, IsolatedCode | HostedProgram>();

/** The key in {@link hostedCode} of a peer's own code, by the peer's traits or else its name, which its wrappers share. */
export const hostedKeys = new Map<object | string, string>();

/** The state of a server whose code has tasks of its own, such as goroutines. */
export abstract class HostedTasks {
  /** Describes where they wait, without changing the run. */
  abstract waits(): readonly string[];
}
