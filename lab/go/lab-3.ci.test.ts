/** The scenario lab-3 on Go solutions. Each test replays a known seed; bench/lab-mistakes.ts searches for them. */
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { runProgramAlone } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading, sized } from '../../test/tier.ts';
import { describeWithGo, GO_ENVIRONMENT } from './testing/go.ts';
import { nightlyTest } from '../../test/tiered-test.ts';
import { CLASSIC_MISTAKES, MISTAKE_TABLES } from './testing/mistakes.ts';
import { writeSolution } from './testing/solution.ts';
import { LEGAL_VARIANTS, UNFINISHED } from './testing/variants.ts';

jest.setTimeout(1_800_000);

async function cli(command, changes, file) {
  const cwd = join(writeSolution(temporaryFolder(), changes, file), '..');
  const words = [...command.split(' '), '--peer', 'raft', '--no-config'];
  const { code, out } = await runProgramAlone(words, { cwd, env: GO_ENVIRONMENT });
  return { code, text: out.replaceAll(/\s+/g, ' ') };
}

const mistaken = (name, command) => cli(command, CLASSIC_MISTAKES[name].changes);

describeWithGo('lab-3', () => {
  test.each([
    ['waits-for-all-votes', 8, /heard nothing for 5 s.*WaitGroup\.Wait.*"Election Timer"/],
    ['timer-drained-under-lock', 21, /deadlock.*resetTimer/],
    ['deposed-leader-sends', 4, /which it has not won.*"Won Term"/],
    ['index-read-after-unlock', 1, /"Start Index".*Look at \S+ in \(\*Raft\)\.Start/],
    ['index-without-offset', 1, /"Start Index".*Look at \S+ in \(\*Raft\)\.Start/],
    ['reply-of-earlier-term', 19, /panic/],
    ['entries-share-the-log', 105, /with an entry of term.*"Entry Terms"/],
    ['snapshot-sent-under-lock', 50, /Apply Order/],
    ['snapshot-overtakes-command', 7, /wrong message on applyCh/],
    ['reply-credits-newer-snapshot', 21, /Liveness After Heal/],
    ['follower-never-trims', 80, /"Trimmed Log".*Look at \S+ in \(\*Raft\)\.Snapshot/],
  ])('finds %s in seed %i', async (name, seed, report) => {
    expect(await mistaken(name, `replay lab-3:${seed}`)).toEqual({
      code: 1,
      text: expect.stringMatching(report),
    });
  });

  test('a report begins at the pause in which the term changed, which needs no long delay', async () => {
    const { code, text } = await mistaken(
      'start-checks-then-locks',
      'fuzz --seeds lab-3:4 --jobs 1',
    );
    expect([code, text.includes("The course's tester")]).toEqual([1, false]);
    expect(text).toMatch(
      /Look at \S+ in \(\*Raft\)\.Start.* Paused #\d+: .* other code sets currentTerm from \d+ to \d+.* at \S+ in \(\*Raft\)\.Start: pauses/,
    );
  });

  test('a report says that its failure needs a late service, and names no pause', async () => {
    const { code, text } = await mistaken(
      'outdated-own-snapshot',
      'fuzz --seeds lab-3:29 --jobs 1',
    );
    expect([code, text.includes(' Paused ')]).toEqual([1, false]);
    expect(text).toMatch(/After shrinking.* panic.* This run needs a service that is late\./);
  });

  test('a Snapshot that leaves the saving to a later step is no suspect', async () => {
    const trimmed = 'append([]Entry{{Term: rf.termAt(index)}}, rf.log[index-rf.base+1:]...)';
    const { text } = await cli('replay lab-1:2 --servers 3', [
      [
        'rf.compact(index, rf.termAt(index), snapshot)',
        `rf.log, rf.base, rf.snapshot = ${trimmed}, index, snapshot`,
      ],
      ['rf.persist() // the vote', ''],
    ]);
    expect(text).toContain('n2 restarted without that vote');
    expect(text).not.toContain('(*Raft).Snapshot');
  });

  nightlyTest('the export of a long log warns that its trace cannot be opened', async () => {
    const cwd = writeSolution(temporaryFolder(), CLASSIC_MISTAKES['follower-never-trims'].changes);
    const words = 'export trace lab-3:80 --peer . -o run.jsonl'.split(' ');
    expect(await runProgramAlone(words, { cwd, env: GO_ENVIRONMENT })).toMatchObject({
      code: 0,
      err: expect.stringContaining('cannot open a trace of over 64 MiB'),
    });
  });

  const fuzz = `fuzz --scenario lab-3 --no-shrink --runs ${sized({ check: 4, nightly: 300 })}`;

  test.each(Object.entries(MISTAKE_TABLES))('passes the solution %s', async (_, { file }) => {
    expect(await cli(fuzz, [], file)).toMatchObject({ code: 0 });
  });

  test.each(leading(Object.entries(LEGAL_VARIANTS), 0, 1))('passes %s', async (_, changes) => {
    expect(await cli(fuzz, changes)).toMatchObject({ code: 0 });
  });

  test.each(leading(Object.entries(UNFINISHED), 0, 1))('does not accuse %s', async (_, changes) => {
    expect((await cli(fuzz, changes)).text).toMatch(/Verdict (PASS|INCOMPLETE)/);
  });

  test('reads a log that is trimmed late, and leaves the runs of lab-1 as they were', async () => {
    const changes = LEGAL_VARIANTS['keeps-trailing-entries'];
    const { code, text } = await cli('fuzz --seeds lab-3:1..12 --no-shrink', changes);
    expect([code, text]).toEqual([0, expect.stringContaining(' 20 checks')]);
    const earlier = await cli('fuzz --seeds lab-1:1..1 --reporter json', changes);
    expect(JSON.parse(earlier.text).hash).toBe('816dbdd25845f42c');
  });

  test('lab-2 passes a solution that declares two fields of ApplyMsg together', async () => {
    const changes = [['SnapshotTerm  int\n\tSnapshotIndex int', 'SnapshotTerm, SnapshotIndex int']];
    expect(await cli('fuzz --seeds lab-2:1..4 --no-shrink', changes)).toMatchObject({ code: 0 });
  });
});
