/**
 * Adapts a Raft compiled to WebAssembly (from C, Rust, Zig or AssemblyScript) to the peer
 * interface. An instance holds one server's state. Inputs and effects cross as bytes, in the layout
 * that docs/adapters.md describes. This file also runs in browsers.
 */
import type { LogEntry, OptionSpecs, Peer } from '../../contract/index.ts';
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
import type { Image } from './machine.ts';
import { loadProgram } from './module/program.ts';
import { MachinePool, type Server } from './servers.ts';

export interface WasmOptions {
  /** The file: `new URL('./raft.wasm', import.meta.url)`, or a path. */
  readonly module: string | URL;
  /** The peer's name in reports and files. Default: the name of the file. */
  readonly name?: string;
  /**
   * For reports, the names of the numbers at the start of a message's body, by message kind: `{
   * AppendEntries: ['prevIndex', 'prevTerm'] }`.
   */
  readonly fields?: Fields;
  /** The module's numeric or boolean options. It receives their values in this order. */
  readonly options?: OptionSpecs;
}

/** Creates a peer from a module. `source` is its file name. Throws as {@link loadProgram}. */
export function createModulePeer(
  source: string,
  bytes: Uint8Array,
  options: WasmOptions,
): Peer<Server, WasmMessage> {
  const { fields = {} } = options;
  const program = loadProgram(source, bytes);
  const servers = new MachinePool(program);
  const writer = new Writer();
  const reader = new Reader(source);
  const entryAt = (state: Server, index: number): LogEntry => {
    const machine = servers.machineOf(state);
    const address = machine.entry(index);
    return readEntry(reader.open(machine.bytes, address, 'entry'));
  };
  return {
    name: options.name ?? source.replace(/\.wasm$/, ''),
    states: 'mutable',
    ...(program.drawsNumbers ? { needs: ['chance'] } : {}),
    ...(options.options === undefined ? {} : { options: options.options }),
    init(config, durable) {
      const state = servers.add(config);
      const machine = servers.machineOf(state);
      writeStart(writer, config, durable);
      const address = machine.run('init', config, writer.take());
      return { state, effects: readEffects(reader.open(machine.bytes, address, 'effects')) };
    },
    step(config, state, input) {
      const machine = servers.machineOf(state);
      writeInput(writer, input);
      const address = machine.run('step', config, writer.take());
      return { state, effects: readEffects(reader.open(machine.bytes, address, 'effects')) };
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
