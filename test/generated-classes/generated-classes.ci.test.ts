/** A default check must pass every generated class, and must still find the bugs that are planted in one. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { drawSeed } from '../../host/class/testing.ts';
import { findDeviation } from '../../record/cause/deviations.ts';
import { findIrregularities } from '../../record/cause/irregularities.ts';
import { Steps } from '../../record/cause/steps.ts';
import { changesOf } from '../../record/changes.ts';
import { Recording } from '../../record/recording.ts';
import { firstAlarm, searchAlarm } from '../first-alarm.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { sized } from '../tier.ts';
import { anyClass, hostClass, PLAIN } from './choices.ts';

const CLASSES = sized({ check: 8, nightly: 150 });
const SEEDS = sized({ check: 2, nightly: 30 });

/** Its memory gets ahead of a queue that waits for a timer. */
const QUEUED = { ...PLAIN, order: 'write-behind', queue: 'timer', followerCommits: 'at-once' };

const host = (choices, showsLog) => hostClass(temporaryFolder(), choices, showsLog);

test('a correct class passes, and gives no wrong answer', async () => {
  const firstSeed = fc.noShrink(fc.integer({ min: 1, max: 1_000_000 }));
  // The manual asks a class with files to take its snapshot before it cuts its log.
  const supported = anyClass.filter(
    ({ disk, compaction }) => disk !== 'files' || compaction !== 'cut-first',
  );
  await fc.assert(
    fc.asyncProperty(supported, firstSeed, async (choices, first) => {
      const peer = await host(choices);
      expect(peer.adapterTraits.wrongAnswers()).toEqual([]);
      expect(firstAlarm(peer, SEEDS, first, 'adaptive-5')).toBeNull();
    }),
    { seed: 1, numRuns: CLASSES },
  );
}, 3_600_000);

test.each([
  ['vote-unsaved', 1, 'Effect Ordering: unsaved-vote'],
  ['overwrite-unsaved', 4, 'Log Matching: written-otherwise-before'],
  ['early-reply', 1, 'Effect Ordering: unsaved-term'],
  ['prev-term-unchecked', 14, 'Match Truth: match-not-held'],
  ['minority-commits', 2, 'Commit Durability: held-by-minority'],
  ['apply-skipped', 8, 'Apply Order: left-out'],
  ['suffix-kept', 40, 'Log Matching: kept-behind-snapshot'],
  ['suffix-dropped', 4, 'Liveness After Heal: not-applied'],
])('the bug %s is found in seed %d: %s', async (bug, seed, what) => {
  const peer = await host({ ...QUEUED, snapshotEvery: 4, bug });
  expect(firstAlarm(peer, 1, seed)?.what).toBe(what);
});

test('a false alarm from an inferred log names `showsLog`, which ends it', async () => {
  const { seed, notes, message } = searchAlarm(await host(QUEUED, false), 27, 30);
  expect(notes).toContain('inferred-log');
  expect(message).toContain('`showsLog: true`');
  expect(firstAlarm(await host(QUEUED), 1, seed)).toBeNull();
});

test('a leader may commit and compact entries whose writes are queued, and those delete nothing', async () => {
  const given = await host({ ...QUEUED, queue: 'chain', leaderSends: 'at-once', snapshotEvery: 1 });
  const { peer, schedule } = drawSeed(given, 9, 'adaptive-4', 5);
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
  expect(firstAlarm(await host({ ...PLAIN, ...choices }), 1, 1441)).toBeNull();
});

test.each([
  ['behind', PLAIN],
  ['ahead of', { ...QUEUED, queue: 'chain', snapshotEvery: 4 }],
])('no step is blamed for its log if the memory is %s the writes', async (_, choices) => {
  const given = await host(choices);
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { peer, schedule } = drawSeed(given, seed, 'adaptive-4');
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
    1411,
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
    2206,
    {
      order: 'disk-first',
      queue: 'batch',
      compaction: 'while-applying',
      install: 'store-first',
      api: 'execute',
    },
  ],
])('a class with files passes if it %s', async (_, seed, choices) => {
  const common = {
    logWrite: 'truncate-then-append',
    leaderSends: 'at-once',
    snapshotEvery: 1,
    transport: 'send',
    show: 'least',
    membership: 'one-at-a-time',
    disk: 'files',
  };
  expect(firstAlarm(await host({ ...PLAIN, ...common, ...choices }), 1, seed)).toBeNull();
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
  expect(firstAlarm(await host({ ...PLAIN, ...choices }), 1, 4322)).toBeNull();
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
  expect(firstAlarm(peer, 1, 1304)).toBeNull();
});
