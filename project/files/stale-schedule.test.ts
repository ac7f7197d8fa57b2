import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { replayRegression } from '../../api/regression.ts';
import type { AnyInput, Peer, PeerConfig } from '../../contract/peer.ts';
import { createRaftPeer, modernRaft, raft } from '../../raft/index.ts';
import { RaftLog } from '../../raft/log/log.ts';
import { PLANTED_BUGS } from '../../scenarios/bugs/index.ts';
import { modernPeer } from '../../scenarios/modern.ts';
import { ownRaft } from '../../scenarios/subject.ts';
import { fileOfBug } from '../../test/marked-bugs.ts';
import { withRenamedMessages } from '../../test/peers/renamed.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { expectSafe, schedulesFrom, simulate } from '../../api/property/index.ts';
import { crash, decided, deliver, persist, timeout } from '../../record/counterexample/testing.ts';
import { describeReason } from '../../record/format/notes.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { readSchedule } from './read-schedule.ts';
import { thisEngine } from './this-engine.ts';
import { applyDoubts, doubtsAbout } from '../../campaign/failures/doubts.ts';
import { hideWarnings } from '../../test/expected-warnings.ts';

hideWarnings('RAFT_SIM_STALE');

const whyStale = (...args: Parameters<typeof doubtsAbout>) => doubtsAbout(...args).stale;

test.each([
  ['0.4.0', undefined, 'portfolio', true],
  ['0.5.0', undefined, 'portfolio', false],
  ['10.0.0', undefined, 'portfolio', false],
  ['0.4.0', 'raft.ts', 'portfolio', false],
  ['0.4.0', undefined, 'bug-double-vote', false],
  ['0.4.0', undefined, 'unknown', false],
])("a file of %s with module %p in %s may be another peer's: %p", (version, file, scenario, is) => {
  const saved = { engine: { version }, peer: { file }, schedule: { scenario } };
  for (const peer of [ownRaft, modernPeer]) {
    const [reason] = whyStale(
      peer,
      { ...saved, expect: { property: 'Vote Once' } } as never,
      {
        verdict: 'pass',
      } as never,
    );
    expect(reason).toMatch(is ? 'names no module' : 'is not registered');
  }
});

describe('with a made-up peer', () => {
  const set = (timer: string) => ({ type: 'setTimer', timer, minUs: 1_000, maxUs: 1_000 });
  const send = (type: string, to: number, requires = 0) => {
    return { type: 'send', to, message: { type }, requires };
  };
  const write = (token: number) => ({ type: 'saveHardState', token, term: 0, votedFor: 0 });
  const nameOf = (input: AnyInput): string => input.timer ?? input.message?.type ?? '';

  /** By the name of a timer or a message, the effects of its nth arrival at a server. */
  type Script = Record<string, (nth: number, config: PeerConfig, counts: object) => object[]>;

  const counts = { term: 0, votedFor: 0, leader: 0, commitIndex: 0, lastApplied: 0 };
  const view = { ...counts, role: 'follower', log: RaftLog.startingAfter(0, 0), progress: null };

  function fail(): never {
    throw new Error('broken');
  }

  /** Starts the timer `a`, and by default throws at the message `Go`. */
  function following(script: Script): Peer {
    return {
      name: 'made-up',
      options: { isBroken: { default: false } },
      init: () => ({ state: {}, effects: [set('a')] }),
      step(config, state, input) {
        const name = nameOf(input);
        const nth = (state[name] ?? 0) + 1;
        const effects = { Go: fail, ...script }[name]?.(nth, config, state) ?? [];
        return { state: { ...state, [name]: nth }, effects };
      },
      view: () => view,
    } as never;
  }

  /** Why a passing run of `saved` says nothing about a violation of `property`. */
  function why(script: Script, saved: Schedule, property = 'Peer Contract'): string {
    const [peer, schedule] = [following(script), { ...saved, scenario: 'unknown' }];
    const result = runSchedule(peer, schedule);
    expect(result.violation).toBeNull();
    const file = { engine: thisEngine(), peer: {}, schedule, expect: { property } };
    const checks = [{ name: property, status: 'evaluated' }];
    return whyStale(peer, file as never, { ...result, checks } as never).join();
  }

  const withConfig = (schedule: Schedule, changes: object): Schedule => {
    return { ...schedule, config: { ...schedule.config, ...changes } };
  };

  const [A, GO] = [timeout(1, 'a'), deliver('Go', 1, 2)];
  const [ADAPTED, OTHER_RUNS] = ['still fails when it is adapted', 'other runs still violate'];

  /** n1 sends `Go` at one timeout in `period`. */
  const every = (period: number): Script => ({
    a: (nth, { id }) => [set('a'), ...(id === 1 && nth % period === 0 ? [send('Go', 2)] : [])],
  });

  test('a timer is fired until its server sends', () => {
    expect(why(every(6), decided([A, GO]))).toMatch(ADAPTED);
  });

  test('a timeout is added for a later timer', () => {
    const script = { a: (nth) => [set(nth < 2 ? 'a' : 'b')], b: fail };
    expect(why(script, decided([A, timeout(1, 'b')]))).toMatch(ADAPTED);
  });

  test('a new write is completed, also after an added timeout', () => {
    const once = { a: (_, { id }) => (id === 1 ? [write(1), send('Go', 2, 1)] : []) };
    expect(why(once, decided([A, GO], 1_000))).toMatch(ADAPTED);
    const twice = {
      a: (nth, { id }) => [write(nth), id === 1 && nth === 2 ? send('Go', 2, nth) : set('a')],
    };
    expect(why(twice, decided([A, persist(1), GO], 1_000))).toMatch(ADAPTED);
  });

  test('a write is added although the heal phase would complete it, too late for the bug', () => {
    const script = {
      a: (_, { id }) => (id === 1 ? [write(1), send('Go', 2, 1)] : []),
      Go: (_nth, _config, { a }) => (a === undefined ? fail() : []),
    };
    const saved = decided([A, GO, timeout(2, 'a')], 1_000);
    const durationUs = saved.config.durationUs + 1_000_000;
    const healing = withConfig(saved, { durationUs, without: ['Liveness After Heal'] });
    expect(why(script, healing)).toMatch(ADAPTED);
  });

  test('new messages are delivered before the decision that waits for them', () => {
    const script = {
      a: (_, { id }) => (id === 1 ? [send('Ask', 3)] : []),
      Ask: () => [send('Yes', 1)],
      Yes: () => [send('Go', 2)],
    };
    expect(why(script, decided([A, GO, crash(2)]))).toMatch(ADAPTED);
  });

  test('the violation is looked for in 20 generated runs', () => {
    const runs = new Set();
    // The schedule itself fires no timer, and each generated run ends at its first.
    why({ a: (_, config) => runs.add(config) && fail() }, decided([]), 'Vote Once');
    expect(runs.size).toBe(20);
  });

  test('a violation of another check counts in the adapted run, but not in other runs', () => {
    expect(why(every(2), decided([A, GO]), 'Vote Once')).toMatch(ADAPTED);
    expect(why(every(2), decided([A]), 'Vote Once')).toBe('');
  });

  test('a schedule without decisions can pass', () => {
    expect(why({ a: fail }, { ...decided([]), decisions: undefined }, 'Vote Once')).toBe('');
  });

  ciTest.each<[object, (config: PeerConfig) => boolean]>([
    [{ peers: 5 }, ({ peers }) => peers.length === 5],
    [{ options: { isBroken: true } }, ({ options }) => options.isBroken],
  ])('other runs have the %j of the schedule', (settings, isBroken) => {
    const script = { a: (_, config) => (isBroken(config) ? fail() : []) };
    expect(why(script, withConfig(decided([]), settings))).toMatch(OTHER_RUNS);
  });
});

const outcome = (bug: string, peer: Peer) => replayRegression(fileOfBug(bug), peer).outcome;

test.each(leading(PLANTED_BUGS, 4, 6))(
  '$name fails with the bug and passes without',
  ({ name, peer }) => {
    expect(outcome(name, peer)).toMatch(/^violation/);
    expect(outcome(name, peer.options === undefined ? raft : modernRaft)).toBe('pass');
  },
);

const doubleVote = createRaftPeer({ mayVoteFor: () => true });

/** Campaigns only at every second election timeout, so the saved timeouts start no election. */
function hesitant(peer: Peer): Peer {
  return {
    ...peer,
    step(config, state, input) {
      if (input.type !== 'timer' || input.timer !== 'election')
        return peer.step(config, state, input);
      if (state.hasWaited) return peer.step(config, { ...state, hasWaited: false }, input);
      const again = { type: 'setTimer', timer: 'election', minUs: 1_000, maxUs: 2_000 } as const;
      return { state: { ...state, hasWaited: true }, effects: [again] };
    },
  };
}

test('new steps that make the schedule miss the bug are added to it', () => {
  expect(outcome('double-vote', hesitant(doubleVote))).toMatch(/^violation of Election Safety/);
  expect(outcome('double-vote', hesitant(raft))).toBe('pass');
});

/** Votes twice only where `applies` holds, as if a changed constant had moved the bug. */
function votingTwice(applies: (servers: number, term: number) => boolean): Peer {
  const step: typeof raft.step = (config, state, input) =>
    (applies(config.peers.length, state.term) ? doubleVote : raft).step(config, state, input);
  return { ...raft, step };
}

const STILL_VIOLATED = 'the schedule no longer applies: other runs still violate Vote Once';

/** The saved double vote of two servers, as if `origin` had produced it. */
function savedFrom(origin: object): string {
  const path = join(temporaryFolder(), 'saved.json');
  const file = JSON.parse(readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8'));
  writeFileSync(path, JSON.stringify({ ...file, ...origin }));
  return path;
}

test('a schedule whose decisions all apply does not pass while other runs fail', () => {
  const moved = votingTwice((_, term) => term > 1);
  const replayed = replayRegression(savedFrom({}), moved);
  expect([replayed.inapplicable, replayed.outcome]).toEqual([[], STILL_VIOLATED]);
});

test('a schedule does not pass while its own seed fails', () => {
  // The generated runs have three servers, and the scenario's own have five.
  const moved = votingTwice((servers) => servers === 5);
  const own = savedFrom({ scenario: 'portfolio@macros', seed: '2' });
  expect(replayRegression(own, moved).outcome).toBe(STILL_VIOLATED);
  expect(replayRegression(savedFrom({}), moved).outcome).toBe('pass');
});

test('a check that the peer no longer allows cannot pass', () => {
  const { claims: _, ...mute } = createRaftPeer({});
  const file = 'scenarios/regressions/two-votes-in-a-term.json';
  expect(replayRegression(file, mute as Peer).outcome).toMatch(
    /Vote Once is (not applicable|disabled)/,
  );
});

test('a saved example of a property is adapted too', () => {
  const [schedule] = schedulesFrom(fileOfBug('double-vote'));
  const failed = simulate(withRenamedMessages(doubleVote), schedule!, { failures: null });
  expect(() => expectSafe(failed)).toThrow('Election Safety violated');
  expect(() => expectSafe(simulate(raft, schedule!))).not.toThrow();
});

ciTest('an old failure that names no module does not pass with the built-in Raft', () => {
  const path = join(temporaryFolder(), 'old.json');
  const file = JSON.parse(readFileSync('test/compatibility/stored/0.4.0/shrunk.json', 'utf8'));
  writeFileSync(path, JSON.stringify({ ...file, scenario: 'portfolio', peer: { name: 'raft' } }));
  expect(replayRegression(path).outcome).toContain('the built-in Raft ran');
  expect(replayRegression(path, raft).outcome).toBe('pass');
});

test('a pass is stale if its check did not run, and a failure or a file without one never is', () => {
  const { file } = readSchedule('scenarios/regressions/two-votes-in-a-term.json');
  const passed = runSchedule(raft, file.schedule, { strict: false });
  const why = (changes: object, saved = file) =>
    whyStale(raft, saved, { ...passed, ...changes }).join();
  for (const status of ['disabled', 'not applicable']) {
    expect(why({ checks: [{ name: 'Vote Once', status }] })).toMatch(`Vote Once is ${status}`);
  }
  expect(why({ checks: undefined })).toMatch('Vote Once is not registered');
  expect(why({ checks: [], verdict: 'violation' })).toBe('');
  expect(why({ checks: [] }, { ...file, expect: null })).toBe('');
  expect(why({ checks: [] }, { ...file, expect: { ...file.expect!, property: null } })).toBe('');
  const unchecked = { ...passed, checks: [] };
  applyDoubts(raft, file, unchecked);
  expect(unchecked).toMatchObject({
    verdict: 'limit',
    limit: { code: 'stale' },
  });
});

test('a pass is stale if the peer does not handle one of its inputs', () => {
  const { file } = readSchedule('scenarios/regressions/two-votes-in-a-term.json');
  const reason = { code: 'not-handled', node: 1, input: 'read' } as never;
  const inapplicable = [{ at: 0, decision: { do: 'read', node: 1 }, reason }] as never;
  const passed = runSchedule(raft, file.schedule, { strict: false });
  expect(whyStale(raft, file, { ...passed, inapplicable })).toEqual([
    `the schedule no longer applies: ${describeReason(reason)}`,
  ]);
});

test('a new timer that makes the schedule miss the bug is fired', () => {
  // The election timeout of n2 only starts another timer, which starts the election.
  const step: Peer['step'] = (config, state, input) => {
    if (config.id !== 2 || input.type !== 'timer' || input.timer === 'heartbeat')
      return doubleVote.step(config, state, input);
    if (input.timer === 'later')
      return doubleVote.step(config, state, { ...input, timer: 'election' });
    return { state, effects: [{ type: 'setTimer', timer: 'later', minUs: 1_000, maxUs: 2_000 }] };
  };
  expect(replayRegression(savedFrom({}), { ...doubleVote, step }).outcome).toMatch(
    /^violation of Vote Once/,
  );
});
