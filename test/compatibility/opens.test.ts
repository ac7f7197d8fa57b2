/** A saved file lasts for all releases: every stored file must open whole; see stored/README.md. */
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readBaseline } from '../../campaign/failures/baseline.ts';
import { readHistory } from '../../campaign/history/history.ts';
import { JOURNAL_VERSION, parseJournal, parseKind } from '../../campaign/journal/file.ts';
import { readStoredResult } from '../../campaign/journal/stored-result.ts';
import { bugsKind } from '../../campaign/kinds/bugs/definition.ts';
import { crashPointsKind } from '../../campaign/kinds/crash-points/definition.ts';
import { coverageKind, fuzzKind } from '../../campaign/kinds/fuzz/definition.ts';
import { COVERAGE_VERSION } from '../../cli/commands/coverage/report.ts';
import { TRENDS_VERSION } from '../../cli/commands/trends/trends.ts';
import { labKind } from '../../campaign/kinds/lab/definition.ts';
import { ownTestsKind } from '../../campaign/kinds/lab/own-tests/definition.ts';
import { LAB_RUN_VERSION, parseLabRunFile } from '../../project/lab/lab-run-file.ts';
import { parseTestRunFile, TEST_RUN_VERSION } from '../../project/lab/test-run-file.ts';
import { REPORT_VERSION } from '../../project/config/reporter.ts';
import { parseTrace } from '../../record/exports/trace/parse.ts';
import { TRACE_VERSION } from '../../record/exports/trace/trace.ts';
import { currentName } from '../../scenarios/adaptive.ts';
import { FORMAT_VERSION, parseScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { run } from '../command-line.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { FILES, filesIn, filesOf, json, read, STORED } from './files.ts';

const KINDS = [fuzzKind, coverageKind, labKind, bugsKind, crashPointsKind, ownTestsKind];

/** The path of every field, with all items of a list under one path. */
function fieldsOf(value, path = '') {
  if (typeof value !== 'object' || value === null) return [path];
  const below = Object.entries(value).flatMap(([key, item]) =>
    fieldsOf(item, Array.isArray(value) ? path : `${path}.${key}`),
  );
  return [...new Set([path, ...below])];
}

/** Each of these reads a file as the commands do, which reject any field that they do not know. */
const READERS = {
  schedule({ name, head }) {
    const { schedule, expect: outcome } = parseScheduleFile(read(name), name);
    expect(outcome?.property).toBe(head.expect?.property);
    expect(schedule.decisions?.length).toBe(head.decisions?.length);
    expect(schedule.faults).toHaveLength(head.faults.length);
  },
  trace({ name }) {
    const events = read(name).match(/^\{"event":/gm) ?? [];
    expect(parseTrace(read(name), name).events).toHaveLength(events.length);
  },
  'lab-run'({ name, head }) {
    const file = parseLabRunFile(read(name), name);
    expect([file.test.name, file.expect.property]).toEqual([head.test, head.expect.property]);
  },
  'go-test-run'({ name, head }) {
    expect(parseTestRunFile(read(name), name)).toMatchObject({
      test: head.test,
      expect: head.expect,
    });
  },
  campaign({ name, head }) {
    // The first two versions have only this reader, which the commands use to print them.
    if (head.formatVersion < 3) {
      expect(readStoredResult(join(STORED, name)).done.totals.runs).toBe(head.done.totals.runs);
      return;
    }
    const kind = KINDS.find((each) => each.name === parseKind(read(name), name));
    const { engine, ended, state } = parseJournal(read(name), name, kind);
    expect([engine, ended]).toEqual([head.engine, head.ended]);
    expect(state.totals?.runs).toBe(head.done.totals?.runs);
  },
  report({ name, head }) {
    // Only a report that counts its failures is ever read.
    if (head.baseline === undefined) return;
    const { servers, identities } = head.baseline;
    const population = { peer: head.peer.name, scenario: currentName(head.scenario), servers };
    const { known, baseline } = readBaseline(join(STORED, name), population);
    const failed = (all) => all.reduce((sum, { runs }) => sum + runs, 0);
    expect([baseline.runs, failed(known)]).toEqual([head.counts.runs, failed(identities)]);
  },
};

/** raft-sim never reads these. The tests below write each of these formats again. */
const OUTPUTS = ['coverage', 'trends', 'itf'];

test('every file has a format that is tested', () => {
  const formats = new Set([...Object.keys(READERS), ...OUTPUTS]);
  expect(FILES.filter(({ format }) => !formats.has(format)).map(({ name }) => name)).toEqual([]);
});

test.each([
  ['schedule', FORMAT_VERSION],
  ['trace', TRACE_VERSION],
  ['campaign', JOURNAL_VERSION],
  ['lab-run', LAB_RUN_VERSION],
  ['go-test-run', TEST_RUN_VERSION],
  ['report', REPORT_VERSION],
  ['coverage', COVERAGE_VERSION],
  ['trends', TRENDS_VERSION],
])('every earlier version of the format %s has a file', (format, current) => {
  const earlier = Array.from({ length: current - 1 }, (_, i) => i + 1);
  const present = filesOf(format).map(({ head }) => head.formatVersion);
  expect(earlier.filter((version) => !present.includes(version))).toEqual([]);
});

test.each(Object.keys(READERS))('every %s file opens whole', (format) => {
  const problems = filesOf(format).flatMap((file) => {
    try {
      READERS[format](file);
      return [];
    } catch (error) {
      return `${file.name}: ${error.message}`;
    }
  });
  expect(problems).toEqual([]);
});

test('a history of all stored results leaves none unread', () => {
  const { results, unread } = readHistory(STORED);
  // The journal of an interrupted campaign is no result, except in the first two versions.
  const fuzzed = filesOf('campaign').filter(
    ({ head }) => head.formatVersion < 3 || (head.written && (head.kind ?? 'fuzz') === 'fuzz'),
  );
  expect(unread).toEqual([]);
  expect(results.map(({ path }) => path).toSorted()).toEqual(
    fuzzed.map(({ name }) => join(STORED, name)),
  );
});

async function writtenBy(command, option = '--json') {
  const path = join(temporaryFolder(), 'output.json');
  await run(...command, `${option}=${path}`);
  return json(path);
}

const HISTORIES = filesOf('trends')
  .map(({ name }) => dirname(name))
  .filter((release) => filesIn(`${release}/history`, 'campaign').length > 0);

test.each(HISTORIES)('trends reads the history of %s as that release did', async (release) => {
  const path = join(STORED, release, 'history');
  const { trends } = await writtenBy(['trends', path]);
  expect(JSON.parse(JSON.stringify(trends).replaceAll(path, 'history'))).toMatchObject(
    json(`${release}/trends.json`).trends,
  );
});

test.each([
  [/coverage\.json$/, 'coverage --scenario portfolio --servers 3 --seeds 1..4', '--json'],
  [
    /^[^/]+\/report\.json$/,
    `fuzz --scenario canary --strategy macros --servers 3 --seeds 1..4 --no-shrink --failures ${temporaryFolder()} --regressions ${temporaryFolder()}`,
    '--reporter=json',
  ],
])('no field of %s is removed', async (pattern, command, option) => {
  const fields = fieldsOf(await writtenBy(command.split(' '), option));
  const stored = FILES.filter(({ name }) => pattern.test(name)).flatMap(({ head }) =>
    fieldsOf(head),
  );
  expect(stored.length).toBeGreaterThan(0);
  expect([...new Set(stored)].filter((field) => !fields.includes(field))).toEqual([]);
});

test.each(filesOf('itf').map(({ name }) => name))('%s is exported as it was', async (name) => {
  const trace = join(STORED, name.replace('.itf', '.trace.jsonl'));
  const { out } = await run('export', 'itf', '--to', '12', trace);
  expect(JSON.parse(out)).toEqual(json(name));
});
