/**
 * The process of one round of `fuzz --watch`. It loads the user's code once, after the save, so no
 * cache of Node's or ours can hold an earlier version. Everything else is done in advance.
 */
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { resolve, sep } from 'node:path';
import { Worker } from 'node:worker_threads';
import { prepareThreads } from '../campaign/engine/spare-threads.ts';
import { filesUnderTest } from '../project/config/inputs.ts';
import { importLibrary } from '../lib/node/library.ts';
import { prepareTranspiler } from '../project/config/transpile.ts';
import { loadCommands } from './commands.ts';
import { findOptionValue } from './options/find-option.ts';
import { watchRound } from './output/round.ts';
import { runProcess } from './process.ts';
import type { Order, RoundFacts, RoundMessage } from './watch/messages.ts';

/** Ends this process and its group if the watch is killed. It is a thread, since the main one may hang. */
const GUARD = `
const { parent, temporary } = require('node:worker_threads').workerData;
setInterval(() => {
  if (process.ppid === parent) return;
  try {
    require('node:fs').rmSync(temporary, { recursive: true, force: true });
    process.kill(-process.pid, 'SIGTERM');
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}, 200);`;

/** Runs `fuzz` when the watch says so. `variable` is the value of `ROUND_VARIABLE`. */
export async function serveRound(args: readonly string[], variable: string): Promise<void> {
  const guard = new Worker(GUARD, { eval: true, workerData: JSON.parse(variable), execArgv: [] });
  watchRound.listener = {
    onLoaded: () => tell({ inputs: [...filesUnderTest(), ...requiredFiles()] }),
    onStarted: (outputs) => tell({ outputs: outputs.map((path) => resolve(path)) }),
  };
  const started = new Promise<readonly string[]>((start) => {
    let prepared: Promise<unknown> = Promise.resolve();
    process.on('message', (order: Order) => {
      if (order.type === 'prepare') prepared = prepare(args);
      else start(prepared.then(() => order.args));
    });
  }).finally(() => {
    // From now on, a promise of the user's that never settles must end the process.
    guard.unref();
    process.channel?.unref();
  });
  tell({ verdict: await runProcess(args, started) });
}

function tell(facts: RoundFacts): void {
  // The callback takes the error if the watch has ended.
  process.send!({ raftSim: facts } satisfies RoundMessage, () => {});
}

/** An error here occurs again in the round, which reports it. */
function prepare(args: readonly string[]): Promise<unknown> {
  const jobs = Number(findOptionValue(args, '--jobs') ?? availableParallelism());
  return Promise.allSettled([
    loadCommands('fuzz'),
    importLibrary(),
    prepareTranspiler(),
    prepareThreads('runners', jobs),
    prepareThreads('side', 1),
  ]);
}

/** No bundle lists the files that the user's code loads with a `require` of its own. */
function requiredFiles(): readonly string[] {
  const files = Object.keys(createRequire(import.meta.url).cache);
  return files.filter((file) => !file.includes(`${sep}node_modules${sep}`));
}
