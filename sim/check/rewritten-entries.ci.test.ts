/** A write is judged as it is issued, by the later of the term in the view and the last written term. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { readKnownFailures } from '../../campaign/failures/known.ts';
import { replay } from '../../campaign/failures/replay.ts';
import { ASYNC_CLASS, drawSeed, hostEdited } from '../../host/class/testing.ts';
import { hostRaft } from '../../host/host-raft.ts';
import { fileOfRun } from '../../project/files/recorded-run.ts';
import { untracedHistory } from '../../record/history/history.ts';
import { Recording } from '../../record/recording.ts';
import { editedTemplate } from '../../test/edited-peers.ts';
import { firstAlarm } from '../../test/first-alarm.ts';
import { hostClass, PLAIN } from '../../test/generated-classes/choices.ts';
import { repairedTemplate } from '../../test/pure-template.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { runSchedule } from '../run.ts';
import { printScheduleFile } from '../schedule/file/schedule-file.ts';
import { toDecisions } from '../to-decisions.ts';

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

test('the rule can be disabled, and a run of 0.12.0 lacks it', () => {
  const { violation, schedule } = run(rewritesTail, { seed: 'adaptive-4:1' });
  expect(violation.facts).toEqual({ server: 2, term: 6, matchIndex: 1, after: 0 });
  for (const change of [{ without: ['Rewritten Entries'] }, { checksVersion: 8 }]) {
    const config = { ...schedule.config, ...change };
    expect(runSchedule(rewritesTail, { ...schedule, config }).verdict).toBe('pass');
  }
});

test('its history names the write', () => {
  const { peer, schedule } = drawSeed(rewritesTail, 1, 'adaptive-4', 3);
  const { rows } = untracedHistory(new Recording(peer, schedule));
  expect(rows.map(({ text }) => text)).toContain('begins to delete its stored entries after 0');
});

test('a known failure of 0.12.0, in which a crash tore the write, makes the write known too', () => {
  const seed = 'adaptive-4:27';
  const drawn = run(rewritesTail, { seed }).schedule;
  const { schedule } = toDecisions(rewritesTail, {
    ...drawn,
    config: { ...drawn.config, checksVersion: 8 },
  });
  const path = join(temporaryFolder(), 'torn.json');
  writeFileSync(
    path,
    printScheduleFile(fileOfRun(rewritesTail, schedule, replay(rewritesTail, schedule, path))),
  );
  const checks = readKnownFailures(path, rewritesTail).map(({ property }) => property);
  expect(checks).toEqual(['Restart Truth', 'Acknowledged Kept']);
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
  expect(run(peer, { seed: 'adaptive-4:111', servers: 5 }).verdict).toBe('pass');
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
