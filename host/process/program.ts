/** A running program that answers each line with a line. Whoever asks waits for the answer. */
import { closeSync, readSync, writeSync } from 'node:fs';
import { RaftSimError } from '../../lib/errors.ts';
import { theKeeper } from './keeper.ts';
import { makePipes } from './pipes.ts';
import { ProgramError, type Instead } from './program-error.ts';

export interface Command {
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** How long an answer may take; the first one has at least {@link START_S}. */
  readonly patienceS: number;
}

/** A machine under load takes its time to start an interpreter. */
const START_S = 30;
/** Nothing that a server says in one step is as long. */
const MOST_BYTES = 64 * 1024 * 1024;
const LINE_END = 10;
const chunk = Buffer.allocUnsafe(64 * 1024);

export class Program {
  readonly #pid: number;
  readonly #into: number;
  readonly #from: number;
  readonly #patienceS: number;
  #hasAnswered = false;
  /** False once it has ended, or has been ended. */
  isOpen = true;

  /** Throws RaftSimError E_USAGE if there is no such program. */
  constructor({ command, cwd, env, patienceS }: Command) {
    const [input, output] = makePipes(2);
    this.#into = input!.into;
    this.#from = output!.from;
    const stdio = { stdin: input!.from, stdout: output!.into };
    const started = theKeeper().start({ command, cwd, env, ...stdio });
    // Nobody but the program may hold its ends: when it ends, so do they.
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

  /** Writes a line and returns the one that answers it, both without their ends. Throws ProgramError if none does. */
  ask(line: string): string {
    const keeper = theKeeper();
    keeper.asks(
      this.#pid,
      this.#hasAnswered ? this.#patienceS : Math.max(this.#patienceS, START_S),
    );
    let answer: string | Instead;
    try {
      answer = this.#write(line) ? this.#read() : { kind: 'end', half: '' };
    } finally {
      keeper.answered();
    }
    this.#hasAnswered = true;
    if (typeof answer === 'string') return answer;
    throw this.fail(line, answer);
  }

  /** Ends it because of what it answered to `line`; returns the error that says so. */
  fail(line: string, instead: Instead): ProgramError {
    this.#close();
    return new ProgramError(line, instead, theKeeper().bury(this.#pid));
  }

  /** Ends it, unless it has. */
  stop(): void {
    if (!this.isOpen) return;
    this.#close();
    theKeeper().stop(this.#pid);
  }

  #close(): void {
    this.isOpen = false;
    closeSync(this.#into);
    closeSync(this.#from);
  }

  /** False: nobody reads. */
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

  #read(): string | Instead {
    const parts: Buffer[] = [];
    for (let length = 0; length < MOST_BYTES;) {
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
    return { kind: 'endless-line', bytes: MOST_BYTES };
  }
}
