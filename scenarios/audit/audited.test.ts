/** Each audit rule detects a bug, and none reports a violation in the built-in Rafts. */
import { expect, test } from '@jest/globals';
import type { Effect, OptionValues, Peer, PeerConfig } from '../../contract/index.ts';
import {
  createModernRaftPeer,
  guardedRaft,
  modernRaft,
  raft,
  type RaftMessage,
  type RaftPeer,
} from '../../raft/index.ts';
import { createGuardedRaftPeer } from '../../raft/peer.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import { leading, sized } from '../../test/tier.ts';
import { scenarioNamed } from '../index.ts';
import { AUDIT_RULES, audited } from './audited.ts';
import { ciTest } from '../../test/tiered-test.ts';

function run(peer: Peer, scenario: string, low: number): RunResult {
  const seed = { high: 0, low };
  return runSchedule(peer, {
    scenario,
    seed,
    ...scenarioNamed(scenario)!.draw(seed, 3 + (low % 3)),
  });
}

/** Uses different settings from those it was given. */
function assuming(settings: Partial<PeerConfig>, options: OptionValues = {}): RaftPeer {
  return {
    ...modernRaft,
    step: (config, state, input) =>
      modernRaft.step(
        { ...config, ...settings, options: { ...config.options, ...options } },
        state,
        input,
      ),
  };
}

function omitting(type: Effect<RaftMessage>['type']): RaftPeer {
  return {
    ...modernRaft,
    step(config, before, input) {
      const { state, effects } = modernRaft.step(config, before, input);
      return { state, effects: effects.filter((effect) => effect.type !== type) };
    },
  };
}

function describing(right: string | RegExp, wrong: string): RaftPeer {
  return {
    ...modernRaft,
    describe: (message) => modernRaft.describe(message).replace(right, wrong),
  };
}

const clinging: RaftPeer = {
  ...modernRaft,
  step: (config, state, input) => modernRaft.step(config, { ...state, heardFrom: -1 }, input),
};

const MISTAKES: readonly (readonly [rule: string, code: string, RaftPeer])[] = [
  ['Fair Voting', 'disturbed', createModernRaftPeer({ ignoresCandidate: () => false })],
  ['Orderly Candidacy', 'stands-unasked', assuming({}, { preVote: false })],
  ['Vote Counting', 'early', createModernRaftPeer({ isVoteCurrent: () => true })],
  ['Stepping Down', 'clings', clinging],
  ['Requests Honoured', 'wrong-noop', assuming({ noopOnElection: true })],
  ['Requests Honoured', 'wrong-way', assuming({}, { alwaysJoint: true })],
  ['Timely Reads', 'late', createModernRaftPeer({ quorumToRead: (all) => all })],
  ['Inherited Lease', 'late', createGuardedRaftPeer({ isLeaseOver: () => false })],
  ['Forwarded Reads', 'wrong-way', assuming({}, { followerReads: false })],
  ['Flow Control', 'overruns', assuming({ maxInflight: 100 })],
  ['Flow Control', 'idles', assuming({ maxInflight: 1 })],
  ['Flow Control', 'too-large', assuming({}, { maxBytesPerMessage: 0 })],
  ['Flow Control', 'needless-snapshot', createModernRaftPeer({ resendsSnapshot: () => true })],
  ['Backtracking', 'poor-hint', assuming({}, { fastBacktracking: false })],
  ['Write Economy', 'needless-write', createModernRaftPeer({ mustSaveHardState: () => true })],
  ['Timer Discipline', 'stray', omitting('cancelTimer')],
  ['Faithful Traces', 'wrong-kind', { ...modernRaft, kind: ({ type }) => type }],
  [
    'Faithful Traces',
    'wrong-claims',
    { ...modernRaft, claims: ({ term }) => ({ term, vote: 0, match: 0 }) },
  ],
  ['Faithful Traces', 'same-digest', { ...modernRaft, digest: ({ term }) => term }],
  ['Faithful Traces', 'same-line', describing('denied', 'granted')],
  ['Faithful Traces', 'wrong-numbers', describing(/ c\d+/, '')],
];

test('each rule has a bug that triggers it', () => {
  expect([...new Set(MISTAKES.map(([rule]) => rule))]).toEqual(AUDIT_RULES.map(({ name }) => name));
});

test.each(leading(MISTAKES, 1))('%s detects: %s', (rule, code, mistaken) => {
  const peer = audited(mistaken);
  const scenario = peer.needs === undefined ? 'modern' : 'lease-guard';
  const found = new Set<string>();
  for (let low = 1; low <= 500 && !found.has(`${rule}: ${code}`); low++) {
    const { violation } = run(peer, scenario, low);
    found.add(`${violation?.property}: ${violation?.code}`);
  }
  expect(found).toContain(`${rule}: ${code}`);
});

ciTest.each<readonly [string, RaftPeer, number]>([
  ['portfolio', raft, 10],
  ['modern', modernRaft, 20],
  ['modern-chaos', modernRaft, 2],
  ['lease-guard', guardedRaft, 1],
])('in %s, the audit reports no violation and does not change the run', (scenario, plain, runs) => {
  const peer = audited(plain);
  for (let low = 1; low <= runs * sized(1); low++) {
    const { violation, hash } = run(peer, scenario, low);
    expect([low, violation, hash]).toEqual([low, null, run(plain, scenario, low).hash]);
  }
});
