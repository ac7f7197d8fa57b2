/** Each freedom that the manual lists has a mistake that the default scenario finds. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { FREEDOMS } from '../../contract/freedoms.ts';
import { run, shrink } from '../../index.ts';
import { Recording } from '../../record/recording.ts';
import { runSchedule } from '../../sim/run.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import {
  editedClass,
  flushingClass,
  NEEDING_FREEDOMS,
  OTHERS,
  OVERTAKEN,
  rewinding,
} from './mistakes.ts';
import { foundRun, foundSchedule } from '../found-seed.ts';

/** Returns a run of a recorded seed that violates `check`. Other runs may violate another check first. */
const failureOf = (name, peer, check) =>
  foundRun(
    name,
    3_000,
    (seed) => run(peer, { seed }),
    ({ violation }) => violation?.property === check,
  );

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
    const { schedule, violation } = failureOf(name, peer, check);
    expect(violation.notes.map(({ code }) => code)).toContain(note);
    const config = { ...schedule.config, freedoms: [] };
    expect(runSchedule(peer, { ...schedule, config }).violation).toBeNull();
  },
);

test('shrinking drops the freedoms that a failure does not need', () => {
  const peer = NEEDING_FREEDOMS['Applies the rest again'][0]();
  const { schedule } = foundRun(
    'a failure with a needless freedom',
    100,
    (seed) => run(peer, { seed }),
    (each) => each.violation !== null && each.schedule.config.freedoms.includes('single-writes'),
  );
  const { best } = shrink(peer, schedule, 2_000);
  expect(best.schedule.config.freedoms).toEqual(['lagging-applies']);
  expect(best.violation.notes.map(({ code }) => code)).toEqual(['lagging-applies']);
});

test('the rule about outdated snapshots can be disabled', () => {
  const { seed } = failureOf('Passes on an outdated snapshot', rewinding, 'Apply Order').schedule;
  expect(run(rewinding, { seed, without: ['Snapshot Order'] }).verdict).toBe('pass');
});

test.each(Object.entries(OTHERS))('%s: it fails', (name, [make, check]) => {
  expect(failureOf(name, make(), check).verdict).toBe('violation');
});

test.each(Object.entries(OVERTAKEN))('%s: the class fails', async (name, [edits, check]) => {
  expect(failureOf(name, await editedClass(edits), check).verdict).toBe('violation');
});

test('a class whose writes wait for a timer reaches the bug in its rare snapshot', async () => {
  const peer = await flushingClass(2, ['this.log = agrees ?', 'this.log = false ?']);
  expect(failureOf('a rare snapshot', peer, 'Effect Consistency').verdict).toBe('violation');
});

test('a deposed leader may commit on a late reply, and compact in the same step', async () => {
  const peer = await editedClass([['!reply || this.leadership !== leadership', '!reply']]);
  const compactsOnReply = (each) => {
    const recording = new Recording(peer, each, { strict: false });
    return recording.events.some(
      ({ number, node, happened, effects }) =>
        happened?.envelope?.match > 0 &&
        recording.viewAt(node, number).role !== 'leader' &&
        effects.some(({ type }) => type === 'saveSnapshot'),
    );
  };
  const draw = (seed) => toDecisions(peer, run(peer, { seed }).schedule).schedule;
  const schedule = foundSchedule('a late commit with a snapshot', 5_000, draw, compactsOnReply);
  const { verdict } = runSchedule(peer, schedule);
  const unclaimed = runSchedule({ ...peer, claims: undefined }, schedule);
  expect([verdict, unclaimed.verdict]).toEqual(['pass', 'pass']);
});
