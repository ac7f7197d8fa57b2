/**
 * Counts the verdicts for the bugs that are planted in generated classes which hide their logs.
 *
 *     node --import tsx bench/planted-in-classes.ts [RUNS] [SEED] [COUNT]
 *
 * Each bug is planted in a class without a queue, in two eager ones with a queue, and in COUNT drawn ones.
 * A line gives the outcome of one campaign, which ends at the first violation.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { firstAlarm } from '../test/first-alarm.ts';
import { anyClass, hostClass, PLAIN, type Choices } from '../test/generated-classes/choices.ts';

const BUGS = [
  'vote-unsaved',
  'overwrite-unsaved',
  'early-reply',
  'prev-term-unchecked',
  'minority-commits',
  'apply-skipped',
  'suffix-kept',
  'suffix-dropped',
];

const [runs = 30, seed = 1, count = 0] = process.argv.slice(2).map(Number);
const eager: Choices = {
  ...PLAIN,
  order: 'write-behind',
  followerCommits: 'at-once',
  snapshotEvery: 4,
};
const withStorage = anyClass.filter(({ disk }) => disk !== 'files');
const styles: Choices[] = [
  { ...PLAIN, order: 'memory-first', snapshotEvery: 4 },
  { ...eager, queue: 'timer' },
  { ...eager, queue: 'chain', leaderSends: 'at-once', api: 'execute' },
  ...(await fc.sample(withStorage, { seed, numRuns: count })),
];

const counts = { fail: 0, INCOMPLETE: 0, pass: 0 };
for (const [style, choices] of styles.entries()) {
  for (const bug of BUGS) {
    const folder = mkdtempSync(join(tmpdir(), 'raft-sim-class-'));
    const alarm = firstAlarm(await hostClass(folder, { ...choices, bug }, false), runs);
    rmSync(folder, { recursive: true });
    const verdict = alarm === null ? 'pass' : alarm.what === 'inferred-log' ? 'INCOMPLETE' : 'fail';
    counts[verdict]++;
    console.log([style, choices.queue, bug, verdict, alarm?.seed, alarm?.what].join('\t'));
  }
}
console.log(`${counts.fail} fail, ${counts.INCOMPLETE} are INCOMPLETE, and ${counts.pass} pass.`);
