/** Loads a WebAssembly peer from a file. */
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Peer, PeerMessage } from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { hostedCode, hostedKeys } from '../../lib/hosted-code.ts';
import type { WasmMessage } from './abi.ts';
import { loadedModules } from './loaded-modules.ts';
import { createModulePeer, type WasmOptions } from './module-peer.ts';
import type { PooledServer } from './servers.ts';
import { argumentsOf, type OptionNames } from '../../lib/arguments.ts';
import { LINE_OPTION_NAMES } from '../options/line-options.ts';

export type { WasmOptions };

const OPTION_NAMES: OptionNames<WasmOptions> = {
  ...LINE_OPTION_NAMES,
  module: true,
  name: true,
  fields: true,
  startsOver: true,
};

/**
 * Creates a peer from a WebAssembly file. Throws RaftSimError E_FILE if it cannot be read,
 * E_SYNTAX if it is not a module, E_SCHEMA if it uses an unsupported import or feature, and E_USAGE
 * for an option that needs the line protocol if the module does not speak it.
 *
 * @example
 * // peer.ts, for `raft-sim fuzz --peer peer.ts`
 * export default await wasmPeer({ module: new URL('./raft.wasm', import.meta.url) });
 */
export async function wasmPeer<M extends PeerMessage = WasmMessage>(
  options: WasmOptions<M>,
): Promise<Peer<PooledServer, M>> {
  argumentsOf('wasmPeer').known(options, OPTION_NAMES);
  const { module } = options;
  const path = module instanceof URL ? fileURLToPath(module) : module;
  const source = basename(path);
  const bytes = await read(path);
  const peer = createModulePeer(source, bytes, options);
  loadedModules.set(source, bytes);
  hostedCode.set(path, { files: () => [path] });
  hostedKeys.set(peer.adapterTraits ?? peer.name, path);
  return peer;
}

async function read(source: string): Promise<Uint8Array> {
  try {
    return await readFile(source);
  } catch (error) {
    const found = describeSystemError(error);
    throw new RaftSimError('E_FILE', { source, found, expected: 'a WebAssembly module' });
  }
}
