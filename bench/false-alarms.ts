/**
 * Counts the generated correct classes that fail, each in seeds of its own.
 *
 *     node --import tsx bench/false-alarms.ts [SEED] [CLASSES] [RUNS] [shown|inferred] [FIXED CHOICES AS JSON]
 *
 * `inferred` omits the option `showsLog`. It draws no class with files, whose log is always shown.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { firstAlarm } from '../test/first-alarm.ts';
import { anyClass, hostClass, type Choices } from '../test/generated-classes/choices.ts';

const [seed = '1', classes = '150', runs = '30', log = 'shown', fixed = '{}'] =
  process.argv.slice(2);
const showsLog = log === 'shown';
const drawn = fc.sample(
  anyClass.filter(({ disk }) => showsLog || disk !== 'files'),
  { seed: Number(seed), numRuns: Number(classes) },
);

let failures = 0;
for (const [at, each] of drawn.entries()) {
  const choices = { ...each, ...(JSON.parse(fixed) as Partial<Choices>) };
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-class-'));
  const peer = await hostClass(folder, choices, showsLog);
  const alarm = firstAlarm(peer, Number(runs), 1 + at * Number(runs));
  const wrongAnswers = peer.adapterTraits!.wrongAnswers!();
  if (wrongAnswers.length > 0) console.log(JSON.stringify({ wrongAnswers, choices }));
  rmSync(folder, { recursive: true });
  if (alarm === null) continue;
  failures++;
  console.log(JSON.stringify({ ...alarm, choices }));
}
console.log(`${failures} of ${drawn.length} classes fail in ${runs} seeds.`);
