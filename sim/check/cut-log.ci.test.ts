import { expect, test } from '@jest/globals';
import { firstAlarm } from '../../test/first-alarm.ts';
import { hostClass, PLAIN, type Choices } from '../../test/generated-classes/choices.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

const CUTS_FIRST: Choices = { ...PLAIN, disk: 'files', compaction: 'cut-first', snapshotEvery: 1 };
const QUEUED: Partial<Choices> = {
  queue: 'chain',
  leaderSends: 'at-once',
  lateReply: 'as-computed',
  membership: 'one-at-a-time',
};

test.each<[string, boolean, number, Partial<Choices>]>([
  ['Log Matching: written-otherwise-before', true, 4, {}],
  ['Apply Order: left-out', true, 8, QUEUED],
  ['Leader Append-Only: leader-cut-log', true, 43, QUEUED],
  ['Apply Order: left-out', false, 1, { compaction: 'while-applying', bug: 'apply-skipped' }],
  ['Snapshot Truth: uncommitted', false, 1, { noop: 'on-demand', bug: 'minority-commits' }],
])('whether "%s" names the order of a compaction is %s', async (what, isNamed, seed, choices) => {
  const peer = await hostClass(temporaryFolder(), { ...CUTS_FIRST, ...choices });
  const alarm = firstAlarm(peer, 20, seed)!;
  expect([alarm.what, alarm.notes.includes('cut-before-snapshot')]).toEqual([what, isNamed]);
});
