/** A child process that answers each line with one line, called synchronously. */
import { spawnSync } from 'node:child_process';
import {
  closeSync,
  fstatSync,
  ftruncateSync,
  mkdtempSync,
  openSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RaftSimError } from '../../lib/errors.ts';
import { crashError, ProgramError, truncate } from '../lines/program-error.ts';
import type { Program } from '../lines/program-pool.ts';
import { limitInlining } from './inlining.ts';
import type { Patience } from './patience.ts';
import { getSupervisor } from './supervisor.ts';

export interface Command {
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly patience: Patience;
}

/** No legitimate answer, or error output of one step, comes near this size. */
const MAX_BYTES = 64 * 1024 * 1024;
const TRIM_EVERY = 256;
const LINE_END = 10;
const chunk = Buffer.allocUnsafe(64 * 1024);

/** What the program produced instead of one line. */
type BadAnswer =
  /** The program exited or was killed. `half` is the incomplete line that it had written. */
  | { readonly kind: 'end'; readonly half: string }
  | { readonly kind: 'invalid'; readonly message: string };

export class ChildProgram implements Program {
  isOpen = true;
  readonly #pid: number;
  readonly #into: number;
  readonly #from: number;
  /**
   * The process's stderr. Unlike a pipe, a file never blocks the writer, and it holds exactly the
   * output of a step when the answer arrives.
   */
  readonly #errors: number;
  readonly #patience: Patience;
  /** The error output that was last removed from that file. */
  #earlier = '';
  #answers = 0;

  /** Throws RaftSimError E_USAGE if there is no such program. */
  constructor({ command, cwd, env, patience }: Command) {
    const { input, output, errors } = makeStreams();
    this.#into = input.into;
    this.#from = output.from;
    this.#errors = errors;
    const stdio = { stdin: input.from, stdout: output.into, stderr: errors };
    const started = getSupervisor().start({ command, cwd, env, maxStderr: MAX_BYTES, ...stdio });
    // Only the child may hold these ends, so that they close when it exits.
    closeSync(stdio.stdin);
    closeSync(stdio.stdout);
    if ('refused' in started) {
      this.#closePipes();
      closeSync(errors);
      throw new RaftSimError('E_USAGE', {
        source: 'processPeer',
        path: 'command',
        found: `'${command.join(' ')}', which does not start in ${cwd} (${started.refused})`,
        expected: 'a program that is installed, and its arguments',
      });
    }
    this.#pid = started.pid;
    this.#patience = patience;
  }

  ask(line: string): string {
    // Reading stderr costs a system call, so output that nobody takes is removed only now and then.
    if (this.#answers % TRIM_EVERY === TRIM_EVERY - 1) {
      this.#earlier = this.#takeErrors() || this.#earlier;
      limitInlining();
    }
    const supervisor = getSupervisor();
    supervisor.startTimeout(this.#pid, this.#patience.timeoutMs(this.#answers === 0));
    let answer: string | BadAnswer;
    try {
      answer = this.#write(line) ? this.#read() : { kind: 'end', half: '' };
    } finally {
      supervisor.stopTimeout();
    }
    if (typeof answer !== 'string') throw this.#fail(line, answer);
    if (this.#answers++ === 0) this.#patience.onAnswer();
    return answer;
  }

  takeOutput(): string {
    this.#earlier = this.#takeErrors();
    return this.#earlier;
  }

  stop(): void {
    if (!this.isOpen) return;
    this.#closePipes();
    closeSync(this.#errors);
    getSupervisor().stop(this.#pid);
  }

  /** Stops the process because of its answer to `line`, and returns the error to throw. */
  #fail(line: string, answer: BadAnswer): ProgramError {
    if (answer.kind === 'invalid') {
      const error = new ProgramError(answer.message, line, this.#takeErrors());
      this.stop();
      return error;
    }
    this.#closePipes();
    const { code, signal, killedFor } = getSupervisor().wait(this.#pid);
    // A program that fails just after an answer may have printed its reason during that step.
    const stderr = this.#takeErrors() || this.#earlier;
    closeSync(this.#errors);
    const half = answer.half === '' ? '' : `, with half a line written: ${truncate(answer.half)}`;
    // The output of a hanging program depends on the machine, so the message omits it.
    if (killedFor === 'time') {
      this.#patience.onTimeout();
      const hint = 'it must answer every line with one line, and then flush its output';
      return new ProgramError(
        `did not answer in time and was killed${half}; ${hint}`,
        line,
        stderr,
      );
    }
    if (killedFor === 'stderr') {
      const message = `wrote more than ${MAX_BYTES} bytes to stderr and was killed`;
      return new ProgramError(message, line, stderr);
    }
    const how = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
    return crashError(`${how} instead of answering${half}`, line, stderr);
  }

  #closePipes(): void {
    this.isOpen = false;
    closeSync(this.#into);
    closeSync(this.#from);
  }

  /** Returns false if the process has closed its input. */
  #write(line: string): boolean {
    // A UTF-16 code unit takes at most three bytes.
    const fits = 3 * line.length < chunk.length;
    const bytes = fits ? chunk : Buffer.allocUnsafe(Buffer.byteLength(line) + 1);
    let length = bytes.write(line);
    bytes[length++] = LINE_END;
    try {
      // A blocking write is incomplete only if a signal interrupts it.
      for (let at = 0; at < length;) at += writeSync(this.#into, bytes, at, length - at);
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EPIPE') return false;
      throw error;
    }
  }

  #read(): string | BadAnswer {
    const parts: Buffer[] = [];
    for (let length = 0; length < MAX_BYTES;) {
      const count = readSync(this.#from, chunk, 0, chunk.length, null);
      if (count === 0) return { kind: 'end', half: Buffer.concat(parts).toString() };
      let text: string | undefined;
      if (chunk[count - 1] === LINE_END && length === 0) text = chunk.toString('utf8', 0, count);
      else {
        const piece = Buffer.from(chunk.subarray(0, count));
        parts.push(piece);
        length += count;
        if (!piece.includes(LINE_END)) continue;
        text = Buffer.concat(parts).toString();
      }
      const end = text.indexOf('\n');
      if (end === text.length - 1) return text.slice(0, end);
      const [first = '', second = ''] = text.split('\n', 2).map((each) => truncate(each));
      const lines = `the first is ${first}, the second is ${second}`;
      return { kind: 'invalid', message: `answered one line with several; ${lines}` };
    }
    return { kind: 'invalid', message: `answered with ${MAX_BYTES} bytes and no end of line` };
  }

  /** Returns and removes the error output so far. A long one is cut in the middle. */
  #takeErrors(): string {
    const read = (position: number): string =>
      chunk.toString('utf8', 0, readSync(this.#errors, chunk, 0, chunk.length, position));
    const count = readSync(this.#errors, chunk, 0, chunk.length, 0);
    if (count === 0) return '';
    let text = chunk.toString('utf8', 0, count);
    if (count === chunk.length) {
      const omitted = fstatSync(this.#errors).size - 2 * count;
      text += omitted > 0 ? `\n(${omitted} bytes omitted)\n${read(count + omitted)}` : read(count);
    }
    ftruncateSync(this.#errors, 0);
    return text;
  }
}

/** The write end (`into`) and the read end (`from`) of a pipe, as file descriptors. */
interface Pipe {
  readonly into: number;
  readonly from: number;
}

/**
 * Creates the standard streams of a process. Throws RaftSimError E_FILE if `mkfifo` is missing or
 * fails.
 *
 * Node's child process pipes do not block: a read gives EAGAIN until the event loop turns, and a
 * step cannot wait for that. A named pipe opened as a file blocks on every POSIX system.
 */
function makeStreams(): { input: Pipe; output: Pipe; errors: number } {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-'));
  try {
    const paths = [join(folder, 'stdin'), join(folder, 'stdout')] as const;
    const { status, stderr, error } = spawnSync('mkfifo', paths, { encoding: 'utf8' });
    if (status !== 0) {
      throw new RaftSimError('E_FILE', {
        source: folder,
        found: `that mkfifo failed: ${error?.message ?? stderr.trim()}`,
        expected: 'a system that makes named pipes, such as Linux or macOS',
      });
    }
    const errors = openSync(join(folder, 'stderr'), 'a+');
    return { input: openPipe(paths[0]), output: openPipe(paths[1]), errors };
  } finally {
    // The files stay open after their names are removed.
    rmSync(folder, { recursive: true, force: true });
  }
}

function openPipe(path: string): Pipe {
  // Opening one end blocks until the other is open. A read-write descriptor counts as both.
  const both = openSync(path, 'r+');
  const pipe = { from: openSync(path, 'r'), into: openSync(path, 'w') };
  closeSync(both);
  return pipe;
}
