/** Rafts with other quorums, or a least number of voters, pass if they declare it, and only if it is safe. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { conformanceCases } from '../../api/conformance/cases.ts';
import { fuzz } from '../../api/fuzz.ts';
import { createRaftPeer, modernRaft } from '../../raft/index.ts';
import { defaultSize } from '../../scenarios/recipes/sizes.ts';
import { resolveSubject } from '../../scenarios/resolve-subject.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { runSchedule } from '../../sim/run.ts';
import { sized } from '../tier.ts';
import { ciTest } from '../tiered-test.ts';
import { replaySaved } from './saved.ts';

const half = (voters) => Math.ceil(voters / 2);
const two = (voters) => Math.min(2, half(voters));
const allButOne = (voters) => Math.max(voters - 1, (voters >> 1) + 1);

function withQuorum(
  commit,
  elect = (voters) => Math.max(voters >> 1, voters - commit(voters)) + 1,
) {
  return createRaftPeer({
    quorumSize: elect,
    quorumMatchIndex: (ascending) => ascending.at(-commit(ascending.length)),
  });
}

function firstViolation(given, servers, seeds) {
  const subject = resolveSubject({ source: 'test', peer: given });
  for (let low = 1; low <= seeds; low++) {
    const seed = { high: 0, low };
    const drawn = subject.draw(seed, servers);
    const { violation } = runSchedule(subject.peer, { scenario: 'test', seed, ...drawn });
    if (violation !== null) return violation;
  }
  return null;
}

ciTest.each([
  ['half', 4, half],
  ['two', 5, two],
  ['all but one', 5, allButOne],
])('a commit by %s of %i passes if it is declared', (_, servers, commitQuorum) => {
  const peer = { ...withQuorum(commitQuorum), commitQuorum };
  expect(firstViolation(peer, servers, sized(10, 60))).toBeNull();
});

test.each([
  [4, half],
  [5, two],
])('without the declaration, a commit in a cluster of %i names it', (servers, commit) => {
  expect(firstViolation(withQuorum(commit), servers, 20)).toMatchObject({
    property: 'Commit Durability',
    message: expect.stringContaining('commitQuorum'),
  });
});

test('a leader that commits alone is not advised to declare that, even if all have elected it', () => {
  expect(
    firstViolation(
      withQuorum(() => 1),
      3,
      20,
    ),
  ).toMatchObject({
    property: 'Commit Durability',
    message: expect.not.stringContaining('commitQuorum'),
  });
});

test('a declared quorum is still required', () => {
  const peer = { ...withQuorum(two), commitQuorum: allButOne };
  expect(firstViolation(peer, 5, 20)).toMatchObject({
    property: 'Commit Durability',
    message: expect.not.stringContaining('commitQuorum'),
  });
});

test('a small commit quorum needs a large election', () => {
  const peer = { ...withQuorum(two, (voters) => (voters >> 1) + 1), commitQuorum: two };
  const cluster = new Cluster(peer, { servers: 5 });
  cluster.isolate(4, 5);
  expect(() => cluster.elect(1)).toThrow(
    expect.objectContaining({
      violation: expect.objectContaining({ property: 'Elected By Majority' }),
    }),
  );
});

test.each([() => 0, (voters) => voters / 2, (voters) => voters + 1, 2])(
  'the commit quorum %p is rejected',
  (commitQuorum) => {
    expect(() => completePeer({ ...createRaftPeer(), commitQuorum })).toThrow(
      expect.objectContaining({ code: 'E_SCHEMA', path: expect.stringContaining('commitQuorum') }),
    );
  },
);

const caseOf = (peer, title) => conformanceCases(peer).find((each) => each.title === title);

test('conformance skips only the cases whose cluster has other quorums', () => {
  const peer = { ...withQuorum(half), commitQuorum: half };
  expect(caseOf(peer, 'half of an even cluster commits nothing').expected).toBe('missing');
  expect(caseOf(peer, 'less than a majority commits nothing').expected).toBe('passes');
});

ciTest('a Raft that keeps two voters passes if it says so, and is told to if not', () => {
  const keepsTwo = {
    ...modernRaft,
    step: (config, state, input) =>
      input.type === 'reconfigure' && input.voters.length < 2
        ? { state, effects: [{ type: 'requestDropped', id: input.id, leader: 0 }] }
        : modernRaft.step(config, state, input),
  };
  const seeds = sized(25);
  expect(firstViolation(keepsTwo, 2, seeds)).toMatchObject({
    code: 'not-reconfigured',
    message: expect.stringContaining('minVoters: 2'),
  });
  expect(firstViolation({ ...keepsTwo, minVoters: 2 }, 2, seeds)).toBeNull();
  const { draw } = resolveSubject({ source: 'test', peer: { ...modernRaft, minVoters: 3 } });
  const sizes = Array.from(
    { length: 60 },
    (_, low) => draw({ high: 0, low }, 5).config.bootstrap?.voters.length ?? 5,
  );
  expect(Math.min(...sizes)).toBe(3);
});

test('a Raft that needs two voters gets no single server by default, neither from a seed nor from shrinking', () => {
  const seeds = Array.from({ length: 300 }, (_, low) => ({ high: 0, low }));
  const smallest = (peer) => {
    const subject = resolveSubject({ source: 'test', peer });
    return Math.min(...seeds.map((seed) => defaultSize(subject, seed)));
  };
  expect([smallest(modernRaft), smallest({ ...modernRaft, minVoters: 2 })]).toEqual([1, 2]);
  const throws = {
    ...modernRaft,
    step() {
      throw new Error('any step');
    },
  };
  const shrunkSize = (peer) =>
    fuzz(peer, { runs: 1, servers: 3 }).failures[0].shrunk.schedule.config.peers;
  expect([shrunkSize(throws), shrunkSize({ ...throws, minVoters: 2 })]).toEqual([1, 2]);
});

test('a cluster that has committed a change to two voters is not told that it keeps three', () => {
  const messageOf = (name) => {
    let hasShrunk = false;
    const step = (config, state, input) => {
      const { voters, outgoing } = modernRaft.view(state).configuration;
      hasShrunk ||= voters.length < 3 && outgoing.length === 0;
      return hasShrunk && input.type === 'reconfigure' && input.voters.length < voters.length
        ? { state, effects: [{ type: 'requestDropped', id: input.id, leader: 0 }] }
        : modernRaft.step(config, state, input);
    };
    const { violation } = replaySaved({ ...modernRaft, step }, name);
    expect(violation).toMatchObject({ code: 'not-reconfigured' });
    return violation.message;
  };
  expect(messageOf('two voters are committed')).not.toContain('minVoters');
  // In this run no such change commits.
  expect(messageOf('two voters are not committed')).toContain('minVoters: 3');
});
