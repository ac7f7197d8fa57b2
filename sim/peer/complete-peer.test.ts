import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';
import { terse } from '../../test/peers/terse.ts';
import { drawSwarm, EVERYTHING } from '../faults/swarm.ts';
import { runSchedule } from '../run.ts';
import { ciTest } from '../../test/tiered-test.ts';

/** A new object each time, as in a new process. */
function renaming(): Peer<RaftState, RaftMessage> {
  return { ...terse, kind: (message) => `${message.type}@${message.term}` };
}

function run(peer: Peer<RaftState, RaftMessage>, low: number) {
  const seed = { high: 0, low };
  const drawn = drawSwarm(seed, 3, EVERYTHING);
  const { hash, violation } = runSchedule(peer, { scenario: 'kinds', seed, ...drawn });
  return [low, hash, violation?.code];
}

/** A run with too many kinds ends with a usage error. */
function attempt(peer: Peer<RaftState, RaftMessage>, low: number) {
  try {
    return run(peer, low);
  } catch (error) {
    return [low, error.message, error.code];
  }
}

ciTest('a verdict does not depend on the undeclared kinds of earlier runs', () => {
  const used = renaming();
  const seeds = Array.from({ length: 12 }, (_, i) => i + 1);
  const results = seeds.map((low) => attempt(used, low));
  expect(results).toEqual(seeds.map((low) => attempt(renaming(), low)));
  expect(new Set(results.map(([, , code]) => code))).toEqual(new Set([undefined, 'E_USAGE']));
});

test('an unknown role is reported instead of being treated as no role', () => {
  const shouting = {
    ...terse,
    view(state: RaftState) {
      const { role, term, votedFor, leader, commitIndex, lastApplied, log, progress } =
        raft.view(state);
      const loud = role === 'leader' ? ('Leader' as typeof role) : role;
      return { role: loud, term, votedFor, leader, commitIndex, lastApplied, log, progress };
    },
  };
  expect(run(shouting, 1)[2]).toBe('shows-unknown-role');
});

test('rejects a value that is not a peer', () => {
  for (const nothing of [undefined, null, 'raft'] as unknown as Peer<RaftState, RaftMessage>[]) {
    expect(() => run(nothing, 1)).toThrow('expected a peer');
  }
});
