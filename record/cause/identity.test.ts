import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { withMembers } from '../../lib/with-members.ts';
import { raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { recordingOfBug } from '../../test/marked-bugs.ts';
import { suspectRequests } from './sources.ts';
import { identify as identifyFailure, identityOf } from './identity.ts';
import { ciTest } from '../../test/tiered-test.ts';

function identify(peer: Peer, schedule: Schedule): string {
  const { violation, events } = runSchedule(peer, schedule);
  return identityOf(peer, schedule, { violation: violation!, events });
}

/** These checks stop a follower that obeys an old leader before it can truncate its log. */
const EARLIER_CHECKS = ['Stale Messages Ignored', 'Leader Truth'];

function identitiesOf(bug: string, seeds: readonly number[]): string[] {
  const scenario = scenarioNamed(`bug-${bug}`)!;
  const all = seeds.map((low) => {
    const seed = { high: 0, low };
    const drawn = scenario.draw(seed, 5);
    const config = {
      ...drawn.config,
      without: [...(drawn.config.without ?? []), ...EARLIER_CHECKS],
    };
    return identify(scenario.peer, { scenario: scenario.name, seed, ...drawn, config });
  });
  return [...new Set(all)];
}

ciTest.each<[string, Record<string, number[]>]>([
  [
    'Fresh Reads',
    {
      'read-before-own-commit': [10, 15, 17],
      'read-quorum-one-short': [1, 2, 3],
      'read-at-follower': [1, 2, 3],
      'lease-until-step-down': [2, 3, 4],
    },
  ],
  ['Committed Never Truncated', { 'truncates-always': [1, 2], 'old-leader-obeyed': [5, 19] }],
  ['Match Truth', { 'match-from-own-log': [2, 3], 'reply-of-any-term': [2, 8] }],
  ['Liveness After Heal', { 'identical-timeouts': [11, 15], 'dead-leader-remembered': [3, 4] }],
])('each bug that violates %s has one identity of its own', (_check, bugs) => {
  const all = Object.entries(bugs).flatMap(([bug, seeds]) => identitiesOf(bug, seeds));
  expect(all).toHaveLength(Object.keys(bugs).length);
  expect(new Set(all).size).toBe(all.length);
});

const CALM = { scenario: 'test', seed: { high: 0, low: 1 }, config: CALM_CONFIG, faults: [] };

function throwing(type: string, fault: () => void): string {
  const step: typeof raft.step = (config, state, input) => {
    if (input.type === type) fault();
    return raft.step(config, state, input);
  };
  return identify({ ...raft, step }, CALM);
}

const EMPTY: readonly { term: number }[] = [];
const first = (): number => EMPTY[7]!.term;
const second = (): number => EMPTY[8]!.term;

function assertThat(holds: boolean): void {
  if (!holds) throw new Error('assertion failed');
}

function insist(holds: boolean): void {
  if (!holds) throw new Error('assertion failed');
}

describe('an exception', () => {
  test('is one failure for each line that throws it, whatever the input', () => {
    expect(throwing('message', first)).toMatch(/ at identity\.test\.ts:\d+:\d+ from /);
    expect(throwing('message', first)).toBe(throwing('timer', first));
    expect(throwing('message', first)).not.toBe(throwing('message', second));
  });

  test.each([assertThat, insist])('is one failure for each caller of %p', (helper) => {
    const one = throwing('timer', () => helper(false));
    expect(throwing('timer', () => helper(false))).not.toBe(one);
  });
});

test('a failure that does not recur has an identity that no diagnosed run has', () => {
  const scenario = scenarioNamed('bug-early-vote')!;
  const schedule = { ...CALM, ...scenario.draw(CALM.seed, 5) };
  const { violation, events } = runSchedule(scenario.peer, schedule);
  const identity = identityOf(
    raft,
    { ...schedule, config: { ...CALM_CONFIG, durationUs: 1 } },
    { violation: violation!, events },
  );
  expect(identity).toContain(violation!.property);
  expect(identity).not.toBe(identify(scenario.peer, schedule));
});

test('a failure is diagnosed although the peer changes its inputs, which few runs freeze', () => {
  const { peer, schedule, violation, length: events } = recordingOfBug('old-leader-obeyed');
  const step: Peer['step'] = (config, state, input) => {
    if (input.type === 'message') Object.assign(input, { isSeen: true });
    return peer.step(config, state, input);
  };
  const changing = withMembers(peer, { step });
  expect(runSchedule(changing, schedule, { strict: true }).violation.property).toBe(
    'Peer Contract',
  );
  expect(identityOf(changing, schedule, { violation, events })).toBe('Log safety; older request');
});

function identifyBug(bug: string) {
  const { peer, schedule, violation, length: events } = recordingOfBug(bug);
  return identifyFailure(peer, schedule, { violation, events });
}

test.each([
  ['old-leader-obeyed', 'Log safety; older request'],
  ['reply-of-any-term', 'Log safety; older reply'],
  ['snapshot-drops-suffix', 'Log safety; dropped-matching snapshot Raft §5.3'],
  [
    'entries-in-place-of-snapshot',
    'Log Matching: written-otherwise-before earlier earlierPrevTerm entry prevTerm server; noticed',
  ],
  ['majority-of-all', 'Log safety; joint quorum'],
])('%s has the identity %p', (bug, identity) => {
  expect(identifyBug(bug)).toEqual({ identity });
});

test('with only end-to-end checks, the local rule that would have failed tells bugs apart', () => {
  const bugs = ['tail-forgotten', 'wiped-disk', 'configuration-forgotten'];
  expect(new Set(bugs.map((bug) => identifyBug(bug).identity)).size).toBe(3);
});

test.each([
  ['commit-to-end-of-log', 'commitIndex'],
  ['early-vote', 'term'],
  ['match-from-own-log', 'progress'],
  ['double-vote', 'votedFor'],
])('the line of %s is one that acts on %s', (bug, action) => {
  expect(suspectRequests(recordingOfBug(bug))[0].focus.actions[0]).toBe(action);
});
