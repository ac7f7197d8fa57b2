/**
 * Servers share a few machines, because an instance is expensive and nothing tells when a run has
 * ended. A server that has lost its machine and is used again repeats its inputs on another.
 */
import { RaftSimError } from '../../lib/errors.ts';
import { InputLog } from './input-log.ts';
import type { Image, Machine } from './machine.ts';
import { GoCrash } from './stacks.ts';

/** Enough for two runs of five servers at once, such as one run with and without recording. */
const MAX_MACHINES = 10;

interface Slot<M> {
  readonly machine: M;
  tenant: Tenant<M> | null;
  /** The value of the pool's counter at the last use. */
  used: number;
}

/** One incarnation of a server. */
export class Tenant<M> {
  readonly log = new InputLog();
  /** A later incarnation with the same owner takes over the machine. */
  readonly owner: object;
  /** The size of its cluster. */
  servers = 0;
  slot: Slot<M> | null = null;

  constructor(owner: object) {
    this.owner = owner;
  }
}

export class Pool<M extends Machine> {
  private readonly create: () => M;
  private readonly image: Image;
  private readonly slots: Slot<M>[];
  /** Few machines stay in the processor's caches. It grows when a tenant returns to find its own taken. */
  private capacity = 0;
  private uses = 0;

  /** Throws RaftSimError E_SCHEMA, about `source`, if a package's initialisation fails. */
  constructor(source: string, create: () => M) {
    this.create = create;
    const machine = create();
    this.image = initialise(source, machine);
    this.slots = [{ machine, tenant: null, used: 0 }];
  }

  /** Returns a machine in the state of `tenant`. It is valid until the next call. */
  machineOf(tenant: Tenant<M>): M {
    if (tenant.slot?.tenant !== tenant) tenant.slot = this.assign(tenant);
    tenant.slot.used = ++this.uses;
    return tenant.slot.machine;
  }

  private assign(guest: Tenant<M>): Slot<M> {
    const { slots } = this;
    const wanted = guest.log.isEmpty ? 0 : Math.min(MAX_MACHINES, this.capacity + guest.servers);
    this.capacity = Math.max(this.capacity, guest.servers, wanted);
    let slot = slots.find(({ tenant }) => tenant === null || tenant.owner === guest.owner);
    if (slot === undefined && slots.length < this.capacity) {
      slot = { machine: this.create(), tenant: null, used: 0 };
      slots.push(slot);
    }
    slot ??= slots.reduce((oldest, each) => (each.used < oldest.used ? each : oldest));
    slot.machine.load(this.image, guest.log);
    slot.tenant = guest;
    return slot;
  }
}

function initialise(source: string, machine: Machine): Image {
  try {
    return machine.initialise();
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
