/** Correct classes that once raised false alarms. Each saved run is one in which that happened. */
import { expect, test } from '@jest/globals';
import { replaySaved } from '../../test/guests/saved-runs.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ASYNC_CLASS, evaluationsOf, hostEdited, outcomeOf, runSeeds } from './testing.ts';

const host = (edits, options) => hostEdited(temporaryFolder(), ASYNC_CLASS, edits, options);

/** `runs` is the name of a saved run, or a number of seeds. */
async function expectPass(edits, options, runs) {
  const peer = await host(edits, options);
  const results = typeof runs === 'string' ? [replaySaved(peer, runs)] : runSeeds(peer, 1, runs);
  expect(outcomeOf(results)).toBeNull();
  return results;
}

test('a leader with an unstable log may commit and compact in one step', async () => {
  const results = await expectPass([], { design: ['unstable-log'] }, 'commits-and-compacts');
  expect(evaluationsOf(results, 'Snapshot Truth')).toBeGreaterThan(0);
});

test('a class that shows no commit index may end a snapshot at a no-op', async () => {
  const results = await expectPass(
    [['leader, commitIndex, matchIndex };', 'leader };']],
    {},
    'snapshot-at-no-op',
  );
  expect(evaluationsOf(results, 'Snapshot Truth')).toBeGreaterThan(0);
});

test('a server may compact its log as it starts', async () => {
  const edits = [
    [
      '    others,\n',
      '    others,\nknown: runtime.disk.known,\nkeep: (index) => runtime.store("known", index),\n',
    ],
    [
      '    if (this.commitIndex - this.snapshot.index <',
      'if (this.timer) await this.options.keep(this.commitIndex);\nif (this.commitIndex - this.snapshot.index <',
    ],
    ['< SNAPSHOT_EVERY) return;', '< (this.timer ? SNAPSHOT_EVERY : 1)) return;'],
    [
      'if (snapshot !== null) this.restore(snapshot);',
      'if (snapshot !== null) this.restore(snapshot);\nawait this.commit(this.options.known ?? 0);',
    ],
  ];
  await expectPass(edits, {}, 4);
});

test('a leader may commit on every fifth heartbeat', async () => {
  const edits = [
    ['    await this.advanceCommit();\n', ''],
    ['      if (success) await this.advanceCommit();\n', ''],
    [
      '      this.awaitHeartbeat();\n',
      `      this.awaitHeartbeat();
      this.beats = (this.beats ?? 0) + 1;
      if (this.beats % 5 === 0) void this.locked(async () => this.role === 'leader' && this.advanceCommit());`,
    ],
  ];
  const results = await expectPass(edits, {}, 'commits-on-fifth-heartbeat');
  expect(results[0].committed).toBeGreaterThan(0);
});

test.each([
  ['a retried request', 'Math.random()', '    return new Promise((resolve, reject) => {\n'],
  ['a duplicated message', 'Math.random()', '    return this.locked(async () => {\n'],
  ['a duplicated message', 'crypto.randomUUID()', '    return this.locked(async () => {\n'],
])('%s gets a new value from %s', async (_, draw, place) => {
  const unique = `const id = ${draw}; this.ids ??= new Set(); console.assert(!this.ids.has(id)); this.ids.add(id);\n`;
  await expectPass([[place, unique + place]], {}, 6);
});

test("a follower may apply its committed entries while it stores a leader's snapshot", async () => {
  const edits = [
    ['SNAPSHOT_EVERY = 20', 'SNAPSHOT_EVERY = 3'],
    // It leaves the last committed entry for later.
    [
      'await this.commit(Math.min(leaderCommit, prevLogIndex + entries.length));',
      'this.due = Math.max(this.due ?? 0, Math.min(leaderCommit, prevLogIndex + entries.length));\nawait this.commit(entries.length > 0 ? this.due - 1 : this.due);',
    ],
    [
      '      await this.compact(snapshot);\n',
      `const stored = this.compact(snapshot);
      const { command = null } = this.log[this.commitIndex - this.snapshot.index] ?? {};
      if (this.due > this.commitIndex && command !== null) this.options.machine.apply(this.commitIndex + 1, command);
      await stored;\n`,
    ],
  ];
  await expectPass(edits, {}, 12);
});

test('a class has its own heartbeat, and no next indices to check', async () => {
  const peer = await host([], { rules: ['Next Beyond Match'] });
  expect(peer.adapterTraits.heartbeatUs).toBe(50_000);
  const results = runSeeds(peer, 2);
  expect(evaluationsOf(results, 'Monotone Match')).toBeGreaterThan(0);
  expect(evaluationsOf(results, 'Next Beyond Match')).toBe(0);
});
