/** Each freedom that the manual lists has a mistake that the default scenario finds. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { FREEDOMS } from '../../contract/freedoms.ts';
import { run, shrink } from '../../index.ts';
import { runSchedule } from '../../sim/run.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { firstAlarm, searchAlarm } from '../first-alarm.ts';
import {
  editedClass,
  flushingClass,
  NEEDING_FREEDOMS,
  OTHERS,
  OVERTAKEN,
  rewinding,
} from './mistakes.ts';

/** These mistakes need many runs, so a failing seed is tried before the others. */
const KNOWN_SEEDS = {
  'Acknowledges an entry that was replaced meanwhile': 202,
  'Allows a read at too low an index': 43,
  'Appends after it was deposed': 9,
  'Compares entries by identity': 18,
  'Counts the entries of a later write': 41,
  'Passes on an outdated snapshot': 16,
  'Takes a rejected write for durable': 32,
  'Waits for one particular token': 20,
};
const search = (peer, name) => searchAlarm(peer, KNOWN_SEEDS[name] ?? 1, 300);
const checkOf = (alarm) => alarm?.what.split(':')[0];

test('each row of the table has a mistake here, or is not modelled', () => {
  const [section] = /## Freedoms of the contract[^#]*(?:#[^#]+)*/.exec(
    readFileSync('docs/reference/fault-model.md', 'utf8'),
  );
  const rows = section.match(/^\| `.*/gm).map((line) => line.split('|').map((cell) => cell.trim()));
  const modelled = rows.filter((row) => row[3] !== 'Not modelled');
  expect(new Set(modelled.map((row) => row[4]))).toEqual(
    new Set([...Object.keys({ ...NEEDING_FREEDOMS, ...OTHERS }), Object.keys(OVERTAKEN)[0]]),
  );
  expect(FREEDOMS.filter((name) => !rows.some((row) => row[3] === `\`${name}\``))).toEqual([]);
});

test.each(Object.entries(NEEDING_FREEDOMS))(
  '%s: it fails only with its freedom, which the report names',
  (name, [make, check, note]) => {
    const peer = make();
    const alarm = search(peer, name);
    expect([checkOf(alarm), alarm.notes]).toEqual([check, expect.arrayContaining([note])]);
    const { schedule } = run(peer, { seed: alarm.seed });
    const config = { ...schedule.config, freedoms: [] };
    expect(runSchedule(peer, { ...schedule, config }).violation).toBeNull();
  },
);

test('shrinking drops the freedoms that a failure does not need', () => {
  const peer = NEEDING_FREEDOMS['Applies the rest again'][0]();
  const { schedule } = run(peer, { seed: 8 });
  expect(schedule.config.freedoms).toContain('single-writes');
  const { best } = shrink(peer, schedule, 2_000);
  expect(best.schedule.config.freedoms).toEqual(['lagging-applies']);
  expect(best.violation.notes.map(({ code }) => code)).toEqual(['lagging-applies']);
});

test('the rule about outdated snapshots can be disabled', () => {
  const { seed } = search(rewinding, 'Passes on an outdated snapshot');
  expect(run(rewinding, { seed, without: ['Snapshot Order'] }).verdict).toBe('pass');
});

test.each(Object.entries(OTHERS))('%s: it fails', (name, [make, check]) => {
  expect(checkOf(search(make(), name))).toBe(check);
});

test.each(Object.entries(OVERTAKEN))('%s: the class fails', async (name, [edits, check]) => {
  expect(checkOf(search(await editedClass(edits), name))).toBe(check);
});

test('a class whose writes wait for a timer reaches the bug in its rare snapshot', async () => {
  const peer = await flushingClass(2, ['this.log = agrees ?', 'this.log = false ?']);
  expect(checkOf(firstAlarm(peer, 1, 80))).toBe('Effect Consistency');
});

test('a deposed leader may commit on a late reply, and compact in the same step', async () => {
  const peer = await editedClass([['!reply || this.leadership !== leadership', '!reply']]);
  const { verdict, schedule } = run(peer, { seed: 580_623_791 });
  const unclaimed = runSchedule(
    { ...peer, claims: undefined },
    toDecisions(peer, schedule).schedule,
  );
  expect([verdict, unclaimed.verdict]).toEqual(['pass', 'pass']);
});
