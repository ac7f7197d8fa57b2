/**
 * The child process of notes-in-child.ts. Its arguments are the files of the request and of the answer. A
 * worker would not do, because V8 ends the whole process when one allocation is too large.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { deserialize } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { countStepsIn } from '../sim/peer/purity-guard.ts';
import { registerInlineMap } from './bundle.ts';
import { declaredFor, findNotes, omission } from './find-notes.ts';
import type { ChildRequest, Origin } from './notes-in-child.ts';

const PATIENCE_MS = 10_000;
const POLL_MS = 100;
const MAX_BYTES = 1_500_000_000;

/** Unlike the watchdog of a campaign, this thread needs no answer from the other, which may be in native code. */
const WATCHDOG = `
  const { steps, output, stuck, leaking } = process.getBuiltinModule('worker_threads').workerData;
  let [seen, stuckMs] = [0, 0];
  setInterval(() => {
    const now = Atomics.load(steps, 0);
    [seen, stuckMs] = [now, now === seen ? stuckMs + ${POLL_MS} : 0];
    const isLeaking = process.memoryUsage.rss() > ${MAX_BYTES};
    if (!isLeaking && stuckMs < ${PATIENCE_MS}) return;
    process.getBuiltinModule('fs').writeFileSync(output, JSON.stringify([isLeaking ? leaking : stuck]));
    process.kill(process.pid, 'SIGKILL');
  }, ${POLL_MS});`;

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

const [input, output] = process.argv.slice(2) as [string, string];
const { origin, ...request } = deserialize(readFileSync(input)) as ChildRequest;
const steps = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
const stuck = omission(request, `it made no progress for ${PATIENCE_MS / 1_000} seconds`);
const leaking = omission(request, 'it ran out of memory');
countStepsIn(steps);
void new Worker(WATCHDOG, {
  eval: true,
  execArgv: [],
  workerData: { steps, output, stuck, leaking },
});

for (const file of origin?.files ?? []) {
  // A module may load only under its test runner. A note then says what is missing.
  if (declaredFor(request) === undefined) await loadAgain(file, origin!).catch(() => null);
}
for (const script of [request.scripts.runtime, request.scripts.guest]) registerInlineMap(script);
writeFileSync(output, JSON.stringify(findNotes(request)));
process.exit(0);
