/** Helpers for commands that speak a protocol on stdin and stdout. */
import { Console } from 'node:console';
import { ZodError } from 'zod';
import { RaftSimError } from '../../lib/errors.ts';

/** Sends what the code under test logs to stderr, where it cannot garble the protocol. */
export function keepStdoutClean(): void {
  Object.assign(console, new Console(process.stderr));
}

/** Resolves when the client closes stdin. */
export function endOfInput(): Promise<void> {
  return new Promise((done) => process.stdin.once('end', done).once('close', done));
}

/** Formats an error for the client. */
export function errorText(error: unknown): string {
  if (error instanceof RaftSimError)
    return `${error.code}: ${error.message}. ${error.hint}`.trimEnd();
  if (error instanceof ZodError) {
    return `E_USAGE: ${error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; ')}`;
  }
  return `raft-sim failed, which is a bug: ${error instanceof Error ? error.stack : String(error)}`;
}
