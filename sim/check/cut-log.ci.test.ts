import { expect, test } from '@jest/globals';
import { hostClass, PLAIN, type Choices } from '../../test/generated-classes/choices.ts';
import { replaySaved } from '../../test/peers/saved.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

const CUTS_FIRST: Choices = { ...PLAIN, disk: 'files', compaction: 'cut-first', snapshotEvery: 1 };
const QUEUED: Partial<Choices> = {
  queue: 'chain',
  leaderSends: 'at-once',
  lateReply: 'as-computed',
  membership: 'one-at-a-time',
};

test.each<[string, boolean, Partial<Choices>]>([
  ['Log Matching: written-otherwise-before', true, {}],
  ['Apply Order: left-out', true, QUEUED],
  ['Leader Append-Only: leader-cut-log', true, QUEUED],
  ['Apply Order: left-out', false, { compaction: 'while-applying', bug: 'apply-skipped' }],
  ['Snapshot Truth: uncommitted', false, { noop: 'on-demand', bug: 'minority-commits' }],
])('whether "%s" names the order of a compaction is %s', async (what, isNamed, choices) => {
  const peer = await hostClass(temporaryFolder(), { ...CUTS_FIRST, ...choices });
  const name = `${isNamed ? 'cut first' : 'other bug'} ${what.split(': ')[1]}`;
  const { property, code, notes = [] } = replaySaved(peer, name).violation;
  const hasNote = notes.some((note) => note.code === 'cut-before-snapshot');
  expect([`${property}: ${code}`, hasNote]).toEqual([what, isNamed]);
});
