/**
 * A pool of module instances that all servers share. Creating an instance costs more than hundreds
 * of steps and every run needs new servers, whereas loading a state into an instance is cheap.
 *
 * A server is swapped out when another needs its instance, and swapped in for its next step. This
 * is unobservable, with one exception: a state that the simulator replaces with another state of
 * the same server is discarded without being saved.
 */
import type { PeerConfig } from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { Machine, type Image } from './machine.ts';
import type { Program } from './module/program.ts';

/** Enough for two concurrent runs of five servers, such as one run with and without recording. */
const MAX_MACHINES = 10;

/**
 * The state of a server. It is in the instance of `place` while that slot's tenant is this server,
 * and otherwise in `image`. A server with neither has been discarded, and cannot take another step.
 */
export interface PooledServer {
  /** This object identifies a server within a run. */
  readonly config: PeerConfig;
  /** The slot that it last used, which may have another tenant by now. */
  place: Slot | null;
  /** Its state while it is swapped out. */
  image: Image | null;
}

interface Slot {
  readonly machine: Machine;
  tenant: PooledServer | null;
  /** The value of the use counter at its last use. */
  used: number;
}

export class MachinePool {
  readonly #program: Program;
  readonly #slots: Slot[] = [];
  /** The module's initial memory and initial state. */
  readonly #memory: Uint8Array;
  readonly #start: Image;
  #uses = 0;

  /** Throws Trap if the module fails to initialise. */
  constructor(program: Program) {
    this.#program = program;
    const machine = new Machine(program);
    this.#memory = machine.bytes.slice();
    this.#start = machine.save(this.#memory);
    this.#slots.push({ machine, tenant: null, used: 0 });
  }

  /**
   * Creates a server in the state `image`, by default the initial one. It replaces any earlier
   * server with the same configuration object.
   */
  add(config: PeerConfig, image = this.#start): PooledServer {
    return { config, place: null, image };
  }

  /** A copy of its state. */
  save(server: PooledServer): Image {
    return server.image ?? this.machineOf(server).save(this.#memory);
  }

  /** Returns the machine of `server`, which is valid until another server needs one. */
  machineOf(server: PooledServer): Machine {
    let { place } = server;
    if (place === null || place.tenant !== server) {
      const { image, config } = server;
      if (image === null) throw this.#gone(config);
      place = this.#vacate(config);
      place.machine.load(image, this.#memory);
      place.tenant = server;
      server.place = place;
      server.image = null;
    }
    place.used = ++this.#uses;
    return place.machine;
  }

  #vacate(config: PeerConfig): Slot {
    const free = this.#slots.find(({ tenant }) => tenant === null || tenant.config === config);
    if (free !== undefined) return free;
    if (this.#slots.length < MAX_MACHINES) {
      const place = { machine: new Machine(this.#program), tenant: null, used: 0 };
      this.#slots.push(place);
      return place;
    }
    const place = this.#slots.reduce((oldest, each) => (each.used < oldest.used ? each : oldest));
    place.tenant!.image = place.machine.save(this.#memory);
    return place;
  }

  #gone({ id }: PeerConfig): RaftSimError {
    return new RaftSimError('E_USAGE', {
      source: this.#program.source,
      path: `n${id}`,
      found: 'a state that was replaced by another one of the same server',
      expected: 'the newest state, or one that `restore` has made of what `save` returned',
    });
  }
}
