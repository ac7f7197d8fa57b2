/** Runs a module in each form in which the simulator runs a user's code, and in plain Node. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { countedGuest } from '../../host/bundle/counters.ts';
import { bundleGuest, registerBundle } from '../../host/bundle/bundle.ts';
import { nodeRealms } from '../../host/realm/node-realm.ts';
import type { Port } from '../../host/realm/realm.ts';
import { countableCode, COUNTERS_GLOBAL, withCountedCode } from '../../lib/node/code-counters.ts';
import type { ProbeChannel } from '../../lib/probes.ts';
import { STEP_PROMISE } from '../../lib/node/step-promise-key.ts';
import { copyWithCounters } from '../../project/config/counted-module.ts';
import { transpile } from '../../project/config/transpile.ts';

const RUN_MODULES = `
  globalThis[Symbol.for('${STEP_PROMISE}')] = Promise;
  globalThis[Symbol.for('${COUNTERS_GLOBAL}')] = (id, size) =>
    ({ reached: new Uint8Array(size), atLoad: new Uint8Array(size) });
  const results = [];
  for (const url of process.argv.slice(1)) results.push(await (await import(url)).default());
  console.log(JSON.stringify(results));`;

function runModules(...urls: readonly string[]): unknown[] {
  const args = ['--input-type=module', '-e', RUN_MODULES, ...urls];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as unknown[];
}

/** The result of the function that `file` exports by default. */
export function inNode(file: string): unknown {
  return runModules(pathToFileURL(file).href)[0];
}

function requireCounters(entry: string): void {
  const { problem } = countableCode.get(entry)!();
  countableCode.delete(entry);
  if (problem !== null) throw new Error(problem);
}

/** Its results as a pure peer and as a lab solution, each without and with counters. */
export async function asPurePeer(file: string): Promise<unknown[]> {
  const urls: string[] = [];
  for (const isStepped of [false, true]) {
    const module = await transpile(file, isStepped);
    urls.push(module.url, copyWithCounters(module, false).url);
    requireCounters(file);
  }
  return runModules(...urls);
}

/** Its results as part of a hosted class: plain, with counters and with each kind of probes. */
export async function asClass(file: string): Promise<unknown[]> {
  const entry = `${file}.adapter.mjs`;
  const adapter = `import run from ${JSON.stringify(file)};
    export default function boot() {
      Promise.resolve(run()).then(function (result) { console.log(JSON.stringify(result)); });
      return { receive() {}, propose() {}, show() {} };
    }`;
  writeFileSync(entry, adapter);
  const bundle = await bundleGuest(entry, {});
  registerBundle(entry, bundle);
  const realms = nodeRealms(bundle, true, { count: countedGuest(entry, bundle) });
  const results: unknown[] = [];
  const port = {
    started: () => undefined,
    word: () => 1,
    print: ([text]: readonly unknown[]) => results.push(JSON.parse(text as string)),
    fail: ({ stack }: { readonly stack: string }) => results.push(stack),
  } as unknown as Port;
  const start = (probes?: ProbeChannel): boolean =>
    realms.create(port, probes).ask({
      kind: 'start',
      id: 1,
      peers: [1],
      bootstrap: { voters: [1], outgoing: [], learners: [] },
      disk: {},
      isTyped: false,
      callTimeoutMs: 1,
      options: {},
      awaitsCalls: false,
      startedMs: null,
    });
  start();
  withCountedCode(start);
  requireCounters(entry);
  for (const hasValues of [false, true]) {
    const probes = { isConnected: false, listener: null, hasValues };
    start(probes);
    if (!probes.isConnected) throw new Error(`${file} has no probes`);
  }
  return results;
}
