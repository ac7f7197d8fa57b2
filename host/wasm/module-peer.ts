/**
 * Hosts a Raft that is compiled to WebAssembly, from C, Rust, Zig or AssemblyScript. The module keeps the state of one server;
 * what happens to it and what it wants to be done cross as bytes, whose layout docs/webassembly.md describes.
 */
import type { LogEntry, OptionSpecs, Peer } from '../../contract/index.ts';
import { KINDS } from './layout/codes.ts';
import { readEffects, readEntry } from './layout/effects.ts';
import { writeInput, writeStart } from './layout/inputs.ts';
import {
  describeMessage,
  digestMessage,
  type Fields,
  type WasmMessage,
} from './layout/messages.ts';
import { Reader } from './layout/reader.ts';
import { readView } from './layout/view.ts';
import { Writer } from './layout/writer.ts';
import type { Image } from './image.ts';
import { loadProgram } from './module/program.ts';
import { Servers, type Server } from './servers.ts';

export interface WasmOptions {
  /** The file: `new URL('./raft.wasm', import.meta.url)`, or a path. */
  readonly module: string | URL;
  /** For reports and files. Default: the name of the file. */
  readonly name?: string;
  /**
   * What the numbers at the beginning of a message's body are, by its kind, for reports:
   * `{ AppendEntries: ['prevIndex', 'prevTerm'] }`.
   */
  readonly fields?: Fields;
  /** The module's own options, numbers or booleans. It gets their values in this order. */
  readonly options?: OptionSpecs;
}

/** The peer that the module `bytes` is; `source` is the name of its file. Throws as {@link loadProgram}. */
export function peerOfModule(
  source: string,
  bytes: Uint8Array,
  options: WasmOptions,
): Peer<Server, WasmMessage> {
  const { fields = {} } = options;
  const program = loadProgram(source, bytes);
  const servers = new Servers(program);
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
