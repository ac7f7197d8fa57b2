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

const host = (choices) => hostClass(temporaryFolder(), { ...CUTS_FIRST, ...choices });

test.each([
  ['written-otherwise-before', {}],
  ['left-out', QUEUED],
  ['leader-cut-log', QUEUED],
])(
  'a class with files may cut its log first, in the run that seemed to show %s',
  async (code, choices) => {
    expect(replaySaved(await host(choices), `cut first ${code}`).verdict).toBe('pass');
  },
);

test.each([
  ['left-out', 'left-out', { compaction: 'while-applying', bug: 'apply-skipped' }],
  ['held-by-minority', 'uncommitted', { noop: 'on-demand', bug: 'minority-commits' }],
])('a bug in a class with files still shows as %s', async (code, name, choices) => {
  expect(replaySaved(await host(choices), `other bug ${name}`).violation).toMatchObject({ code });
});
