/** Builds the script of a page's worker from the engine, the user's code and the run's schedule. */
import { withRelativeFile } from '../../lib/portable-paths.ts';
import { thisEngine } from '../../project/files/this-engine.ts';
import { originOf, loadedUnderTest } from '../../project/config/under-test.ts';
import { loadedGuests, standIns } from '../../host/realm/loaded-guests.ts';
import { READ_GLOBALS, type GuestScripts } from '../../host/realm/realm.ts';
import { loadedModules } from '../../host/wasm/loaded-modules.ts';
import type { Recording } from '../../record/recording.ts';
import { storeValue } from '../../lib/values/stored-value.ts';
import type { EngineInput } from '../data/protocol.ts';
import { bundleEngine, type Sources } from './bundle-engine.ts';

/** The code that a page needs to run branches. */
export interface PageCode extends Sources {
  /** Command lines that open a saved branch, which the page offers to copy. Default: none. */
  readonly commands?: EngineInput['commands'];
}

/** Either the script, or the reason why the page has only the recording. */
export type EngineScript =
  | { readonly script: string; readonly hasWasm: boolean; readonly hasProgram?: boolean }
  | { readonly why: string };

/** Builds the engine for `recording`. The page verifies on load that `code` reproduces the run. */
export async function engineScript(
  { peer, schedule, canResume }: Recording,
  code: PageCode | undefined,
): Promise<EngineScript> {
  if (!canResume) return { why: 'A script drove this run, so it can be viewed but not branched.' };
  if (loadedUnderTest()?.peer === null)
    return { why: 'Lab-style servers do not run in a browser.' };
  if (code === undefined) return { why: 'The page was written without code.' };
  const bundled = await bundleEngine(code);
  if ('why' in bundled) return bundled;
  const input: EngineInput = {
    engine: thisEngine(),
    peer: withRelativeFile(originOf(peer)),
    schedule,
    commands: code.commands ?? [],
  };
  const modules = (bundled.usesHost ? [...loadedModules] : []).map(
    ([name, bytes]) => [name, Buffer.from(bytes).toString('base64')] as const,
  );
  const guests = (bundled.usesHost ? [...loadedGuests] : []).map(
    ([name, scripts]) => `[${JSON.stringify(name)}, ${evaluatorOf(scripts)}]`,
  );
  // A local file cannot start a module worker, and a classic script can await only in a function.
  const script = `const RAFT_SIM_GUESTS = new Map([${guests.join(', ')}]);
const RAFT_SIM_INPUT = ${literal(storeValue(input))};
const RAFT_SIM_MODULES = ${literal(Object.fromEntries(modules))};
(async () => {
'use strict';
${bundled.program}
})().catch((error) => postMessage({ fatal: String(error?.message ?? error) }));`;
  return {
    script,
    hasWasm: modules.length > 0,
    hasProgram: peer.adapterTraits?.http !== undefined,
  };
}

/**
 * The source of a function that runs the scripts of a class with its argument as their global object.
 * It omits the source maps and the comments that name files, which hold this machine's paths.
 */
function evaluatorOf(scripts: GuestScripts): string {
  const { runtime, guest } = scripts;
  const paths = [...(standIns.get(scripts) ?? [])].flatMap(([path, isNeeded]) =>
    isNeeded ? path : [],
  );
  const code = `const raftSimStandIns = ${JSON.stringify(paths)};\n${runtime.text}\n${guest.text.replace(READ_GLOBALS, '')}`;
  return `(scope) => { with (scope) {\n${code.replaceAll(/^ {0,2}\/\/.*\n/gm, '')}\n} }`;
}

/** Embeds a value so that it is parsed as JSON, never as code. */
function literal(value: unknown): string {
  return `JSON.parse(${JSON.stringify(JSON.stringify(value))})`;
}
