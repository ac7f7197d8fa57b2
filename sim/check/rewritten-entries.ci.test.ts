/** A write is judged as it is issued, by the later of the term in the view and the last written term. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { ASYNC_CLASS, hostEdited } from '../../host/class/testing.ts';
import { hostRaft } from '../../host/host-raft.ts';
import { untracedHistory } from '../../record/history/history.ts';
import { Recording } from '../../record/recording.ts';
import { editedTemplate } from '../../test/edited-peers.ts';
import { firstAlarm } from '../../test/first-alarm.ts';
import { hostClass, PLAIN } from '../../test/generated-classes/choices.ts';
import { repairedTemplate } from '../../test/pure-template.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { replaySaved, savedRun } from '../../test/peers/saved.ts';

const APPEND =
  'if (firstNew >= 0) append(server, prevLogIndex + firstNew, entries.slice(firstNew));';

const rewritesTail = editedTemplate([
  APPEND,
  `const kept = log.slice(state.commitIndex, prevLogIndex + firstNew);
  if (firstNew >= 0) append(server, state.commitIndex, [...kept, ...entries.slice(firstNew)]);`,
]);

test('a peer that rewrites its uncommitted entries fails most seeds', () => {
  const alarms = Array.from({ length: 20 }, (_, at) => firstAlarm(rewritesTail, 1, 1 + at)?.what);
  const found = alarms.filter((what) => what === 'Acknowledged Kept: cut-acknowledged');
  expect(found.length).toBeGreaterThan(10);
});

const REWRITTEN = 'rewritten entry';

test('the rule can be disabled', () => {
  const { code, facts } = replaySaved(rewritesTail, REWRITTEN).violation;
  expect([code, facts]).toMatchObject(['cut-acknowledged', { matchIndex: 1, after: 0 }]);
  const without = ['Rewritten Entries'];
  expect(replaySaved(rewritesTail, REWRITTEN, { without }).verdict).toBe('pass');
});

test('its history names the write', () => {
  const { rows } = untracedHistory(new Recording(rewritesTail, savedRun(REWRITTEN)));
  expect(rows.map(({ text }) => text)).toContain('begins to delete its stored entries after 0');
});

test('a log that stays shorter keeps the identity of its failure', () => {
  const peer = editedTemplate([
    APPEND,
    `if (firstNew < 0 && prevLogIndex >= state.commitIndex) append(server, prevLogIndex + entries.length, []); ${APPEND}`,
  ]);
  expect(firstAlarm(peer, 20).what).toBe('Acknowledged Kept: lost-acknowledged');
});

test.each([
  ['in two writes', 'await storage.saveEntries([], first);', 'Acknowledged Kept: cut-acknowledged'],
  ['in one call', '', undefined],
])('a class replaces acknowledged entries on its disk %s', async (_, cut, what) => {
  const edit = [
    'await this.store(entries.slice(fresh), prevLogIndex + 1 + fresh);',
    `$& else if (entries.length > 0 && prevLogIndex >= this.commitIndex) {
      const [{ storage }, first] = [this.options, prevLogIndex + 1];
      const tail = this.log.slice(prevLogIndex - this.snapshot.index);
      ${cut} await storage.saveEntries(tail, first);
    }`,
  ];
  const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [edit], { showsLog: true });
  const alarms = [1, 2, 3, 4].flatMap((seed) => firstAlarm(peer, 1, seed)?.what ?? []);
  expect(alarms).toEqual(what === undefined ? [] : expect.arrayContaining([what]));
});

test('a class may store a later term and its entries before it adopts them', async () => {
  const folder = repairedTemplate();
  const entry = join(folder, 'adapter.js');
  writeFileSync(
    entry,
    `import * as raft from './raft.ts';
    import { bootWith } from ${JSON.stringify(resolve('test/guests/stores-first.js'))};
    export default (runtime) => bootWith(raft, runtime);`,
  );
  const peer = await hostRaft({ entry, showsLog: true });
  expect(firstAlarm(peer, 3)).toBeNull();
  expect(replaySaved(peer, 'later term stored first').verdict).toBe('pass');
});

test('a class may write its files before its memory', async () => {
  const peer = await hostClass(temporaryFolder(), {
    ...PLAIN,
    order: 'disk-first',
    logWrite: 'truncate-then-append',
    disk: 'files',
  });
  expect(firstAlarm(peer, 4)).toBeNull();
});
