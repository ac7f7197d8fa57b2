/**
 * Counts the generated correct classes or pure peers that fail, each in seeds of its own.
 *
 *     node --import tsx bench/false-alarms.ts [SEED] [COUNT] [RUNS] [shown|inferred|pure] [FIXED CHOICES AS JSON] [SCENARIO]
 *
 * `inferred` omits the option `showsLog`. It draws no class with files, whose log is always shown.
 * `pure` draws pure peers instead of classes. As in a campaign, each seed chooses its cluster's size.
 * A class with a withheld verdict and no violation is counted apart, as INCOMPLETE.
 * A class may exhaust the heap, so the classes run in a child process, whose death counts as a failure.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { DEFAULT_SCENARIO } from '../scenarios/index.ts';
import { anyClass } from '../test/generated-classes/choices.ts';
import { anyPeer } from '../test/generated-peers/choices.ts';
import type { Findings, Task } from './false-alarms-process.ts';

const [
  seed = '1',
  count = '150',
  runs = '30',
  kind = 'shown',
  fixed = '{}',
  scenario = DEFAULT_SCENARIO,
] = process.argv.slice(2);
const showsLog = kind === 'shown';
const isPure = kind === 'pure';
const drawn = await fc.sample<Task['choices']>(
  isPure ? anyPeer : anyClass.filter(({ disk }) => showsLog || disk !== 'files'),
  { seed: Number(seed), numRuns: Number(count) },
);

const start = (): ChildProcess => fork(new URL('false-alarms-process.ts', import.meta.url));
let child = start();

/** Resolves to null if the process dies. */
function perform(task: Task): Promise<Findings | null> {
  return new Promise((resolve) => {
    const onExit = (): void => resolve(null);
    child.once('exit', onExit).once('message', (found: Findings) => {
      child.off('exit', onExit);
      resolve(found);
    });
    child.send(task);
  });
}

let failures = 0;
const incomplete: object[] = [];
for (const [at, each] of drawn.entries()) {
  const choices = { ...each, ...(JSON.parse(fixed) as object) };
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-class-'));
  const firstSeed = 1 + at * Number(runs);
  const found = await perform({
    folder,
    choices,
    showsLog,
    runs: Number(runs),
    firstSeed,
    scenario,
  });
  rmSync(folder, { recursive: true });
  if (found === null) {
    failures++;
    console.log(JSON.stringify({ firstSeed, died: child.signalCode ?? child.exitCode, choices }));
    child = start();
    continue;
  }
  const { alarm, wrongAnswers } = found;
  if (wrongAnswers.length > 0) console.log(JSON.stringify({ wrongAnswers, choices }));
  if (alarm === null) continue;
  if (alarm.what === 'inferred-log') incomplete.push(choices);
  else failures++;
  console.log(JSON.stringify({ ...alarm, choices }));
}
child.kill();
console.log(
  `${failures} of ${drawn.length} ${isPure ? 'pure peers' : 'classes'} fail in ${runs} seeds.`,
);
const unqueued = incomplete.filter((each) => 'queue' in each && each.queue === 'none');
if (!isPure)
  console.log(
    `${incomplete.length} are INCOMPLETE, of which ${unqueued.length} write without a queue.`,
  );
