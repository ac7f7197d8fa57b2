/** Adapts a module that speaks the line protocol, through its exports `buffer` and `line`. */
import type { Peer, PeerMessage } from '../../contract/index.ts';
import { linePeer, type LineOptions } from '../lines/line-peer.ts';
import type { SavedMirror } from '../lines/mirror.ts';
import { ProgramPool, type Program as Running } from '../lines/program-pool.ts';
import { LineServer, type Channel } from '../lines/server.ts';
import { Machine, type Image } from './machine.ts';
import type { Program } from './module/program.ts';
import { MachinePool, type PooledServer } from './servers.ts';

type Options<M extends PeerMessage> = LineOptions<M> & { readonly name: string };

interface Saved {
  readonly image: Image;
  readonly mirror: SavedMirror;
}

/** Creates a peer whose servers start from the module's initial memory, and can be copied. */
export function copyingPeer<M extends PeerMessage>(
  program: Program,
  options: Options<M>,
): Peer<LineServer<TenantChannel>, M> {
  const machines = new MachinePool(program);
  const open = (tenant: PooledServer): TenantChannel => new TenantChannel(machines, tenant);
  return {
    ...linePeer('wasmPeer', options, (config) => open(machines.add(config))),
    save: ({ channel, mirror }): Saved => ({
      image: machines.save(channel.tenant),
      mirror: mirror.save(),
    }),
    restore(config, saved) {
      const { image, mirror } = saved as Saved;
      const server = new LineServer(open(machines.add(config, image)), config);
      server.mirror.restore(mirror);
      return server;
    },
  };
}

/**
 * Creates a peer that reuses instances as `processPeer` reuses processes. It never copies a memory,
 * which takes milliseconds for a language with a large runtime.
 */
export function reusingPeer<M extends PeerMessage>(
  program: Program,
  options: Options<M>,
): Peer<LineServer, M> {
  const programs = new ProgramPool(() => new RunningMachine(program), true);
  return linePeer('wasmPeer', options, ({ id }) => programs.open(id));
}

class TenantChannel implements Channel {
  readonly tenant: PooledServer;
  readonly #machines: MachinePool;

  constructor(machines: MachinePool, tenant: PooledServer) {
    this.#machines = machines;
    this.tenant = tenant;
  }

  ask(line: string): string {
    return this.#machines.machineOf(this.tenant).ask(line);
  }

  takeOutput(): string {
    return this.#machines.machineOf(this.tenant).takeOutput();
  }

  /** The next tenant overwrites the whole state, so there is nothing to stop. */
  stop(): void {}
}

class RunningMachine implements Running {
  isOpen = true;
  readonly #machine: Machine;

  constructor(program: Program) {
    this.#machine = new Machine(program);
  }

  ask(line: string): string {
    // A trap leaves the module's runtime in an unknown state.
    this.isOpen = false;
    const reply = this.#machine.ask(line);
    this.isOpen = true;
    return reply;
  }

  takeOutput(): string {
    return this.#machine.takeOutput();
  }

  stop(): void {
    this.isOpen = false;
  }
}
