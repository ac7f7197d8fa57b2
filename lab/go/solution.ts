/**
 * A compiled Go solution as a source of guests.
 *
 * Guests share a few machines, because an instance is expensive and nothing tells when a run has
 * ended. A guest that has lost its machine and is used again repeats its inputs on another.
 */
import { readFileSync } from 'node:fs';
import type { SourceNote, Us } from '../../contract/peer.ts';
import { exposeGlobals } from '../../host/wasm/module/rewrite.ts';
import { Module } from '../../host/wasm/module/web-assembly.ts';
import { RaftSimError } from '../../lib/errors.ts';
import type { StateResult } from '../api/api.ts';
import type {
  Guest,
  GuestInput,
  GuestMake,
  GuestOutput,
  NamedFields,
  Reading,
  Solution,
} from '../api/guest.ts';
import type { GoBuild } from './build.ts';
import { decodeGob, GOB_SNAPSHOTS } from './gob.ts';
import { InputLog } from './input-log.ts';
import { Machine, type GoProgram, type Image } from './machine.ts';
import { describeWaits, GoCrash } from './stacks.ts';
import { Symbols, Tracer } from './trace.ts';

/** Enough for two runs of five servers at once, such as one run with and without recording. */
const MAX_MACHINES = 10;

interface Slot {
  readonly machine: Machine;
  tenant: GoGuest | null;
  /** The value of the pool's counter at the last use. */
  used: number;
}

class Pool {
  readonly program: GoProgram;
  readonly symbols: Symbols;
  private readonly image: Image;
  private readonly slots: Slot[];
  /** Few machines stay in the processor's caches. It grows when a guest returns to find its own taken. */
  private capacity = 0;
  uses = 0;

  /** Throws GoCrash if a package's initialisation fails. */
  constructor(program: GoProgram, symbols: Symbols) {
    this.symbols = symbols;
    this.program = program;
    const machine = new Machine(program);
    this.image = machine.initialise();
    this.slots = [{ machine, tenant: null, used: 0 }];
  }

  /** Gives `guest` a machine in the state that `log` leads to. */
  assign(guest: GoGuest, log: InputLog): Slot {
    const { slots } = this;
    const wanted = log.isEmpty ? 0 : Math.min(MAX_MACHINES, this.capacity + guest.servers);
    this.capacity = Math.max(this.capacity, guest.servers, wanted);
    let slot = slots.find(({ tenant }) => tenant === null || tenant.owner === guest.owner);
    if (slot === undefined && slots.length < this.capacity) {
      slot = { machine: new Machine(this.program), tenant: null, used: 0 };
      slots.push(slot);
    }
    slot ??= slots.reduce((oldest, each) => (each.used < oldest.used ? each : oldest));
    slot.machine.load(this.image, log);
    slot.tenant = guest;
    return slot;
  }
}

class GoGuest implements Guest {
  nowUs: Us = 0;
  nextUs: Us = Infinity;
  status: StateResult = { term: 0, isLeader: false };
  isBlocked = false;
  reading: Reading | null = null;
  servers = 0;
  readonly owner: object;
  // Private fields keep the machine out of debuggers' displays of the state.
  readonly #pool: Pool;
  #slot: Slot | null = null;
  readonly #log = new InputLog();
  readonly #tracer: Tracer | null;

  constructor(pool: Pool, owner: object, isTraced: boolean) {
    this.#tracer = isTraced ? new Tracer(pool.symbols) : null;
    this.#pool = pool;
    this.owner = owner;
  }

  run(input: GuestInput, nowUs: Us, seed: number): readonly GuestOutput[] {
    if (input.kind === 'boot') this.servers = input.servers;
    try {
      return this.#machine().run(input, nowUs, seed, this, this.#tracer !== null);
    } catch (error) {
      if (error instanceof GoCrash) error.sources = this.#tracer?.notesOfCrash(error);
      throw error;
    }
  }

  sources(input: GuestInput): readonly SourceNote[] {
    const machine = this.#machine();
    const lookUp = (address: number): string => machine.inspect('frame', this, address);
    return this.#tracer?.notesOf(input, machine.inspect('trace', this), lookUp) ?? [];
  }

  takePrinted(): string {
    return this.#machine().wasi.takeOutput();
  }

  fields(): unknown {
    return JSON.parse(this.#machine().inspect('fields', this));
  }

  waits(): readonly string[] {
    return describeWaits(this.#machine().inspect('stacks', this), this.#pool.program.names);
  }

  #machine(): Machine {
    if (this.#slot?.tenant !== this) this.#slot = this.#pool.assign(this, this.#log);
    this.#slot.used = ++this.#pool.uses;
    return this.#slot.machine;
  }
}

/**
 * Loads a build of the solution in `source`. Throws RaftSimError E_SCHEMA if it crashes while its
 * packages are initialised.
 */
export function loadGo(source: string, build: GoBuild, fields: NamedFields = {}): GuestMake {
  const { bytes, names: globals } = exposeGlobals(readFileSync(build.module))!;
  const program = { module: new Module(bytes), globals, names: build.names };
  const pool = startPool(source, program, new Symbols(build.index));
  const solution: Solution = {
    name: 'go',
    edition: build.edition,
    snapshots: GOB_SNAPSHOTS,
    fields,
    origin: { code: build.code, toolchain: build.toolchain },
    create: (owner, isTraced = false) => new GoGuest(pool, owner, isTraced),
    decode: (body) => decodeGob(body as Uint8Array)[0],
  };
  // oxlint-disable-next-line unicorn/consistent-function-scoping -- each solution needs its own
  const make = (): never => {
    throw new TypeError('a Go solution can only be passed to the simulator, not called');
  };
  return Object.assign(Object.defineProperty(make, 'name', { value: solution.name }), { solution });
}

function startPool(source: string, program: GoProgram, symbols: Symbols): Pool {
  try {
    return new Pool(program, symbols);
  } catch (error) {
    if (!(error instanceof GoCrash)) throw error;
    const found = `${error.name}: ${error.message}`;
    const message = `${source}: the initialisation of its packages failed with ${found}`;
    throw new RaftSimError('E_SCHEMA', {
      source,
      found,
      expected: 'a package that starts',
      message,
    });
  }
}
