/** The state of a server that runs in a process, and the pool of such processes. */
import {
  NONE,
  type Durable,
  type Effect,
  type PeerId,
  type PeerView,
} from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { LogImage } from '../../sim/node/log-image.ts';
import { Program, type Command } from './program.ts';
import { ShapeError, readAnswer, type Answer, type Shown } from './protocol.ts';

const INITIAL_VIEW: Shown = {
  role: 'follower',
  term: 0,
  votedFor: NONE,
  leader: NONE,
  commitIndex: 0,
};

export class Server {
  readonly log = new LogImage();
  /** The last index that the service has applied. */
  lastApplied = 0;
  readonly #id: PeerId;
  readonly #programs: ProgramPool;
  /** Every input line since the start, for replay into another process. */
  readonly #inputs: string[] = [];
  #answer = '';
  #shown = INITIAL_VIEW;
  #writes = 0;

  constructor(id: PeerId, programs: ProgramPool) {
    this.#id = id;
    this.#programs = programs;
  }

  /** Initialises the log from the durable state. */
  load({ snapshot, entries }: Durable): void {
    const { index, term } = snapshot ?? { index: 0, term: 0 };
    this.log.saveSnapshot(index, term);
    this.log.append(index, entries, entries.length);
    this.lastApplied = index;
  }

  /** Sends a line and returns the effects. Throws ProgramError if there is no valid answer. */
  tell(line: string): readonly Effect[] {
    const program = this.#programs.of(this.#id, this) ?? this.#replay();
    this.#answer = program.ask(line);
    this.#inputs.push(line);
    const { effects, shown, writes } = this.#read(program, line);
    this.#shown = shown ?? this.#shown;
    this.#writes = writes;
    for (const effect of effects) this.#write(effect);
    return effects;
  }

  get view(): PeerView {
    const { log, lastApplied } = this;
    return { ...this.#shown, lastApplied, log, progress: null };
  }

  /** Replays the inputs into a new process, after another run has taken the old one. */
  #replay(): Program {
    const program = this.#programs.again(this.#id, this);
    let answer = '';
    for (const line of this.#inputs) answer = program.ask(line);
    if (answer === this.#answer) return program;
    throw new RaftSimError('E_NONDETERMINISM', {
      source: `the program of n${this.#id}`,
      found: 'a different answer when the same input was replayed',
      expected: 'answers that depend only on the input lines',
      hint: 'Take randomness from `random`, read no clock, and sort unordered collections such as Go maps.',
    });
  }

  #read(program: Program, line: string): Answer {
    const text = this.#answer;
    try {
      return readAnswer(text, this.#writes);
    } catch (error) {
      if (error instanceof ShapeError) {
        const { path, found, wanted } = error;
        throw program.fail(line, { kind: 'shape', path, found, wanted });
      }
      if (error instanceof SyntaxError) throw program.fail(line, { kind: 'no-json', text });
      throw error;
    }
  }

  /** Mirrors log writes. The simulator rejects a malformed effect when it executes it. */
  #write(effect: Effect): void {
    if (effect.type === 'appendEntries' && Array.isArray(effect.entries)) {
      this.log.append(effect.after, effect.entries, effect.entries.length);
    } else if (effect.type === 'saveSnapshot') {
      const { index, term } = effect.snapshot;
      this.log.saveSnapshot(index, term);
    }
  }
}

/** Processes per server ID. With two, a pair of runs can alternate without evicting each other. */
const SLOTS = 2;

interface Slot {
  readonly user: object;
  readonly program: Program;
}

/**
 * Assigns processes to servers. A peer is never notified of a crash or of the end of a run, so a
 * starting server takes over its predecessor's process. An evicted server gets another process when
 * it is next stepped.
 */
export class ProgramPool {
  readonly #command: Command;
  readonly #startsOver: boolean;
  /** The slots of each server ID, most recently used first. */
  readonly #slots = new Map<PeerId, Slot[]>();
  #spare: Program | null;

  /**
   * `startsOver` allows a process to be reused for another server. Throws RaftSimError E_USAGE if
   * the command does not start.
   */
  constructor(command: Command, startsOver: boolean) {
    this.#command = command;
    this.#startsOver = startsOver;
    this.#spare = new Program(command);
  }

  /** Returns the process assigned to `user`, or null if it has been evicted. */
  of(id: PeerId, user: object): Program | null {
    const slots = this.#slots.get(id) ?? [];
    if (slots[0]?.user !== user) slots.reverse();
    return slots[0]?.user === user ? slots[0].program : null;
  }

  /** Assigns a process to a starting server. */
  begin(id: PeerId, user: object): Program {
    return this.#assign(id, user, 1);
  }

  /** Assigns a process to a server that was evicted. */
  again(id: PeerId, user: object): Program {
    return this.#assign(id, user, SLOTS);
  }

  #assign(id: PeerId, user: object, limit: number): Program {
    const slots = this.#slots.get(id) ?? [];
    const program = (slots.length >= limit ? this.#take(slots.pop()!) : null) ?? this.#start();
    this.#slots.set(id, [{ user, program }, ...slots]);
    return program;
  }

  #take({ program }: Slot): Program | null {
    if (this.#startsOver && program.isOpen) return program;
    program.stop();
    return null;
  }

  #start(): Program {
    const program = this.#spare ?? new Program(this.#command);
    this.#spare = null;
    return program;
  }
}
