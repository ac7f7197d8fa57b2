/** A saved file lasts for all releases: each stored failure must still violate the same check. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { edit } from '../journals.ts';
import { SOURCES } from '../program.ts';
import { leading } from '../tier.ts';
import {
  cli,
  CONFIG,
  copyProject,
  filesIn,
  filesOf,
  peerOption,
  projectOf,
  read,
} from './files.ts';
import { withPeers } from './with-peers.ts';

const NO_REPAIR = { code: 6, text: expect.stringContaining('INCOMPLETE') };

/** These failures no longer violate their checks. They may be at most 2% of all. */
const EXCEPTIONS = [
  {
    reason: 'a message that `kinds` lacks is now a usage error, which names the same mistake',
    names: [
      '5dc65f86/projects/undeclared/results/peer-contract-57c51c3557257da1.json',
      '5dc65f86/projects/undeclared/shrunk.json',
      '5dc65f86/projects/undeclared/shrunk.trace.jsonl',
    ],
    outcome: { code: 2, text: expect.stringMatching(/"RequestVoteReply", which is not in its/) },
  },
  {
    reason: 'the peer is correct, and the recovery now waits for its slow timers',
    names: [
      'd3c11a21/projects/liveness/walk-slow-timers/end.jsonl',
      'd3c11a21/projects/liveness/walk-slow-timers/liveness-after-heal-f1cb527e2216b529.json',
    ],
    outcome: NO_REPAIR,
  },
];

/** These are no failures. They record false alarms, and have already passed in 0.15.0. */
const FALSE_ALARMS = [
  '01fc6386/projects/rejoin/interrupted/monotone-match-6ed6defa4b94df06.json',
  '01fc6386/projects/rejoin/results/monotone-match-0dd1345d61a011e4.json',
  '01fc6386/projects/rejoin/results/monotone-match-6ed6defa4b94df06.json',
  '01fc6386/projects/rejoin/truncating/monotone-match-6ed6defa4b94df06.json',
  '05839f2f/projects/upgrade/copies-timed.json',
  '05839f2f/projects/upgrade/copies.json',
  '05839f2f/projects/upgrade/copies.trace.jsonl',
];

/** A trace does not name its peer's module. These have no schedule file of their name or folder that does. */
const PEERS_OF_TRACES = {
  '01fc6386/projects/failed-start/first.trace.jsonl': 'first.mjs',
  '01fc6386/projects/failed-start/restart.trace.jsonl': 'peer.mjs',
  'cd654d90/projects/clock/failing.trace.jsonl': CONFIG,
  'cd654d90/projects/go/etcd-failing.trace.jsonl': 'etcd.ts#raft',
};

function peerOfTrace(name) {
  if (projectOf(name) === name.split('/')[0]) return undefined;
  const schedules = filesIn(dirname(name), 'schedule');
  const own = schedules.find((each) => each.name === name.replace('.trace.jsonl', '.json'));
  return PEERS_OF_TRACES[name] ?? (own ?? schedules[0]).head.peer.file;
}

/** The words with which a report names the failure that a file records, or null for a pass, and its peer. */
function failureOf({ name, format, head }) {
  if (format === 'go-test-run') {
    const { site, message } = head.expect;
    return { name, words: `Failure ${site}: ${message}`, peer: head.directory };
  }
  const isTrace = format === 'trace';
  const check = isTrace ? /^\{"violation":"([^"]+)"/m.exec(read(name))?.[1] : head.expect?.property;
  if (check == null) return { name, words: null };
  const peer = isTrace ? peerOfTrace(name) : head.peer.file;
  return { name, words: `VIOLATION of ${check} (`, peer, isRedrawn: isTrace && head.walk === true };
}

const RECORDED = filesOf('schedule', 'trace', 'lab-run', 'go-test-run')
  .map((file) => failureOf(file))
  .filter(({ words }) => words !== null);
const FAILURES = RECORDED.filter(({ name }) => !FALSE_ALARMS.includes(name));
const EXCEPTED = EXCEPTIONS.flatMap(({ names }) => names);

const recorded = (name) => RECORDED.find((each) => each.name === name);

const copies = new Map();

function replay({ name, peer }) {
  const project = projectOf(name);
  if (!copies.has(project)) copies.set(project, copyProject(project));
  return cli(copies.get(project), 'replay', relative(project, name), ...peerOption(peer)).then(
    ({ code, text }) => ({ code, text }),
  );
}

/** A project may hold the same file in several folders, such as those of a campaign and of its history. */
const withoutCopies = (failures) => [
  ...new Map(
    failures.map((each) => [[projectOf(each.name), each.peer, read(each.name)].join(), each]),
  ).values(),
];

const REPLAYED = withoutCopies(FAILURES.filter(({ name }) => !EXCEPTED.includes(name)));

withPeers(
  REPLAYED.filter(({ isRedrawn }) => !isRedrawn),
  (rows) => {
    test.each(rows)('%s violates the same check', async (_, failure) => {
      expect(await replay(failure)).toEqual({
        code: 1,
        text: expect.stringContaining(failure.words),
      });
    });
  },
);

// The trace of a walk holds only its seed, so another generator may give it a run that passes.
withPeers(
  REPLAYED.filter(({ isRedrawn }) => isRedrawn),
  (rows) => {
    test.each(rows)('%s violates the same check, or shows no repair', async (_, failure) => {
      const ended = await replay(failure);
      const violated = { code: 1, text: expect.stringContaining(failure.words) };
      expect(ended).toEqual(ended.code === 1 ? violated : NO_REPAIR);
    });
  },
);

test('at most 2% of the failures are exceptions', () => {
  expect(EXCEPTED.length).toBeLessThanOrEqual(0.02 * FAILURES.length);
});

describe.each(EXCEPTIONS)('$reason', ({ names, outcome }) => {
  test.each(names)('%s', async (name) => {
    expect(await replay(recorded(name))).toEqual(outcome);
  });
});

test.each(FALSE_ALARMS)('the false alarm %s passes, which is no repair', async (name) => {
  expect(await replay(recorded(name))).toEqual(NO_REPAIR);
});

describe("an earlier release's failure that passes", () => {
  const PROPERTY = '58558b5f/projects/property/failures/property-6cc779ce.json';
  const LAB = '58558b5f/projects/lab';
  const noDecisions = ['decisions', []];

  /** Replays a copy of the file with `changes` of its fields, after `prepare` has edited the project. */
  function replayChanged({ name, peer, changes }, prepare) {
    const project = projectOf(name);
    const [cwd, path] = [copyProject(project), relative(project, name)];
    for (const [field, value] of changes) edit(join(cwd, path), field.split('.'), value);
    prepare?.(cwd);
    return cli(cwd, 'replay', path, ...peerOption(peer));
  }

  // The changes stand for an engine that gives the file another run.
  withPeers(
    [
      [PROPERTY, noDecisions],
      [PROPERTY, noDecisions, ['peer.code', undefined]],
      [`${LAB}/default.json`, noDecisions],
      ['01fc6386/projects/lab/lab-1/shrunk.json', noDecisions],
      [
        `${LAB}/ported/TestSnapshotBasic3D-1-6dcf05baefe96822.json`,
        ['test', 'TestInitialElection3A'],
      ],
      [
        `${LAB}/own/failing/TestSnapshotSmall-1-f2c80cd234d2ba20.json`,
        ['test', 'TestOldLeaderReturns'],
      ],
    ].map(([name, ...changes]) => ({ ...recorded(name), changes })),
    (rows) => {
      test.each(rows)(
        '%s exits with 6 if the code is unchanged, or cannot be compared',
        async (_, failure) => {
          expect(await replayChanged(failure)).toMatchObject(NO_REPAIR);
        },
      );
    },
  );

  test('exits with 0 if the code was repaired', async () => {
    const source = read('58558b5f/projects/property/peer.ts').replace('mayVoteFor: () => true', '');
    const repair = (cwd) => writeFileSync(join(cwd, 'peer.ts'), source);
    expect(await replayChanged({ ...recorded(PROPERTY), changes: [] }, repair)).toMatchObject({
      code: 0,
    });
  });
});

const node = (cwd, ...args) =>
  spawnSync(process.execPath, [...SOURCES.slice(0, 2), ...args], { cwd, encoding: 'utf8' });

test('a property finds the failure that it has saved under a former scenario', () => {
  const cwd = copyProject('58558b5f/projects/property');
  expect(node(cwd, 'property.ts', '1')).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(
      /^Vote Once violated.*property-6cc779ce\.json.*by raft-sim 0\.15\.0/s,
    ),
  });
});

/** The newest and the oldest come first. */
const SAVED = [
  ...new Set([
    '58558b5f/projects/pure',
    '57d5cfd6/project',
    ...filesOf('schedule')
      .filter(({ name }) => name.endsWith('/regressions/votes-twice.json'))
      .map(({ name }) => projectOf(name)),
  ]),
];

test.each(leading(SAVED, 2, 2))('the test that `save` wrote in %s still fails', (project) => {
  expect(node(copyProject(project), 'regressions/votes-twice.test.ts')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('Vote Once'),
  });
});
