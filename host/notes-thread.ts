/** The thread in which notes-main.ts makes an optional run. The user's module loads as in a campaign's worker. */
import { existsSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { deserialize } from 'node:v8';
import { workerData, type MessagePort } from 'node:worker_threads';
import { countStepsIn } from '../sim/peer/purity-guard.ts';
import { registerInlineMap } from './bundle.ts';
import { declaredFor, findNotes } from './find-notes.ts';
import type { ChildRequest, Origin } from './notes-in-child.ts';

/** Loads a module that has called `hostRaft`, unless that would run a test or what the test has not run. */
async function loadAgain(file: string, { callers, evaluated }: Origin): Promise<void> {
  const { containsTest } = await import('../project/config/find-peer.ts');
  const { restrictImports, transpile, uneditedPath } =
    await import('../project/config/transpile.ts');
  // A command has bundled the module already.
  if (existsSync(uneditedPath(file))) return import(pathToFileURL(file).href);
  restrictImports(file, evaluated);
  const module = await transpile(file);
  if (!containsTest(module, callers)) await import(module.url);
}

const { input, steps, port } = workerData as {
  readonly input: string;
  readonly steps: Int32Array;
  readonly port: MessagePort;
};
const { origin, ...request } = deserialize(readFileSync(input)) as ChildRequest;
countStepsIn(steps);
// The thread stays until it is killed, so that none of the user's exit handlers runs.
port.ref();
const errors: unknown[] = [];
for (const file of origin?.files ?? []) {
  // A module may load only under its test runner.
  if (declaredFor(request) === undefined)
    await loadAgain(file, origin!).catch((error: unknown) => errors.push(error));
}
// The search for swallowed errors can begin without the user's functions.
if (request.run === 'known answers' && declaredFor(request) === undefined && errors.length > 0)
  throw errors[0];
for (const script of [request.scripts.runtime, request.scripts.guest]) registerInlineMap(script);
port.postMessage(findNotes(request), []);
