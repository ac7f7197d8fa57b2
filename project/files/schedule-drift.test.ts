import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { portableText } from '../../lib/portable-paths.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { schedulesFrom, simulate } from '../../api/property/index.ts';
import { replayRegression } from '../../api/regression.ts';
import { raft } from '../../raft/index.ts';
import { describeDecision } from '../../record/format/events.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { printScheduleFile, type ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { run } from '../../test/command-line.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { readSchedule } from './read-schedule.ts';
import { thisEngine } from './this-engine.ts';
import { doubtsAbout } from '../../campaign/failures/doubts.ts';

const { file: stored } = readSchedule('scenarios/regressions/two-votes-in-a-term.json');
const saved = { ...stored, engine: thisEngine() };
const cluster = new Cluster(raft, { servers: 2 });
cluster.elect(1);
cluster.heartbeat(1);
const election = cluster.schedule();
const decisions = election.decisions!;
const deliveries = decisions.filter((each) => each.do === 'deliver');
const [voteReply, lastRequest, lastReply] = [
  deliveries[1]!,
  deliveries.at(-2)!,
  deliveries.at(-1)!,
];

/** A failure whose run was the election, except for `changes` to one decision. */
function recordedWith(changed: Decision, changes: object): ScheduleFile {
  const edited = decisions.map((each) => (each === changed ? { ...each, ...changes } : each));
  return { ...saved, schedule: { ...election, decisions: edited } };
}

function warningOf(file: ScheduleFile): string | null {
  return doubtsAbout(raft, { ...file, path: 'saved.json' }, runSchedule(raft, file.schedule), {
    searches: false,
  }).warning;
}

const OTHER = { says: 'another message' };
const warningAt = (decision: Decision): string =>
  `saved.json may be stale: its run departs from the file at decision ${decisions.indexOf(decision) + 1} (${describeDecision(decision)}) of ${decisions.length}, so it may no longer test Vote Once. If it also passes with the bug put back, save a new failure. Otherwise, \`save --force\` under the same name accepts this drift.`;
const WARNING = warningAt(voteReply);

test.each([
  ['an earlier reply', voteReply, WARNING],
  ['the last request', lastRequest, warningAt(lastRequest)],
  ['a reply before a timeout', deliveries.at(-3)!, warningAt(deliveries.at(-3)!)],
  ['the final reply', lastReply, null],
])('a difference in %s', (_, decision, warning) => {
  expect(warningOf(recordedWith(decision, OTHER))).toBe(warning);
});

test('one request may follow a changed reply', () => {
  const { schedule } = recordedWith(voteReply, OTHER);
  const heartbeat = decisions.findLastIndex((each) => each.do === 'timeout');
  const shorter = { ...schedule, decisions: schedule.decisions!.slice(0, heartbeat) };
  expect(warningOf({ ...saved, schedule: shorter })).toBeNull();
});

test.each<[Decision, boolean]>([
  [{ do: 'timeout', node: 2, timer: 'heartbeat' }, true],
  [{ do: 'persist', node: 2 }, false],
])('skipping %j draws the warning: %p', (skipped, warns) => {
  const schedule = { ...election, decisions: [skipped, ...decisions] };
  expect(warningOf({ ...saved, schedule }) !== null).toBe(warns);
});

test('a removed field, and a file without a violation, draw no warning', () => {
  expect(warningOf(recordedWith(voteReply, { says: `${voteReply.says}, sender 2` }))).toBeNull();
  expect(warningOf({ ...recordedWith(voteReply, OTHER), expect: null })).toBeNull();
});

function driftedFile(): string {
  const path = join(temporaryFolder(), 'saved.json');
  writeFileSync(
    path,
    printScheduleFile({ ...recordedWith(voteReply, OTHER), peer: { name: raft.name } }),
  );
  return path;
}

beforeEach(() => void jest.spyOn(process, 'emitWarning').mockImplementation(() => {}));
afterEach(() => void jest.restoreAllMocks());

ciTest.each([
  ['a saved test', (path: string) => replayRegression(path, raft)],
  ['an example of a property', (path: string) => simulate(raft, schedulesFrom(path)[0]!)],
])('%s passes, and warns once', (_, replay) => {
  const path = driftedFile();
  expect([replay(path).verdict, replay(path).verdict]).toEqual(['pass', 'pass']);
  expect(jest.mocked(process.emitWarning).mock.calls).toEqual([
    [join(dirname(path), WARNING), { type: 'RaftSimWarning', code: 'RAFT_SIM_STALE' }],
  ]);
});

ciTest('replay and each report of fuzz pass with the warning', async () => {
  const path = driftedFile();
  const [json, junit] = [join(temporaryFolder(), 'r.json'), join(temporaryFolder(), 'r.xml')];
  const reporters = ['console', `json=${json}`, `junit=${junit}`].flatMap((each) => [
    '--reporter',
    each,
  ]);
  const fuzz = [
    'fuzz',
    '--seeds',
    '1..3',
    '--jobs',
    '1',
    '--regressions',
    dirname(path),
    ...reporters,
  ];
  for (const { code, out } of [await run('replay', path), await run(...fuzz)])
    expect([code, out.replaceAll(/\s+/g, ' ')]).toEqual([0, expect.stringContaining(WARNING)]);
  const warning = portableText(join(dirname(path), WARNING));
  expect(JSON.parse(readFileSync(json, 'utf8')).facts).toContainEqual(['Warning', warning]);
  expect(readFileSync(junit, 'utf8')).toContain(`<skipped>${warning}</skipped>`);
});
