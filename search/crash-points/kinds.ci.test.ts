/** Undeclared kinds of message are numbered as they appear in the process. Crash points must not depend on those numbers. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import type { RaftMessage, RaftState } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { drawn } from '../../sim/scheduler/decisions/testing.ts';
import { crashBase } from './base.ts';
import { findCrashPoints } from './find.ts';
import { CrashTrials } from './trials.ts';

const KINDS = ['AppendEntries', 'AppendEntriesReply', 'RequestVote', 'RequestVoteReply'] as const;

/** A minimal peer that acknowledges too early, in a process that has seen `kinds` in this order. */
function after(kinds: readonly string[]): Peer<RaftState, RaftMessage> {
  const { init, step, view } = scenarioNamed('bug-early-ack')!.peer as Peer<RaftState, RaftMessage>;
  const peer: Peer<RaftState, RaftMessage> = { name: 'terse', init, step, view };
  const complete = completePeer(peer);
  for (const type of kinds) complete.messageKind({ type } as RaftMessage);
  expect(complete.messageKinds).toEqual(kinds);
  return peer;
}

function tried(peer: Peer<RaftState, RaftMessage>) {
  const { schedule } = crashBase(peer, drawn(scenarioNamed('calm')!, 1, 3), 40);
  const { points } = findCrashPoints(peer, schedule);
  const trials = new CrashTrials(peer, schedule);
  return { schedule, points, trials: points.map((point) => trials.try(point)) };
}

test('crash points and their continuations do not depend on the order in which kinds were seen', () => {
  const inOrder = tried(after(KINDS));
  expect(inOrder.trials.flatMap(({ findings }) => findings).length).toBeGreaterThan(0);
  expect(tried(after(KINDS.toReversed()))).toEqual(inOrder);
  expect(tried(after([]))).toEqual(inOrder);
});
