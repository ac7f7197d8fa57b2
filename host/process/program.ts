/** A child process that answers each line with one line, called synchronously. */
import { spawnSync } from 'node:child_process';
import { closeSync, readSync, writeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RaftSimError } from '../../lib/errors.ts';
import { PlacedError } from '../../lib/source-locations.ts';
import { getSupervisor, type ExitStatus } from './supervisor.ts';

export interface Command {
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The timeout of an answer, in seconds. The first answer gets at least {@link START_S}. */
  readonly patienceS: number;
}

/** Starting an interpreter can be slow on a loaded machine. */
const START_S = 30;
/** No legitimate answer comes near this size. */
const MAX_BYTES = 64 * 1024 * 1024;
const LINE_END = 10;
const chunk = Buffer.allocUnsafe(64 * 1024);

export class Program {
  readonly #pid: number;
  readonly #into: number;
  readonly #from: number;
  readonly #patienceS: number;
  #hasAnswered = false;
  /** False once the process has exited or been stopped. */
  isOpen = true;

  /** Throws RaftSimError E_USAGE if there is no such program. */
  constructor({ command, cwd, env, patienceS }: Command) {
    const [input, output] = makePipes(2);
    this.#into = input!.into;
    this.#from = output!.from;
    const stdio = { stdin: input!.from, stdout: output!.into };
    const started = getSupervisor().start({ command, cwd, env, ...stdio });
    // Only the child may hold these ends, so that they close when it exits.
    closeSync(stdio.stdin);
    closeSync(stdio.stdout);
    if ('refused' in started) {
      this.#close();
      throw new RaftSimError('E_USAGE', {
        source: 'processPeer',
        path: 'command',
        found: `'${command.join(' ')}', which does not start in ${cwd} (${started.refused})`,
        expected: 'a program that is installed, and its arguments',
      });
    }
    this.#pid = started.pid;
    this.#patienceS = patienceS;
  }

  /**
   * Writes a line and returns the answer, both without a newline. Throws ProgramError if there is
   * no answer.
   */
  ask(line: string): string {
    const supervisor = getSupervisor();
    supervisor.startTimeout(
      this.#pid,
      this.#hasAnswered ? this.#patienceS : Math.max(this.#patienceS, START_S),
    );
    let answer: string | BadAnswer;
    try {
      answer = this.#write(line) ? this.#read() : { kind: 'end', half: '' };
    } finally {
      supervisor.stopTimeout();
    }
    this.#hasAnswered = true;
    if (typeof answer === 'string') return answer;
    throw this.fail(line, answer);
  }

  /** Stops the process because of its answer to `line`, and returns the error to throw. */
  fail(line: string, answer: BadAnswer): ProgramError {
    this.#close();
    return new ProgramError(line, answer, getSupervisor().wait(this.#pid));
  }

  /** Stops the process if it is still running. */
  stop(): void {
    if (!this.isOpen) return;
    this.#close();
    getSupervisor().stop(this.#pid);
  }

  #close(): void {
    this.isOpen = false;
    closeSync(this.#into);
    closeSync(this.#from);
  }

  /** Returns false if the process has closed its input. */
  #write(line: string): boolean {
    const bytes = Buffer.from(`${line}\n`);
    try {
      for (let at = 0; at < bytes.length;) at += writeSync(this.#into, bytes, at);
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EPIPE') return false;
      throw error;
    }
  }

  #read(): string | BadAnswer {
    const parts: Buffer[] = [];
    for (let length = 0; length < MAX_BYTES;) {
      const count = readSync(this.#from, chunk);
      const piece = chunk.subarray(0, count);
      const end = piece.indexOf(LINE_END);
      if (count === 0) return { kind: 'end', half: Buffer.concat(parts).toString() };
      if (end >= 0 && end < count - 1) {
        return { kind: 'more-lines', next: piece.toString('utf8', end + 1).split('\n', 1)[0]! };
      }
      if (end >= 0 && parts.length === 0) return piece.toString('utf8', 0, end);
      parts.push(Buffer.from(piece));
      if (end >= 0) return Buffer.concat(parts).toString('utf8', 0, length + end);
      length += count;
    }
    return { kind: 'endless-line', bytes: MAX_BYTES };
  }
}

/** What the program produced instead of a valid answer. */
export type BadAnswer =
  /** The program exited or was killed. `half` is the incomplete line that it had written. */
  | { readonly kind: 'end'; readonly half: string }
  | { readonly kind: 'more-lines'; readonly next: string }
  | { readonly kind: 'endless-line'; readonly bytes: number }
  | { readonly kind: 'no-json'; readonly text: string }
  /** JSON of the wrong shape. `path` locates the problem in the answer. */
  | {
      readonly kind: 'shape';
      readonly path: string;
      readonly found: string;
      readonly wanted: string;
    };

/** Limits on how much of a line and of stderr a report includes. */
const MAX_CHARACTERS = 200;
const FIRST_LINES = 3;
const LAST_LINES = 5;

/** How Go, Java and Rust begin a crash report. They print the reason before the stack. */
const CRASH = /^(?:panic:|fatal error:|Exception in thread |thread '.*' .*panicked at)/;

/** A missing or invalid answer. The simulator treats it like an exception of a JavaScript peer. */
class ProgramError extends PlacedError {
  override readonly name = 'ProgramError';

  /** `line` is the input that the program failed to answer. */
  constructor(line: string, answer: BadAnswer, end: ExitStatus) {
    const lines = splitLines(end.stderr);
    const stderr = lines.length === 0 ? '' : `; stderr: ${excerpt(lines).join(' | ')}`;
    const reason = lines.find((each) => CRASH.test(each)) ?? lines.at(-1);
    super(describe(answer, end, reason), `the line ${truncate(line)}${stderr}`);
  }
}

function describe(answer: BadAnswer, end: ExitStatus, lastWords: string | undefined): string {
  switch (answer.kind) {
    case 'end':
      return describeExit(end, answer.half, lastWords);
    case 'more-lines':
      return `answered one line with several; the second is ${truncate(answer.next)}`;
    case 'endless-line':
      return `answered with ${answer.bytes} bytes and no end of line`;
    case 'no-json':
      return `answered with a line that is not JSON: ${truncate(answer.text)}`;
    case 'shape':
      return `answered with ${answer.path}: found ${answer.found}, expected ${answer.wanted}`;
  }
}

function describeExit(
  { isLate, code, signal }: ExitStatus,
  half: string,
  lastWords: string | undefined,
): string {
  const start = half === '' ? '' : `, with half a line written: ${truncate(half)}`;
  // Omit stderr, because the output of a hanging program depends on the machine.
  if (isLate) return `did not answer in time and was killed${start}`;
  const how = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
  const words = lastWords === undefined ? '' : `; its last words: ${lastWords}`;
  return `${how} instead of answering${start}${words}`;
}

/** The first lines of the crash report, or of all output if there is none, and the last lines. */
function excerpt(lines: readonly string[]): readonly string[] {
  const crash = lines.findIndex((line) => CRASH.test(line));
  const shown =
    crash < 0 ? lines : lines.slice(Math.min(crash, Math.max(0, lines.length - LAST_LINES)));
  if (shown.length <= FIRST_LINES + LAST_LINES) return shown;
  return [...shown.slice(0, FIRST_LINES), '...', ...shown.slice(-LAST_LINES)];
}

function splitLines(text: string): readonly string[] {
  return text
    .split('\n')
    .map((line) => truncate(line.trim()))
    .filter((line) => line !== '');
}

function truncate(text: string): string {
  return text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}...` : text;
}

/** The write end (`into`) and the read end (`from`) of a pipe, as file descriptors. */
export interface Pipe {
  readonly into: number;
  readonly from: number;
}

/**
 * Creates `count` blocking pipes. Throws RaftSimError E_FILE if `mkfifo` is missing or fails.
 *
 * Node's child process pipes do not block: a read gives EAGAIN until the event loop turns, and a
 * step cannot wait for that. A named pipe opened as a file blocks on every POSIX system.
 */
function makePipes(count: number): readonly Pipe[] {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-'));
  try {
    const paths = Array.from({ length: count }, (_, i) => join(folder, String(i)));
    const { status, stderr, error } = spawnSync('mkfifo', paths, { encoding: 'utf8' });
    if (status !== 0) {
      throw new RaftSimError('E_FILE', {
        source: folder,
        found: `that mkfifo failed: ${error?.message ?? stderr.trim()}`,
        expected: 'a system that makes named pipes, such as Linux or macOS',
      });
    }
    return paths.map(openPipe);
  } finally {
    // The pipes stay open after their names are removed.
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
