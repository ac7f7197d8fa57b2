/** The lab on pure peers that append no-ops or answer late. */
import { expect, test } from '@jest/globals';
import { optionalCheckNames } from '../../sim/check/invariants/rules.ts';
import type { AnyInput, Peer } from '../../contract/index.ts';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { layered, type AnyPeer } from '../../test/metamorphic/layer.ts';
import { lateAnswers } from '../../test/peers/late-answers.ts';
import { leading } from '../../test/tier.ts';
import { invariant } from '../../sim/check/invariant.ts';
import makeFigure2 from '../examples/figure-2-raft.ts';
import { runLab, runLabClass } from '../run.ts';
import { labTestNamed } from '../suite/index.ts';
import { LAB_RAFT } from './simulated-cluster.ts';

const WITH_NOOP = { ...LAB_RAFT, noopOnElection: true };

/** Takes a proposal only when `isReady` holds for its count of unfinished writes. */
function queueing(isReady: (writes: number) => boolean): AnyPeer {
  const initial = { queue: [] as readonly AnyInput[], issued: 0, durable: 0 };
  return layered(raft as unknown as AnyPeer, {
    initial,
    onEffect({ own, effects }, effect) {
      if ('token' in effect) own.issued = effect.token;
      effects.push(effect);
    },
    onInput(turn, input) {
      const { own } = turn;
      if (input.type === 'persisted') own.durable = input.token;
      if (input.type === 'propose') own.queue = [...own.queue, input];
      else turn.step(input);
      while (own.queue.length > 0 && isReady(own.issued - own.durable)) {
        const [next, ...rest] = own.queue;
        own.queue = rest;
        turn.step(next!);
      }
    },
  });
}

async function reportOf(name: string, peer: object, config = LAB_RAFT) {
  return (await runLab(labTestNamed(name)!, { peer: peer as Peer, seed: 1, raft: config })).report;
}

const NAMES = [
  'TestLeaderFailure2B',
  'TestConcurrentStarts2B',
  'TestBasicAgree2B',
  'TestFollowerFailure2B',
  'TestFailNoAgree2B',
  'TestCount2B',
  'TestPersist12C',
  'TestSnapshotInit2D',
  'TestSnapshotInstallCrash2D',
];

test.each(leading(NAMES, 1))('%s skips no-ops, and says so', async (name) => {
  const { failure, warnings } = await reportOf(name, raft, WITH_NOOP);
  expect(failure).toBeNull();
  expect(warnings).toContainEqual(expect.stringContaining('no-ops'));
});

test.each(leading(NAMES, 2))('%s waits for a peer that first finishes its writes', async (name) => {
  const peer = queueing((writes) => writes === 0);
  expect(await reportOf(name, peer)).toMatchObject({ failure: null, warnings: [] });
});

test('a late answer is read from the log', async () => {
  expect((await reportOf('TestBasicAgree2B', lateAnswers)).failure).toBeNull();
});

test('a leader that neither appends nor rejects is told why it fails', async () => {
  const peer = queueing(() => false);
  expect((await reportOf('TestBasicAgree2B', peer)).failure).toContain('before time advanced');
});

test('skipping no-ops does not hide a commit without a majority', async () => {
  const peer = createRaftPeer({ quorumMatchIndex: (matches) => matches.at(-1)! });
  const { report } = await runLab(labTestNamed('TestFollowerFailure2B')!, {
    peer,
    seed: 1,
    raft: WITH_NOOP,
    without: optionalCheckNames(),
  });
  expect(report.failure).toContain('expected no commit of index 4 without a majority');
});

const RENAMED = {
  RequestVoteReply: 'Ballot',
  AppendEntriesReply: 'Progress',
  Heartbeat: 'Callback',
};
const renamed = (name) => RENAMED[name] ?? name;

test.each([
  ['declared meanings', (meaning) => meaning],
  ['no meanings', () => null],
])('the RPCs of a peer with %s do not depend on the names of its messages', async (_, declare) => {
  const kinds = Object.entries(raft.kinds).map(([name, it]) => [renamed(name), declare(it)]);
  const kind = (message) => renamed(raft.kind(message));
  const peer = { ...raft, kinds: Object.fromEntries(kinds), kind };
  const { rpcs } = await reportOf('TestCount2B', raft);
  expect(rpcs).toBeGreaterThan(0);
  expect(await reportOf('TestCount2B', peer)).toMatchObject({ passed: true, rpcs });
});

test('the option `invariants` adds to the usual checks', async () => {
  const invariants = [
    invariant({
      name: 'Mine',
      kind: 'local',
      statement: 'It holds.',
      source: 'here',
      breaches: {},
      onStep: () => null,
    }),
  ];
  const [first, options] = [labTestNamed('TestInitialElection2A')!, { seed: 1, invariants }];
  const pure = await runLab(first, { peer: raft, ...options });
  const made = await runLabClass(first, { make: makeFigure2, ...options });
  for (const { checkCounts } of [pure, made])
    expect(Object.keys(checkCounts.evaluations)).toEqual(
      expect.arrayContaining(['Mine', 'Election Safety', 'Vote Once']),
    );
});
