/**
 * Which process acts for which server. A peer is never told that one of its servers has crashed, or that a run is over. So a
 * server that starts takes the process of the one before it, and whoever comes back without one gets another.
 */
import type { PeerId } from '../../contract/index.ts';
import { Program, type Command } from './program.ts';

/** Two runs can take turns, such as a run and one that it is compared with, and neither loses its processes each time. */
const SEATS = 2;

interface Seat {
  readonly user: object;
  readonly program: Program;
}

export class Programs {
  readonly #command: Command;
  readonly #startsOver: boolean;
  /** By server, the last one that asked first. */
  readonly #seats = new Map<PeerId, Seat[]>();
  #spare: Program | null;

  /**
   * `startsOver`: a program may act for another server after the one that it acted for. Throws RaftSimError E_USAGE if the
   * command does not start.
   */
  constructor(command: Command, startsOver: boolean) {
    this.#command = command;
    this.#startsOver = startsOver;
    this.#spare = new Program(command);
  }

  /** The process that acts for `user`; null if it has none, or none any more. */
  of(id: PeerId, user: object): Program | null {
    const seats = this.#seats.get(id) ?? [];
    if (seats[0]?.user !== user) seats.reverse();
    return seats[0]?.user === user ? seats[0].program : null;
  }

  /** A process that knows nothing yet, for a server that starts. */
  begin(id: PeerId, user: object): Program {
    return this.#seat(id, user, 1);
  }

  /** The same for one that has lost its process while it was away. */
  again(id: PeerId, user: object): Program {
    return this.#seat(id, user, SEATS);
  }

  #seat(id: PeerId, user: object, most: number): Program {
    const seats = this.#seats.get(id) ?? [];
    const program = (seats.length >= most ? this.#take(seats.pop()!) : null) ?? this.#start();
    this.#seats.set(id, [{ user, program }, ...seats]);
    return program;
  }

  #take({ program }: Seat): Program | null {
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
