/** The browser version of `raft-sim/host`. It supports embedded modules and classes. */
import { learn } from '../../host/class/learn.ts';
import { hostedPeer } from '../../host/class/peers.ts';
import type { HostOptions } from '../../host/class/host-options.ts';
import { createModulePeer, type WasmOptions } from '../../host/wasm/module-peer.ts';
import { scopedRealms, type Evaluator } from './scoped-realm.ts';

export { ownStore } from '../../host/class/own-store.ts';

/** The modules in base64, by file name. Defined in ../code/engine-script.ts. */
declare const RAFT_SIM_MODULES: Readonly<Record<string, string>>;
/** The scripts of the classes, by the file name of their adapter. */
declare const RAFT_SIM_GUESTS: ReadonlyMap<string, Evaluator>;

/** Throws Error if the page does not hold the module. */
export async function wasmPeer(options: WasmOptions): Promise<ReturnType<typeof createModulePeer>> {
  const source = fileNameOf(options.module);
  const held = RAFT_SIM_MODULES[source];
  if (held === undefined) throw new Error(`it lacks the module ${source}`);
  return createModulePeer(source, Uint8Array.fromBase64(held), options);
}

export async function hostRaft(options: HostOptions): Promise<ReturnType<typeof hostedPeer>> {
  return hostRaft.sync(options);
}

/** Throws Error if the page does not hold the class. */
hostRaft.sync = (options: HostOptions): ReturnType<typeof hostedPeer> => {
  const entry = fileNameOf(options.entry);
  const evaluate = RAFT_SIM_GUESTS.get(entry);
  if (evaluate === undefined) throw new Error(`it lacks the adapter ${entry}`);
  const realms = scopedRealms(evaluate);
  return hostedPeer(entry, options, realms, learn(realms, options));
};

function fileNameOf(file: string | URL): string {
  const path = file instanceof URL ? decodeURIComponent(file.pathname) : file;
  return path.split(/[/\\]/).at(-1)!;
}
