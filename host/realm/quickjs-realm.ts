/**
 * Realms in QuickJS. They are slower than Node's, but their state can be copied and endless loops
 * are interrupted.
 */
import { loadEngine, Machine, type Engine } from './quickjs-machine.ts';
import type {
  Actions,
  GuestInput,
  GuestScripts,
  MissingHook,
  Port,
  Realm,
  Realms,
} from './realm.ts';
import type { Shown } from './runtime.ts';

interface Turn {
  readonly shown: Shown | null;
  readonly actions: readonly (readonly [name: keyof Actions, ...args: unknown[]])[];
  readonly hasImmediates: boolean;
}

class QuickJsRealm implements Realm, Tenant {
  machine: Machine | null = null;
  image: Image;
  readonly word = (): number => this.port.word();
  private readonly port: Port;
  private readonly machines: MachinePool;
  private shown: Shown | null = null;

  /** `image` is the initial state. The default is that of a server that has not started. */
  constructor(machines: MachinePool, port: Port, image: Image = machines.blank) {
    this.machines = machines;
    this.port = port;
    this.image = image;
  }

  ask(input: GuestInput): boolean {
    const turn = JSON.parse(this.machines.acquire(this).tell(JSON.stringify(input))) as Turn;
    for (const [name, ...args] of turn.actions) Reflect.apply(this.port[name], this.port, args);
    this.shown = turn.shown;
    return turn.hasImmediates;
  }

  show(): Shown | null {
    return this.shown;
  }

  /** A copy of its state, for a new realm. */
  save(): Image {
    return this.machines.save(this);
  }
}

/** Creates the realm factory. Throws RaftSimError E_USAGE if quickjs-wasi is not installed. */
export async function quickJsRealms(scripts: GuestScripts, missing?: MissingHook): Promise<Realms> {
  const machines = await MachinePool.create(await loadEngine(), scripts, missing);
  return {
    create: (port) => new QuickJsRealm(machines, port),
    images: {
      save: (realm) => (realm as QuickJsRealm).save(),
      restore: (port, image) => new QuickJsRealm(machines, port, image as Image),
    },
  };
}

/** Enough for the servers of most clusters, plus one. */
const MACHINES = 8;

/** A server whose state is the memory of a machine. */
export interface Tenant {
  /** Its current machine, or null if it is swapped out to `image`. */
  machine: Machine | null;
  image: Image;
  readonly word: () => number;
}

/**
 * A fixed pool of machines that all servers share. Creating a machine is asynchronous and a peer's
 * step is not, so they are created up front. A server that needs one evicts the least recently
 * used.
 */
class MachinePool {
  /** The memory of a machine in which no server has started. */
  private readonly base: Uint8Array;
  /** Least recently used first. */
  private readonly slots: { readonly machine: Machine; tenant: Tenant | null }[];

  private constructor(machines: readonly Machine[], base: Uint8Array) {
    this.base = base;
    this.slots = machines.map((machine) => ({ machine, tenant: null }));
  }

  static async create(
    engine: Engine,
    { runtime, guest }: GuestScripts,
    missing?: MissingHook,
  ): Promise<MachinePool> {
    const machines: Machine[] = [];
    while (machines.length < MACHINES) machines.push(await Machine.create(engine, missing));
    const first = machines[0]!;
    for (const { text, path } of [runtime, guest]) first.run(text, path);
    return new MachinePool(machines, first.bytes.slice());
  }

  /** The state of a server that has not started. */
  get blank(): Image {
    return { bytes: this.base.length, pages: new Map() };
  }

  /** Returns the machine of `tenant`, swapping it in if necessary. */
  acquire(tenant: Tenant): Machine {
    const { slots } = this;
    const last = slots.length - 1;
    if (slots[last]!.tenant !== tenant) {
      const at = tenant.machine === null ? 0 : slots.findIndex((slot) => slot.tenant === tenant);
      slots.push(...slots.splice(at, 1));
    }
    const slot = slots[last]!;
    if (slot.tenant !== tenant) this.swapIn(slot, tenant);
    return slot.machine;
  }

  /** A copy of the state of `tenant`. */
  save({ machine, image }: Tenant): Image {
    return machine === null ? image : saveImage(machine.bytes, this.base);
  }

  private swapIn(slot: { readonly machine: Machine; tenant: Tenant | null }, next: Tenant): void {
    const { machine, tenant } = slot;
    if (tenant !== null) {
      tenant.image = this.save(tenant);
      tenant.machine = null;
    }
    loadImage(machine.bytesFor(next.image.bytes), this.base, next.image);
    machine.word = next.word;
    next.machine = machine;
    slot.tenant = next;
  }
}

const PAGE = 4_096;

/** A machine's memory as a diff against a base. Most of it is code that all servers share. */
export interface Image {
  readonly bytes: number;
  /** The 4 KiB pages that differ, by ascending page number. */
  readonly pages: ReadonlyMap<number, Uint8Array>;
}

/** Copies the pages of `memory` that differ from `base`. */
function saveImage(memory: Uint8Array, base: Uint8Array): Image {
  const pages = new Map<number, Uint8Array>();
  const now = Buffer.from(memory.buffer, memory.byteOffset, memory.byteLength);
  for (let at = 0; at < memory.length; at += PAGE) {
    const end = at + PAGE;
    if (end <= base.length && now.compare(base, at, end, at, end) === 0) continue;
    pages.set(at / PAGE, memory.slice(at, end));
  }
  return { bytes: memory.length, pages };
}

/** Restores an image into `memory`, which must be large enough. */
function loadImage(memory: Uint8Array, base: Uint8Array, { pages }: Image): void {
  memory.set(base);
  for (const [number, page] of pages) memory.set(page, number * PAGE);
}
