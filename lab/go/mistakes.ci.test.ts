/** Mistakes and legal variants of Go solutions. A mistake replays its saved failure; bench/lab-mistakes.ts searches for them. */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading, sized } from '../../test/tier.ts';
import { describeWithGo, GO_ENVIRONMENT } from './testing/go.ts';
import { CLASSIC_MISTAKES, MISTAKE_TABLES } from './testing/mistakes.ts';
import { writeSolution } from './testing/solution.ts';
import { LEGAL_VARIANTS, trailingEntries, UNFINISHED } from './testing/variants.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

const SHRINK = 'shrink --runs 20 -o shrunk.json';

async function cli(command, changes, file, ...more) {
  const cwd = join(writeSolution(temporaryFolder(), changes, file), '..');
  const words = [...command.split(' '), ...more, '--peer', 'raft', '--no-config'];
  const { code, out } = await runInFolder(words, { cwd, env: GO_ENVIRONMENT });
  return { code, text: out.replaceAll(/\s+/g, ' ') };
}

/** Gives the saved failure of a mistake to `command`. */
function mistaken(name, command, changes = CLASSIC_MISTAKES[name].changes) {
  return cli(command, changes, undefined, resolve(`lab/go/testing/schedules/${name}.json`));
}

describeWithGo('a solution in Go', () => {
  test.each([
    ['waits-for-all-votes', /heard nothing for 5 s.*WaitGroup\.Wait.*"Election Timer"/],
    ['timer-drained-under-lock', /deadlock.*resetTimer/],
    ['deposed-leader-sends', /Won Term.*which it has not won/],
    ['index-read-after-unlock', /Start Index.*Look at \S+ in \(\*Raft\)\.Start/],
    ['index-without-offset', /Start Index.*Look at \S+ in \(\*Raft\)\.Start/],
    ['reply-of-earlier-term', /panic/],
    ['entries-share-the-log', /Entry Terms.*with an entry of term/],
    ['snapshot-sent-under-lock', /Apply Order/],
    ['snapshot-overtakes-command', /wrong message on applyCh/],
    ['reply-credits-newer-snapshot', /Liveness After Heal/],
    ['follower-never-trims', /Trimmed Log.*Look at \S+ in \(\*Raft\)\.Snapshot/],
  ])('with %s is reported', async (name, report) => {
    expect(await mistaken(name, 'replay')).toEqual({
      code: 1,
      text: expect.stringMatching(report),
    });
  });

  test('a report begins at the pause in which the term changed, which needs no long delay', async () => {
    const { code, text } = await mistaken('start-checks-then-locks', SHRINK);
    expect([code, text.includes("The course's tester")]).toEqual([0, false]);
    expect(text).toMatch(
      /Look at \S+ in \(\*Raft\)\.Start.* Paused #\d+: .* other code sets currentTerm from \d+ to \d+.* at \S+ in \(\*Raft\)\.Start: pauses/,
    );
  });

  test('a report says that its failure needs a late service, and names no pause', async () => {
    const { code, text } = await mistaken('outdated-own-snapshot', SHRINK);
    expect([code, text.includes(' Paused ')]).toEqual([0, false]);
    expect(text).toMatch(/ panic.* This run needs a service that is late\./);
  });

  test('a Snapshot that leaves the saving to a later step is no suspect', async () => {
    const trimmed = 'append([]Entry{{Term: rf.termAt(index)}}, rf.log[index-rf.base+1:]...)';
    const { text } = await mistaken('saves-snapshot-later', 'replay', [
      [
        'rf.compact(index, rf.termAt(index), snapshot)',
        `rf.log, rf.base, rf.snapshot = ${trimmed}, index, snapshot`,
      ],
      ['rf.persist() // the vote', ''],
    ]);
    expect(text).toContain('n2 saved nothing after this change: it crashed with votedFor');
    expect(text).not.toContain('(*Raft).Snapshot');
  });

  test('the trace of a long log is small, and opens', async () => {
    const cwd = writeSolution(temporaryFolder(), CLASSIC_MISTAKES['follower-never-trims'].changes);
    const file = JSON.parse(
      readFileSync('lab/go/testing/schedules/follower-never-trims.json', 'utf8'),
    );
    const [durationUs, without] = [6_000_000, ['Trimmed Log']];
    const config = { ...file.config, durationUs, healAtUs: durationUs, without };
    writeFileSync(join(cwd, 'long.json'), JSON.stringify({ ...file, config }));
    const words = 'export trace long.json --peer . -o run.jsonl'.split(' ');
    await runInFolder(words, { cwd, env: GO_ENVIRONMENT });
    expect(statSync(join(cwd, 'run.jsonl')).size).toBeLessThan(5_000_000);
    const { out } = await runInFolder(['replay', 'run.jsonl'], { cwd, env: GO_ENVIRONMENT });
    expect(out).toContain('reproduced: the same events');
  });

  const fuzz = `fuzz --no-shrink --runs ${sized(2)}`;

  test.each(Object.entries(MISTAKE_TABLES))('passes as the solution %s', async (_, { file }) => {
    expect(await cli(fuzz, [], file)).toMatchObject({ code: 0 });
  });

  test.each(leading(Object.entries(LEGAL_VARIANTS), 0, 1))('passes with %s', async (_, changes) => {
    expect(await cli(fuzz, changes)).toMatchObject({ code: 0 });
  });

  test.each(leading(Object.entries(UNFINISHED), 0, 1))(
    'is not accused with %s',
    async (_, changes) => {
      expect((await cli(fuzz, changes)).text).toMatch(/Verdict (PASS|INCOMPLETE)/);
    },
  );

  test('passes with more entries behind its snapshot than a trial has', async () => {
    const { code, text } = await cli(
      'fuzz --runs 6 --jobs 1 --no-shrink',
      trailingEntries('index-64'),
    );
    expect([code, text]).toEqual([0, expect.stringContaining(' 23 of ')]);
  });

  test('may declare two fields of ApplyMsg together', async () => {
    const changes = [['SnapshotTerm  int\n\tSnapshotIndex int', 'SnapshotTerm, SnapshotIndex int']];
    expect(await cli('fuzz --runs 2 --no-shrink', changes)).toMatchObject({ code: 0 });
  });
});
