/**
 * A few machines that many servers share. To make a machine takes a turn of the event loop, which a step of a peer has not. So
 * they are made beforehand, and a server moves into one when it has something to do; whoever was there least recently moves out.
 */
import { imageOf, loadImage, type Image } from './image.ts';
import { Machine, type Engine } from './machine.ts';

/** The servers of most clusters, and one more. */
const MACHINES = 8;

type Load = (machine: Machine) => void;

/** Somebody whose state is the memory of a machine. */
export interface Tenant {
  /** Where it lives; null: nowhere, and `image` is its state. */
  machine: Machine | null;
  image: Image;
  readonly word: () => number;
}

export class Machines {
  /** The memory of a machine in which no server has started. */
  private readonly base: Uint8Array;
  /** Runs the guest's script where `base` is from before. */
  readonly load: Load;
  /** Least recently used first. */
  private readonly rooms: { readonly machine: Machine; tenant: Tenant | null }[];

  private constructor(machines: readonly Machine[], base: Uint8Array, load: Load) {
    this.base = base;
    this.load = load;
    this.rooms = machines.map((machine) => ({ machine, tenant: null }));
  }

  /** Runs the guest's script, whose file is `path`, and throws what it throws. */
  static async create(engine: Engine, script: string, path: string): Promise<Machines> {
    const machines: Machine[] = [];
    while (machines.length < MACHINES) machines.push(await Machine.create(engine));
    const first = machines[0]!;
    const before = first.bytes.slice();
    let hasDrawn = false;
    first.word = () => {
      hasDrawn = true;
      return 0;
    };
    first.run(script, path);
    // Chance is another for each server, so a script that draws runs for each.
    if (hasDrawn) return new Machines(machines, before, (machine) => machine.run(script, path));
    return new Machines(machines, first.bytes.slice(), () => undefined);
  }

  /** The state of a server that has not started. */
  get blank(): Image {
    return { bytes: this.base.length, pages: new Map() };
  }

  /** The machine in which `tenant` lives, from now on at least. */
  houseOf(tenant: Tenant): Machine {
    const { rooms } = this;
    const last = rooms.length - 1;
    if (rooms[last]!.tenant !== tenant) {
      const at = tenant.machine === null ? 0 : rooms.findIndex((room) => room.tenant === tenant);
      rooms.push(...rooms.splice(at, 1));
    }
    const room = rooms[last]!;
    if (room.tenant !== tenant) this.moveIn(room, tenant);
    return room.machine;
  }

  /** A copy of the state of `tenant`. */
  save({ machine, image }: Tenant): Image {
    return machine === null ? image : imageOf(machine.bytes, this.base);
  }

  private moveIn(room: { readonly machine: Machine; tenant: Tenant | null }, next: Tenant): void {
    const { machine, tenant } = room;
    if (tenant !== null) {
      tenant.image = this.save(tenant);
      tenant.machine = null;
    }
    loadImage(machine.bytesFor(next.image.bytes), this.base, next.image);
    machine.word = next.word;
    next.machine = machine;
    room.tenant = next;
  }
}
