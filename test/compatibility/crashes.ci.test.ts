/** A new run has power losses and silent servers unless its peer opts out, and a stored run keeps the faults that it had. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { recordSchedule, schedulesFrom } from '../../api/property/recorded.ts';
import { traceOf } from '../../record/exports/trace/from-recording.ts';
import { parseTrace } from '../../record/exports/trace/parse.ts';
import { printTrace } from '../../record/exports/trace/print.ts';
import { Recording } from '../../record/recording.ts';
import { resolveSubject } from '../../scenarios/resolve-subject.ts';
import { hostWal, MISTAKES } from '../guests/files/mistakes.ts';
import { unsyncedClass, unsyncedProgram } from '../guests/unsynced.ts';
import { hostVariant } from '../http/programs.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const KILLS = { verdict: 'pass', losesPower: false };
const POWER = { verdict: 'violation', losesPower: true };

const crashesIn = (peer, schedule) =>
  new Recording(peer, schedule, { strict: false }).events.flatMap(({ crashes }) => crashes);

function outcomeOf(peer, schedule) {
  const { result, events } = new Recording(peer, schedule, { strict: false });
  const crashes = events.flatMap((event) => event.crashes);
  expect(crashes).not.toEqual([]);
  return { verdict: result.verdict, losesPower: crashes.some(({ survival }) => survival.power) };
}

/** Release 0.15.0 has written these files. Each run crashes its three servers at fixed times. */
function stored(name) {
  const path = `test/guests/runs/0.15.0-${name}`;
  if (name.endsWith('.json')) return schedulesFrom(path)[0];
  return parseTrace(readFileSync(path, 'utf8'), path).header.schedule;
}

/** The same run without a word on its crashes, like one that is generated. */
function fresh(schedule = stored('program-default.json')) {
  return { ...schedule, config: { ...schedule.config, fileCrashes: undefined } };
}

const syncing = () => hostWal([MISTAKES.entriesNotSynced]);

test.each([
  ['program-default.json', KILLS, () => unsyncedProgram()],
  ['program-default.json', KILLS, () => unsyncedProgram({ files: 'auto' })],
  ['program-default.trace.jsonl', KILLS, () => unsyncedProgram()],
  ['program-power.json', POWER, () => unsyncedProgram({ files: 'power' })],
  ['auto-never-synced.json', KILLS, () => unsyncedClass()],
  ['auto-synced.json', POWER, syncing],
  ['auto-synced.trace.jsonl', POWER, syncing],
])('the file %s of 0.15.0 gives %j, but a new run loses power', async (name, outcome, host) => {
  const peer = await host();
  expect([outcomeOf(peer, stored(name)), outcomeOf(peer, fresh(stored(name)))]).toEqual([
    outcome,
    POWER,
  ]);
});

test('a server that an older file loses for good is killed', async () => {
  const path = 'test/guests/runs/stall-with-a-lost-server.json';
  const [schedule] = schedulesFrom(path);
  const peer = await unsyncedProgram();
  const powerOf = (run) => crashesIn(peer, run).map(({ survival }) => 'power' in survival);
  expect([powerOf(schedule), powerOf(fresh(schedule))]).toEqual([[false], [true]]);
});

describe('a new file keeps its crashes when the option changes', () => {
  const viaSchedule = (peer, schedule) => {
    const path = join(temporaryFolder(), 'run.json');
    recordSchedule(path, peer, schedule);
    return schedulesFrom(path)[0];
  };
  const viaTrace = (peer, schedule) =>
    parseTrace(printTrace(traceOf(new Recording(peer, schedule))), 'a.jsonl').header.schedule;

  test.each([
    ['a schedule', viaSchedule],
    ['a trace', viaTrace],
  ])('as %s', async (_, store) => {
    const [kills, usual] = [await unsyncedProgram({ files: 'kill' }), await unsyncedProgram()];
    expect(outcomeOf(usual, store(kills, fresh()))).toEqual(KILLS);
    expect(outcomeOf(kills, store(usual, fresh()))).toEqual(POWER);
    expect(store(usual, stored('program-default.json')).config.fileCrashes).toBe('kill');
  });
});

test.each([
  [{}, [true, undefined]],
  [{ silentServers: false }, [undefined]],
])('with the options %j, generated runs have the silence %j', async (options, expected) => {
  const subject = resolveSubject({ source: 'test', peer: await hostVariant({ options }) });
  const drawn = Array.from({ length: 30 }, (_, low) => subject.draw({ high: 0, low }, 3).config);
  expect(new Set(drawn.map(({ silentServers }) => silentServers))).toEqual(new Set(expected));
});

test('a stored run neither gains nor loses silence', async () => {
  const [schedule] = schedulesFrom('test/guests/runs/stall-with-a-lost-server.json');
  const silent = { ...schedule, config: { ...schedule.config, silentServers: true } };
  const isRefused = async (options, run) =>
    new Recording(await hostVariant({ options }), run).messages.some(
      ({ kind }) => kind === 'ConnectionRefused',
    );
  expect([
    await isRefused({}, schedule),
    await isRefused({ silentServers: false }, silent),
  ]).toEqual([true, false]);
});
