/**
 * Shares a few running programs among all servers. A peer is never notified of a crash or of the
 * end of a run, so a starting server takes over its predecessor's program. When an evicted server is
 * stepped again, its lines are replayed into another program.
 */
import type { PeerId } from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import type { Channel } from './server.ts';

/** A process or a WebAssembly instance, whose state cannot be copied. */
export interface Program extends Channel {
  /** False once it has ended or been stopped. */
  readonly isOpen: boolean;
}

/** Programs per server ID. With two, a pair of runs can alternate without evicting each other. */
const SLOTS = 2;

interface Slot {
  readonly user: object;
  readonly program: Program;
}

export class ProgramPool {
  /** Whether a program has been used since the owner last cleared this. */
  isUsed = true;
  readonly #create: (pool: ProgramPool) => Program;
  readonly #startsOver: boolean;
  readonly #multiplexes: boolean;
  /** The slots of each server ID, most recently used first. */
  readonly #slots = new Map<PeerId, Slot[]>();
  #spare: Program | null;

  /**
   * `startsOver` allows a program to be reused for another server, and `multiplexes` allows it to
   * run one server of each ID at a time. The first program is created at once, so this throws
   * whatever `create` does.
   */
  constructor(create: (pool: ProgramPool) => Program, startsOver: boolean, multiplexes = false) {
    this.#create = create;
    this.#startsOver = startsOver;
    this.#multiplexes = multiplexes;
    this.#spare = create(this);
  }

  /** Returns the channel of a starting server. */
  open(id: PeerId): Channel {
    const channel = new PooledChannel(id, this);
    this.assign(id, channel, 1);
    return channel;
  }

  /** Stops all programs. The pool and its channels remain usable. */
  release(): void {
    for (const { program } of [...this.#slots.values()].flat()) program.stop();
    this.#slots.clear();
    this.#spare?.stop();
    this.#spare = null;
  }

  /** Returns the program assigned to `user`, or null if it has been evicted. */
  of(id: PeerId, user: object): Program | null {
    this.isUsed = true;
    const slots = this.#slots.get(id) ?? [];
    if (slots[1]?.user === user) slots.reverse();
    return slots[0]?.user === user && slots[0].program.isOpen ? slots[0].program : null;
  }

  /** Assigns a program to `user`, evicting another user if the ID has `limit` programs. */
  assign(id: PeerId, user: object, limit: number): Program {
    const slots = (this.#slots.get(id) ?? []).filter(({ program }) => program.isOpen);
    const taken = slots.length >= limit ? this.#take(slots.pop()!) : null;
    const program = taken ?? this.#share(slots) ?? this.#start();
    this.#slots.set(id, [{ user, program }, ...slots]);
    return program;
  }

  #take({ program }: Slot): Program | null {
    if (this.#startsOver) {
      program.takeOutput();
      return program;
    }
    program.stop();
    return null;
  }

  /** Returns a program of other IDs that none of the slots in `own` has, if it can be shared. */
  #share(own: readonly Slot[]): Program | undefined {
    if (!this.#multiplexes) return undefined;
    const all = [...this.#slots.values()].flat().map(({ program }) => program);
    return all.find((each) => each.isOpen && !own.some(({ program }) => program === each));
  }

  #start(): Program {
    const program = this.#spare ?? this.#create(this);
    this.#spare = null;
    return program;
  }
}

class PooledChannel implements Channel {
  readonly #id: PeerId;
  readonly #pool: ProgramPool;
  /** Every input line since the start, and the reply to the last one. */
  readonly #lines: string[] = [];
  #reply = '';

  constructor(id: PeerId, pool: ProgramPool) {
    this.#id = id;
    this.#pool = pool;
  }

  ask(line: string): string {
    const program = this.#pool.of(this.#id, this) ?? this.#replay();
    this.#reply = program.ask(line);
    this.#lines.push(line);
    return this.#reply;
  }

  takeOutput(): string {
    return this.#pool.of(this.#id, this)?.takeOutput() ?? '';
  }

  stop(): void {
    this.#pool.of(this.#id, this)?.stop();
  }

  #replay(): Program {
    const program = this.#pool.assign(this.#id, this, SLOTS);
    let reply = '';
    for (const line of this.#lines) reply = program.ask(line);
    program.takeOutput();
    if (reply === this.#reply) return program;
    if (withoutDiagnostics(reply) === withoutDiagnostics(this.#reply)) return program;
    program.stop();
    throw new RaftSimError('E_NONDETERMINISM', {
      source: `the program of n${this.#id}`,
      found: 'a different answer when the same input was replayed',
      expected: 'answers that depend only on the input lines',
      hint: 'Take randomness from `random`, read no clock, and sort unordered collections such as Go maps.',
    });
  }
}

/** Removes the log lines and the free-form state of a reply, which may hold times or addresses. */
function withoutDiagnostics(reply: string): string {
  try {
    const { effects = [], view } = JSON.parse(reply) as {
      readonly effects?: readonly { readonly type: string }[];
      readonly view?: object;
    };
    const kept = effects.filter(({ type }) => type !== 'log');
    return JSON.stringify([kept, { ...view, state: undefined }]);
  } catch {
    return reply;
  }
}
