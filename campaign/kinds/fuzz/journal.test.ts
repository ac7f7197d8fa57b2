import {
  readFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { exitCodeFor } from '../../../cli/output/exit-codes.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import {
  campaign,
  corpus,
  cutOff,
  edit,
  halfWay,
  request,
  scenario,
} from '../../../test/journals.ts';
import { mutantOf } from '../../../test/mutate.ts';
import { errorOf } from '../../../test/error-of.ts';
import { type FuzzOutcome, type FuzzState, EMPTY_STATE } from './fuzz.ts';
import { FuzzJournal, findJournal, openJournal } from './journal.ts';
import { parseJournal } from '../../journal/file.ts';
import { fuzzKind } from './definition.ts';
import { thisProcess } from '../../journal/ownership.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { leading, sized } from '../../../test/tier.ts';
import { ciTest } from '../../../test/tiered-test.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryFolder();
});

const MUTANTS = sized(100);

/** The fields that must be equal. */
function essence({ failures: _failures, elapsedMs: _time, ...rest }: FuzzOutcome): unknown {
  return rest;
}

describe('an interrupted campaign', () => {
  ciTest('gives the same result wherever it resumes, with all its files', async () => {
    const states: FuzzState[] = [];
    const whole = await campaign((state) => states.push(state), directory);
    expect(whole.found).toHaveLength(whole.failures.length);
    expect(whole.found.length).toBeGreaterThan(0);
    const files = readdirSync(directory);
    expect(states.length).toBeGreaterThan(2);
    for (const state of leading([states[1]!, ...states], 1, 1)) {
      const path = cutOff(directory, state);
      // Rewrites the file of a failure if it is gone.
      const lost = state.found[0]?.artefact;
      if (lost != null) rmSync(lost);
      const resumed = openJournal(path);
      expect(resumed.request).toEqual(request);
      expect(resumed.state).toEqual({ ...state, elapsedMs: Math.round(state.elapsedMs) });
      const rest = await campaign(() => undefined, directory, resumed.state);
      expect(essence(rest)).toEqual(essence(whole));
      expect(rest.elapsedMs).toBeGreaterThan(state.elapsedMs);
      rmSync(path);
      expect(readdirSync(directory)).toEqual(files);
    }
  });

  ciTest('resumes with its remaining time', async () => {
    const timed = { ...request, timeMs: 40 };
    const states: FuzzState[] = [];
    await campaign((state) => states.push(state), directory, undefined, timed);
    const { state } = openJournal(cutOff(directory, states[0]!, timed));
    const enough = await campaign(() => undefined, directory, state, { ...timed, timeMs: 10_000 });
    expect(enough.endedBy).toBe('done');
    // A campaign would overrun its time to reach a failure that it has announced.
    const used = { ...state, announcedSeed: undefined, elapsedMs: 40 };
    const rest = await campaign(() => undefined, directory, used, timed);
    expect([rest.endedBy, rest.lastSeed]).toEqual(['time', state.lastSeed]);
  });

  ciTest('ends immediately if all failures were already found', async () => {
    const asked = { ...request, maxFailures: 1 };
    const states: FuzzState[] = [];
    const whole = await campaign((state) => states.push(state), directory, undefined, asked);
    const { state } = openJournal(cutOff(directory, states.at(-1)!, asked));
    const rest = await campaign(() => undefined, directory, state, asked);
    expect(essence(rest)).toEqual(essence(whole));
    expect(rest.endedBy).toBe('failures');
  });
});

describe('a journal', () => {
  let state: FuzzState;
  beforeAll(async () => {
    state = await halfWay();
  });

  test.each<[name: string, field: string, value: unknown, code: string, exitCode: number]>([
    ['version', 'engine.version', '9', 'E_OTHER_ENGINE', 3],
    ['peer', 'peer.name', 'x', 'E_OTHER_ENGINE', 3],
    ['scenario', 'request.scenario', 'x', 'E_UNKNOWN_SCENARIO', 3],
    ['configuration', 'inputs.config', corpus, 'E_DIVERGED', 4],
    ['way to draw', 'basis.draws', corpus, 'E_DIVERGED', 4],
    ['first run', 'done.firstHash', corpus, 'E_DIVERGED', 4],
    ['last run', 'done.lastHash', corpus, 'E_DIVERGED', 4],
    ['kind of campaign', 'kind', 'coverage', 'E_SCHEMA', 3],
    ['format', 'formatVersion', 99, 'E_FORMAT_TOO_NEW', 3],
    ['kind of file', 'format', 'raft-sim/schedule', 'E_FORMAT', 3],
    ['number of runs', 'done.totals.runs', 5, 'E_SCHEMA', 3],
    ['place in a chunk', 'done.lastSeed', '6', 'E_SCHEMA', 3],
  ])('of another %s is rejected', (_name, field, value, code, exitCode) => {
    const path = cutOff(directory, state);
    edit(path, field.split('.'), value);
    const error = errorOf(() => openJournal(path));
    expect([error.code, exitCodeFor(error)]).toEqual([code, exitCode]);
    expect(error.message).toContain(path);
  });

  ciTest('of a campaign that is running is left alone', () => {
    const path = cutOff(directory, state);
    const owner = thisProcess();
    edit(path, ['owner'], owner);
    expect(exitCodeFor(errorOf(() => openJournal(path)))).toBe(2);
    expect(errorOf(() => findJournal(directory)).found).toContain('running');
    if (owner.started === '') return;
    // Another process may have been given the same id.
    edit(path, ['owner'], { ...owner, started: '1' });
    expect(openJournal(path).state.lastSeed).toBe(state.lastSeed);
  });

  test('is found automatically if it is the only one, and must be named otherwise', () => {
    expect(errorOf(() => findJournal(directory)).code).toBe('E_FILE');
    expect(errorOf(() => findJournal(join(directory, 'nowhere'))).code).toBe('E_FILE');
    const one = cutOff(directory, state);
    expect(findJournal(directory)).toBe(one);
    const two = cutOff(directory, state);
    expect(two).not.toBe(one);
    const { code, hint } = errorOf(() => findJournal(directory));
    expect(code).toBe('E_USAGE');
    expect(hint).toContain(one);
    expect(hint).toContain(two);
  });

  ciTest('however damaged, is read or rejected with a reason', () => {
    const path = cutOff(directory, state);
    const text = readFileSync(path, 'utf8');
    const pretty = JSON.stringify(JSON.parse(text), null, 1);
    for (let at = 0; at < pretty.length; at += 101) {
      expect(exitCodeFor(errorOf(() => parseJournal(pretty.slice(0, at), 'x', fuzzKind)))).toBe(3);
    }
    let read = 0;
    for (let number = 0; number < MUTANTS; number++) {
      const mutant = mutantOf([pretty], 0, number);
      try {
        parseJournal(mutant, 'x', fuzzKind);
        read++;
      } catch (error) {
        if (!(error instanceof RaftSimError)) throw error;
        expect([exitCodeFor(error), error.found === '', error.expected === '']).toEqual([
          3,
          false,
          false,
        ]);
      }
    }
    expect(read).toBeLessThan(MUTANTS / 2);
  });

  test('is created at once, is updated after two seconds, and leaves no files', () => {
    const place = join(directory, 'new');
    let clock = 0;
    const options = { scenario, request, corpus, resumed: null, onError: () => undefined };
    const journal = new FuzzJournal({ ...options, directory: place, nowMs: () => clock });
    journal.note(state, false);
    const storedRuns = () =>
      readdirSync(place).map(
        (name) => JSON.parse(readFileSync(join(place, name), 'utf8')).done.totals.runs,
      );
    expect(storedRuns()).toEqual([0]);
    clock = 2_000;
    journal.note(state, false);
    expect(storedRuns()).toEqual([state.totals.runs]);
    journal.conclude('done');
    expect(storedRuns()).toHaveLength(1);
    journal.close();
    expect(existsSync(place)).toBe(false);
  });

  test('of a campaign that was stopped at once hides no other', () => {
    const states = [
      EMPTY_STATE,
      { ...EMPTY_STATE, announcedSeed: 1n },
      { ...state, elapsedMs: 9_000 },
    ];
    for (const each of states) expect(cutOff(directory, each)).toBe(findJournal(directory));
  });

  test('is the newest of those that were stopped just after a violation', () => {
    const paths = [1n, 2n].map((announcedSeed) =>
      cutOff(directory, { ...EMPTY_STATE, announcedSeed }),
    );
    expect(new Set(paths).size).toBe(2);
    for (const [age, older] of paths.entries()) {
      utimesSync(older, 0, 100 - age);
      expect(findJournal(directory)).toBe(paths[1 - age]);
    }
  });

  test('that cannot be written is reported once, and does not disturb the campaign', () => {
    writeFileSync(join(directory, 'file'), '');
    const errors: string[] = [];
    const journal = new FuzzJournal({
      directory: join(directory, 'file'),
      scenario,
      request,
      corpus,
      resumed: null,
      nowMs: () => 0,
      onError: ({ code }) => errors.push(code),
    });
    journal.note(state, true);
    journal.note(state, true);
    journal.end();
    expect(errors).toEqual(['E_WRITE']);
  });

  test('that is a result says whether it is missing from the disk', () => {
    const place = join(directory, 'taken');
    writeFileSync(place, '');
    const options = { scenario, request, corpus, resumed: null, nowMs: () => 0, onError() {} };
    const journal = new FuzzJournal({ ...options, directory: place, isResult: true });
    journal.note(state, true);
    expect(journal.isUnwritten).toBe(true);
    rmSync(place);
    journal.conclude('done');
    expect(journal.isUnwritten).toBe(false);
  });

  ciTest('is resumed without the partial writes of its process', () => {
    const path = cutOff(directory, state);
    const temporary = (pid: number, name = 'vote-once-0123456789abcdef.json'): string =>
      join(directory, `.${name}.${pid}.tmp`);
    const kept = [temporary(1), temporary(2 ** 31, 'notes.txt'), join(directory, 'notes.tmp')];
    const gone = [temporary(2 ** 31), temporary(2)];
    for (const each of [...kept, ...gone]) writeFileSync(each, '{');
    utimesSync(temporary(2), 0, 0);
    mkdirSync(join(directory, 'folder'));
    openJournal(path);
    expect(kept.map((each) => existsSync(each))).toEqual([true, true, true]);
    expect(gone.map((each) => existsSync(each))).toEqual([false, false]);
  });
});
