/**
 * Keeps the code under test out of the stream of a protocol server or an export. Loggers, native code and
 * child processes write to descriptor 1 directly, and Node cannot move a descriptor. So the command runs
 * in a child process whose stdout is stderr, and which has the real stdout as another descriptor.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';

/** Tells the child that it is one. */
const MARKER = 'RAFTSIM_PROTOCOL_CHILD';
const STDOUT_IN_CHILD = 3;

let descriptor = 1;

/** The file descriptor that the client reads. */
export function protocolDescriptor(): number {
  return descriptor;
}

/**
 * Runs this command line in a child process, and returns its exit code. In that child it returns
 * null, and the caller runs the command.
 */
export async function serveInChild(): Promise<number | null> {
  if (process.env[MARKER] !== undefined) {
    delete process.env[MARKER];
    descriptor = STDOUT_IN_CHILD;
    return null;
  }
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    env: { ...process.env, [MARKER]: '1' },
    stdio: [0, 2, 2, 1],
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => child.kill(signal));
  }
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signal];
}
