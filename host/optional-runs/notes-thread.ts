/** The thread in which notes-main.ts makes an optional run. The user's module loads as in a campaign's worker. */
import { readFileSync } from 'node:fs';
import { deserialize } from 'node:v8';
import { workerData, type MessagePort } from 'node:worker_threads';
import { countStepsIn } from '../../sim/peer/purity-guard.ts';
import { registerInlineMap } from '../bundle/bundle.ts';
import { declaredFor, findNotes } from './find-notes.ts';
import type { ChildRequest } from './notes-in-child.ts';

const { input, steps, port } = workerData as {
  readonly input: string;
  readonly steps: Int32Array;
  readonly port: MessagePort;
};
const { modules, ...request } = deserialize(readFileSync(input)) as ChildRequest;
countStepsIn(steps);
// The thread stays until it is killed, so that none of the user's exit handlers runs.
port.ref();
const errors: unknown[] = [];
for (const url of modules) {
  if (declaredFor(request) === undefined)
    await import(url).catch((error: unknown) => errors.push(error));
}
// The search for swallowed errors can begin without the user's functions.
if (request.run === 'known answers' && declaredFor(request) === undefined && errors.length > 0)
  throw errors[0];
for (const script of [request.scripts.runtime, request.scripts.guest]) registerInlineMap(script);
port.postMessage(findNotes(request), []);
