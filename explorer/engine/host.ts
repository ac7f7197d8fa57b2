/** The browser version of `raft-sim/host`. It supports only embedded WebAssembly modules. */
import { createModulePeer, type WasmOptions } from '../../host/wasm/module-peer.ts';
import { decodeBase64 } from '../columns/unpack.ts';

/** The modules in base64, by file name. Defined in ../code/engine-script.ts. */
declare const RAFT_SIM_MODULES: Readonly<Record<string, string>>;

/** Throws Error if the page does not hold the module. */
export async function wasmPeer(options: WasmOptions): Promise<ReturnType<typeof createModulePeer>> {
  const { module } = options;
  const path = module instanceof URL ? decodeURIComponent(module.pathname) : module;
  const source = path.split(/[/\\]/).at(-1)!;
  const held = RAFT_SIM_MODULES[source];
  if (held === undefined) throw new Error(`it lacks the module ${source}`);
  return createModulePeer(source, decodeBase64(held), options);
}
