/** What `raft-sim/host` is in a page: WebAssembly only, from the modules that the page holds. */
import { peerOfModule, type WasmOptions } from '../../host/wasm/module-peer.ts';
import { bytesOf } from '../columns/unzip.ts';

/** In base64, by the names of their files. Defined in ../code/engine-script.ts. */
declare const RAFT_SIM_MODULES: Readonly<Record<string, string>>;

/** Throws Error if the page does not hold the module. */
export async function wasmPeer(options: WasmOptions): Promise<ReturnType<typeof peerOfModule>> {
  const { module } = options;
  const path = module instanceof URL ? decodeURIComponent(module.pathname) : module;
  const source = path.split(/[/\\]/).at(-1)!;
  const held = RAFT_SIM_MODULES[source];
  if (held === undefined) throw new Error(`it lacks the module ${source}`);
  return peerOfModule(source, bytesOf(held), options);
}
