/** What the report of a failed run saves, and which commands it asks for. */
import { expect, jest, test } from '@jest/globals';
import { readSchedule } from '../../project/files/read-schedule.ts';
import { createRaftPeer, raft } from '../../raft/index.ts';
import {
  describeAsserted,
  describeFailure,
  isThrown,
  mayBeDiscarded,
  runForTest,
  summariseSchedule,
  throwIfFailed,
} from './failure.ts';

const votesTwice = createRaftPeer({ mayVoteFor: () => true });
const { schedule } = readSchedule('scenarios/regressions/two-votes-in-a-term.json').file;
const LIMITED = { limits: { ...schedule.config.limits, maxEvents: 2 } };

function runOf(peer, config = {}) {
  const save = jest.fn(() => () => ({ lines: ['the file'], target: 'a.json' }));
  const commands = (failed, isRepeatable) => (saved) => [
    `commands: ${saved?.target ?? null}, ${failed?.violation?.property}, ${isRepeatable}`,
  ];
  const run = runForTest(
    peer,
    { ...schedule, config: { ...schedule.config, ...config } },
    {},
    { save, commands, isShrunkByFastCheck: true },
  );
  return { run, save };
}

const lastParagraph = (report: string): string[] => report.split('\n\n').at(-1)!.split('\n');

function thrownFor(run): Error | undefined {
  try {
    throwIfFailed(run);
    return undefined;
  } catch (error) {
    return error;
  }
}

test('a violation is saved once when it is thrown, and once more under the same name when it is read', () => {
  const { run, save } = runOf(votesTwice);
  expect([isThrown(run), mayBeDiscarded(run)]).toEqual([false, true]);
  const errors = [thrownFor(run)!, thrownFor(run)!];
  expect([isThrown(run), save.mock.calls.length]).toEqual([true, 1]);
  for (const { message } of errors)
    expect(lastParagraph(message)).toEqual(['the file', 'commands: a.json, Vote Once, true']);
  const [, name] = save.mock.calls[0];
  expect(save.mock.calls.map(([{ isPreliminary }, hash]) => [isPreliminary, hash])).toEqual([
    [true, name],
    [undefined, name],
  ]);
});

test('a later error does not replace the shrunk file, and its stack begins at the caller', () => {
  const { run, save } = runOf(votesTwice);
  const report = describeFailure(run);
  expect(thrownFor(run)!.stack!.replace(report, 'REPORT')).toMatch(
    /^SafetyViolation: REPORT\n +at thrownFor /,
  );
  expect(save).toHaveBeenCalledTimes(1);
});

test('a report names the checks that the test has disabled', () => {
  expect(
    lastParagraph(describeFailure(runOf(votesTwice, { without: ['Log Matching'] }).run))[0],
  ).toMatch(/Disabled .*Log Matching/);
});

test('a run that does not repeat keeps its violation, and shows its last events', () => {
  let isFaulty = true;
  const { run } = runOf({
    ...raft,
    step: (...args) => (isFaulty ? votesTwice : raft).step(...args),
  });
  isFaulty = false;
  const report = describeFailure(run);
  expect(report).toMatch(
    /^Vote Once[^]+Schedule +2 servers, 0 clients, 3 decisions\n[^]*all \d+ events/,
  );
  expect(lastParagraph(report)).toEqual([
    'the file',
    'A repeat of the run differs: the peer is not deterministic.',
    'commands: a.json, Vote Once, false',
  ]);
  expect(run.story().join('\n')).toMatch(
    /^ {2}Cause +unknown: the recorded run differed from the real one\n\nall \d+ events/,
  );
});

test('a run that reaches a limit has commands, but no file', () => {
  const { run, save } = runOf(raft, LIMITED);
  const { name, message } = thrownFor(run)!;
  expect([name, describeFailure(run), save.mock.calls]).toEqual(['NothingProven', message, []]);
  expect(lastParagraph(message)).toEqual(['commands: null, undefined, true']);
});

test.each([
  [true, ['the file', 'commands: a.json, undefined, false']],
  [false, ['commands: null, undefined, false']],
])('a run that fails only an assertion has a file if asked: %p', (saves, lines) => {
  const { run } = runOf(raft);
  const report = describeAsserted(run, run, saves);
  expect([report.split('\n')[0], lastParagraph(report)]).toEqual([
    'a run that violates no invariant',
    lines,
  ]);
});

test.each([[{}], [LIMITED]])(
  'a copy of a result with %j is described without its schedule',
  (config) => {
    const copy = { ...runOf(votesTwice, config).run };
    expect(thrownFor(copy)!.message).toMatch(
      /^(?:Vote Once|Nothing proven)[^]+When .* after \d+ events$/,
    );
    expect([isThrown(copy), mayBeDiscarded(copy)]).toEqual([false, false]);
  },
);

test('without files and commands, a report is the same up to them', () => {
  const run = runForTest(votesTwice, schedule);
  expect(`${describeFailure(run)}\n\nthe file\ncommands: a.json, Vote Once, true`).toBe(
    describeFailure(runOf(votesTwice).run),
  );
  expect(mayBeDiscarded(run)).toBe(false);
});

test('a timed schedule is summarised by its faults', () => {
  expect(summariseSchedule({ ...schedule, decisions: undefined })).toBe(
    '2 servers, 0 clients, 0 faults',
  );
});

test('a run without files that cannot be shrunk shows its last events', () => {
  expect(runForTest(raft, schedule).story()[0]).toMatch(/^all \d+ events/);
});
