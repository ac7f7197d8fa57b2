/**
 * Adapts a Raft compiled to WebAssembly (from C, Rust, Zig or AssemblyScript) to the peer
 * interface. An instance holds one server's state. Inputs and effects cross as lines of JSON
 * (line-module.ts), or in the binary layout of `raft_sim.h`. This file also runs in browsers.
 */
import type { Effect, LogEntry, Peer, PeerConfig, PeerMessage } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import type { LineOptions } from '../lines/line-peer.ts';
import { logEffects } from '../lines/server.ts';
import {
  KINDS,
  readEffects,
  readEntry,
  writeInput,
  writeStart,
  describeMessage,
  digestMessage,
  readView,
  type Fields,
  type WasmMessage,
} from './abi.ts';
import { Reader, Writer } from './encoding.ts';
import { copyingPeer, reusingPeer } from './line-module.ts';
import type { Image, Machine } from './machine.ts';
import { loadProgram, type Program } from './module/program.ts';
import { MachinePool, type PooledServer } from './servers.ts';

export interface WasmOptions<M extends PeerMessage = WasmMessage> extends LineOptions<M> {
  /** The file: `new URL('./raft.wasm', import.meta.url)`, or a path. */
  readonly module: string | URL;
  /** The peer's name in reports and files. Default: the name of the file. */
  readonly name?: string;
  /**
   * For reports on a module of the binary ABI, the names of the numbers at the start of a message's
   * body, by message kind: `{ AppendEntries: ['prevIndex', 'prevTerm'] }`.
   */
  readonly fields?: Fields;
  /**
   * Set this if a module that speaks lines resets all its state on every `init`. Its memory is then
   * never copied, which is faster for a large one, but rules out `search`. Default: false.
   */
  readonly startsOver?: boolean;
}

/** The options that need what the binary ABI lacks. */
const LINE_OPTIONS = ['inputs', 'needs', 'ignores', 'ticks', 'tracksRequests'] as const;

/**
 * Creates a peer from a module. `source` is its file name. Throws as {@link loadProgram}, and
 * RaftSimError E_USAGE for an option that the module's interface cannot honour.
 */
export function createModulePeer<M extends PeerMessage>(
  source: string,
  bytes: Uint8Array,
  options: WasmOptions<M>,
): Peer<PooledServer, M> {
  const { module: _, name = source.replace(/\.wasm$/, ''), fields, startsOver, ...rest } = options;
  const declarations = { ...rest, name };
  const program = loadProgram(source, bytes);
  // A state is opaque to users, so all three kinds share one type.
  if (program.speaksLines) {
    const create = startsOver === true ? reusingPeer : copyingPeer;
    return create(program, declarations) as unknown as Peer<PooledServer, M>;
  }
  const expected = `nothing, because ${source} uses the binary ABI and does not export \`line\``;
  for (const member of LINE_OPTIONS) {
    const given = options[member];
    argumentsOf('wasmPeer').that(member, given, ![given].flat().some(Boolean), expected);
  }
  const { needs: _none, ...declared } = declarations;
  return { ...binaryPeer(program, name, fields ?? {}), ...declared } as unknown as Peer<
    PooledServer,
    M
  >;
}

function binaryPeer(
  program: Program,
  name: string,
  fields: Fields,
): Peer<PooledServer, WasmMessage> {
  const { source } = program;
  const servers = new MachinePool(program);
  const writer = new Writer();
  const reader = new Reader(source);
  const entryAt = (state: PooledServer, index: number): LogEntry => {
    const machine = servers.machineOf(state);
    const address = machine.entry(index);
    return readEntry(reader.open(machine.bytes, address, 'entry'));
  };
  const effectsAt = (
    machine: Machine,
    address: number,
    config: PeerConfig,
  ): Effect<WasmMessage>[] => {
    const effects = readEffects(reader.open(machine.bytes, address, 'effects'));
    const output = machine.takeOutput();
    return output !== '' && config.diagnostics === true
      ? [...logEffects(output), ...effects]
      : effects;
  };
  return {
    name,
    states: 'mutable',
    ...(program.drawsNumbers ? { needs: ['chance'] } : {}),
    init(config, durable) {
      const state = servers.add(config);
      const machine = servers.machineOf(state);
      writeStart(writer, config, durable);
      const address = machine.run('init', config, writer.take());
      return { state, effects: effectsAt(machine, address, config) };
    },
    step(config, state, input) {
      const machine = servers.machineOf(state);
      writeInput(writer, input);
      const address = machine.run('step', config, writer.take());
      return { state, effects: effectsAt(machine, address, config) };
    },
    view(state) {
      const machine = servers.machineOf(state);
      const address = machine.view();
      return readView(reader.open(machine.bytes, address, 'view'), state, entryAt);
    },
    save: (state) => servers.save(state),
    restore: (config, saved) => servers.add(config, saved as Image),
    kinds: KINDS,
    claims: ({ claims }) => claims,
    describe: (message) => describeMessage(message, fields),
    digest: digestMessage,
  };
}
