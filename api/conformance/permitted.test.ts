/** No case fails a peer for a choice that the interface leaves open, and every case ends. */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { createModernRaftPeer, createRaftPeer, modernRaft, raft } from '../../raft/index.ts';
import { configured, rewriting, rewritingInputs } from '../../scenarios/bugs/planting.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { conformanceCases, type ConformanceCase } from './cases.ts';

function caseOf(peer: object, words: string): ConformanceCase {
  return conformanceCases(peer as Peer).find(({ title }) => title.includes(words))!;
}

function refusingChanges(refuses: (voters: readonly number[]) => boolean): typeof modernRaft {
  return {
    ...modernRaft,
    step: (config, state, input) =>
      input.type === 'reconfigure' && refuses(input.voters)
        ? { state, effects: [{ type: 'requestDropped', id: input.id, leader: 0 }] }
        : modernRaft.step(config, state, input),
  };
}

type Result = ReturnType<typeof raft.step>;

function thenFiring(timer: string, config: Parameters<typeof raft.step>[0], first: Result): Result {
  const { state, effects } = raft.step(config, first.state, { type: 'timer', timer });
  return { state, effects: [...first.effects, ...effects] };
}

const campaignsAtStart: typeof raft = {
  ...raft,
  init(config, durable) {
    const started = raft.init(config, durable);
    return durable.term === 0 ? started : thenFiring('election', config, started);
  },
};

const announcesCommits: typeof raft = {
  ...raft,
  kinds: { ...raft.kinds, Heartbeat: 'append' },
  step(config, before, input) {
    const result = raft.step(config, before, input);
    const { role, commitIndex } = result.state;
    const isNews = role === 'leader' && commitIndex > before.commitIndex;
    return isNews ? thenFiring('heartbeat', config, result) : result;
  },
};

test.each<[string, string, object]>([
  [
    'commit during a change needs a majority of the old',
    'several voters',
    refusingChanges((voters) => voters.includes(5)),
  ],
  [
    'a leader that is removed',
    '`minVoters`',
    { ...refusingChanges(({ length }) => length < 3), minVoters: 3 },
  ],
  ['sent ahead', '`maxInflight`', configured(raft, () => ({ maxInflight: 1_000 }))],
  ['sent ahead', '`maxInflight`', configured(raft, () => ({ maxInflight: 4 }))],
  [
    'travel together',
    '`maxEntriesPerMessage`',
    configured(raft, () => ({ maxEntriesPerMessage: 1 })),
  ],
  ['gets each entry once', 'when it commits', announcesCommits],
  ['is on its way', 'waits for the answer', createRaftPeer({ resendsSnapshot: () => true })],
  ['remembers its term', 'begins no election', campaignsAtStart],
  ['crash again and again', 'begins no election', campaignsAtStart],
])('"%s" is skipped, with the reason "%s"', (words, reason, peer) => {
  const { expected, why } = caseOf(peer, words);
  expect([expected, why]).toEqual(['missing', expect.stringContaining(reason)]);
});

ciTest('only a peer with `stableLeader` must withstand a removed server', () => {
  const peer = createModernRaftPeer({ ignoresCandidate: () => false });
  expect(caseOf({ ...peer, stableLeader: false }, 'does not disturb').why).toBe(
    'needs `stableLeader`',
  );
  expect(caseOf(peer, 'does not disturb').expected).toBe('passes');
});

const hidesConfiguration: typeof modernRaft = {
  ...modernRaft,
  view(state) {
    const { configuration: _, ...shown } = modernRaft.view(state);
    return shown;
  },
};

const compactsLate = rewritingInputs(raft, (input) =>
  input.type === 'snapshot' && input.index < 50 ? null : input,
);

ciTest.each<[string, object]>([
  ['a server that joins', hidesConfiguration],
  ['takes the place of the log', compactsLate],
])('"%s" passes with another design', (words, peer) => {
  const { expected, check } = caseOf(peer, words);
  expect(expected).toBe('passes');
  expect(check).not.toThrow();
});

describe('a case fails instead of hanging', () => {
  ciTest('if messages multiply', () => {
    const flooding: typeof raft = {
      ...raft,
      step(config, before, input) {
        const result = raft.step(config, before, input);
        return result.state.role === 'leader' ? thenFiring('heartbeat', config, result) : result;
      },
    };
    expect(caseOf(flooding, 'enough to commit').check).toThrow('to end within 10000 events');
  });

  ciTest.each([
    ['throws nothing', /did not end within \d{5,6} events/],
    ['goes on leading and serves', /95,?000/],
  ])('if a run of "%s" takes too many events', (words, error) => {
    const hasty = rewriting(raft, (effect) =>
      effect.type === 'setTimer' && effect.timer === 'heartbeat'
        ? { ...effect, minUs: 20, maxUs: 20 }
        : effect,
    );
    expect(caseOf(hasty, words).check).toThrow(error);
  });
});
