/** Helpers for commands that speak a protocol on stdin and stdout. */
import { Writable } from 'node:stream';
import { ZodError } from 'zod';
import { RaftSimError, systemErrorCode } from '../../lib/errors.ts';
import { writeAll } from '../../project/files/artefact.ts';
import { protocolDescriptor } from './protocol-process.ts';

/** The stream to the client. Writes are synchronous, so none is lost when the process exits. */
export function protocolOutput(): Writable {
  return new Writable({
    decodeStrings: false,
    write(text: string, _encoding, done) {
      try {
        writeAll(protocolDescriptor(), text);
      } catch (error) {
        // The client has gone, and the end of its input ends the server.
        if (systemErrorCode(error) !== 'EPIPE') return done(error as Error);
      }
      done();
    },
  });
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
