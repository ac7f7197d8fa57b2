/** A default check must pass every generated class, and must still find the bugs that are planted in one. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { drawSeed, outcomeOf } from '../../host/class/testing.ts';
import { findDeviation } from '../../record/cause/deviations.ts';
import { findIrregularities } from '../../record/cause/irregularities.ts';
import { Steps } from '../../record/cause/steps.ts';
import { changesOf } from '../../record/changes.ts';
import { Recording } from '../../record/recording.ts';
import { firstAlarm } from '../first-alarm.ts';
import { replaySaved, savedRun } from '../guests/saved-runs.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { sized } from '../tier.ts';
import { anyClass, hostClass, PLAIN } from './choices.ts';
import { COMPACTS_QUEUED, hostWithheld, WITHHELD_RUN } from './withheld.ts';

const CLASSES = sized(8);
const SEEDS = sized(2);

/** Its memory gets ahead of a queue that waits for a timer. */
const QUEUED = { ...PLAIN, order: 'write-behind', queue: 'timer', followerCommits: 'at-once' };

const host = (choices, showsLog) => hostClass(temporaryFolder(), choices, showsLog);

function expectPass(peer, name) {
  expect(replaySaved(peer, name)).toMatchObject({ violation: null, limit: null });
}

test('a correct class passes, and gives no wrong answer', async () => {
  const firstSeed = fc.noShrink(fc.integer({ min: 1, max: 1_000_000 }));
  await fc.assert(
    fc.property(anyClass, firstSeed, async (choices, first) => {
      const peer = await host(choices);
      expect(peer.adapterTraits.wrongAnswers()).toEqual([]);
      expect(firstAlarm(peer, SEEDS, first)).toBeNull();
    }),
    { seed: 1, numRuns: CLASSES },
  );
});

test.each([
  ['vote-unsaved', 'Effect Ordering: unsaved-vote'],
  ['overwrite-unsaved', 'Log Matching: written-otherwise-before'],
  ['early-reply', 'Effect Ordering: unsaved-term'],
  ['prev-term-unchecked', 'Match Truth: match-not-held'],
  ['minority-commits', 'Commit Durability: held-by-minority'],
  ['apply-skipped', 'Apply Order: left-out'],
  ['suffix-kept', 'Log Matching: kept-behind-snapshot'],
  ['suffix-dropped', 'Liveness After Heal: not-applied'],
])('the bug %s is found: %s', async (bug, what) => {
  const peer = await host({ ...QUEUED, snapshotEvery: 4, bug });
  expect(outcomeOf([replaySaved(peer, bug)])).toBe(what);
});

test('a class that hides its log may commit entries whose writes wait for a timer', async () => {
  expectPass(await host(QUEUED, false), 'inferred-log');
});

test('a violation that rests on a guessed log gives no verdict, and `showsLog` decides it', async () => {
  expect(replaySaved(await hostWithheld(temporaryFolder()), WITHHELD_RUN)).toMatchObject({
    verdict: 'limit',
    violation: null,
    limit: { code: 'inferred-log', message: expect.stringContaining('`showsLog: true`') },
  });
  expectPass(await host(COMPACTS_QUEUED), WITHHELD_RUN);
});

test('a leader may commit and compact entries whose writes are queued, and those delete nothing', async () => {
  const given = await host({ ...QUEUED, queue: 'chain', leaderSends: 'at-once', snapshotEvery: 1 });
  const { peer, schedule } = savedRun(given, 'compacts-queued-entries');
  const recording = new Recording(peer, schedule);
  expect(recording.violation).toBeNull();
  const ofLeaders = recording.events.filter(
    ({ node, number }) => node > 0 && recording.viewAt(node, number + 1)?.role === 'leader',
  );
  const codes = ofLeaders.flatMap(({ number }) =>
    changesOf(recording, number).map(({ code }) => code),
  );
  expect([codes.includes('writes-entries'), codes.includes('cuts-log')]).toEqual([true, false]);
});

test("a reply to an earlier snapshot is not misread if its round equals the latest one's index", async () => {
  const choices = {
    order: 'memory-first',
    leaderSends: 'at-once',
    lateReply: 'as-computed',
    apply: 'microtask',
    snapshotEvery: 1,
    noop: 'on-demand',
    transport: 'send',
  };
  expectPass(await host({ ...PLAIN, ...choices }), 'reply-to-earlier-snapshot');
});

test.each([
  ['behind', PLAIN],
  ['ahead of', { ...QUEUED, queue: 'chain', snapshotEvery: 4 }],
])('no step is blamed for its log if the memory is %s the writes', async (_, choices) => {
  const given = await host(choices);
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { peer, schedule } = drawSeed(given, seed);
    const steps = new Steps(new Recording(peer, schedule));
    expect(steps.all.flatMap((step) => findDeviation(steps, step) ?? [])).toEqual([]);
    expect(findIrregularities(steps, steps.all).filter(({ kind }) => /entr/.test(kind))).toEqual(
      [],
    );
  }
});

test.each([
  [
    'cuts its log before a snapshot',
    'cuts-before-snapshot',
    {
      order: 'memory-first',
      queue: 'timer',
      compaction: 'cut-first',
      install: 'restore-first',
      api: 'propose',
    },
  ],
  [
    'compacts the change that leaves it alone',
    'compacts-last-change',
    {
      order: 'disk-first',
      queue: 'batch',
      compaction: 'while-applying',
      install: 'store-first',
      api: 'execute',
    },
  ],
])('a class with files passes if it %s', async (_, name, choices) => {
  const common = {
    logWrite: 'truncate-then-append',
    leaderSends: 'at-once',
    snapshotEvery: 1,
    transport: 'send',
    show: 'least',
    membership: 'one-at-a-time',
    disk: 'files',
  };
  expectPass(await host({ ...PLAIN, ...common, ...choices }), name);
});

test('a membership change counts although it is compacted before its write', async () => {
  const choices = {
    order: 'write-behind',
    queue: 'immediate',
    leaderSends: 'at-once',
    apply: 'microtask',
    snapshotEvery: 1,
    api: 'execute',
    membership: 'one-at-a-time',
    disk: 'failing-storage',
  };
  expectPass(await host({ ...PLAIN, ...choices }), 'change-compacted-before-write');
});

test('one flush may write stale entries, and then the snapshots that have replaced them', async () => {
  const peer = await host({
    order: 'write-behind',
    queue: 'immediate',
    logWrite: 'truncate-then-append',
    copy: 'clone',
    followerCommits: 'at-once',
    leaderSends: 'after-write',
    lateReply: 'as-computed',
    apply: 'inline',
    snapshotEvery: 4,
    compaction: 'cut-first',
    install: 'restore-first',
    api: 'execute',
    noop: 'on-demand',
    transport: 'call',
    show: 'least',
    membership: 'one-at-a-time',
    disk: 'storage',
  });
  expectPass(peer, 'stale-entries-then-snapshots');
});
