import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import { printCounterexample } from './print.ts';
import { buildCounterexample, type CounterexampleTrace } from './counterexample.ts';
import {
  crash,
  decided,
  deliver,
  drawn,
  persist,
  restart,
  saying,
  timeout,
  TWO_VOTES,
  findNecessity,
} from './testing.ts';
import { leading } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

const canary = scenarioNamed('canary')!.peer;

const PLANTED = [
  ['canary', 2],
  ['bug-forgotten-vote', 3],
  ['bug-early-ack', 3],
  ['bug-commit-by-counting', 22],
] as const;

/** The counterexample of a failing seed, computed once for all tests. */
const told = new Map<string, CounterexampleTrace>();

function storyOf(name: string, seed: number): CounterexampleTrace {
  const scenario = scenarioNamed(name)!;
  const story = told.get(name) ?? buildCounterexample(scenario.peer, drawn(scenario, seed));
  told.set(name, story);
  expect(story.header.violation).not.toBeNull();
  return story;
}

/** Ignores all messages, so no server can win an election. */
const deaf: Peer = {
  ...(raft as Peer),
  step: (config, state, input) =>
    input.type === 'message' ? { state, effects: [] } : (raft as Peer).step(config, state, input),
};

describe('a counterexample', () => {
  test('prints a double vote', () => {
    const necessity = findNecessity(canary, decided(TWO_VOTES), 100);
    expect(
      printCounterexample(buildCounterexample(canary, decided(TWO_VOTES), { necessity })),
    ).toEqual([
      'Vote Once is violated (local)',
      '  A server votes for at most one candidate in a term, across restarts. [Raft',
      '  §5.2]',
      '  #5: n1 voted for n2 in term 1 after it had voted for n1.',
      '  Cause      #4: n1 voted for n2 in term 1, in which it had voted for n1, when',
      '             it handled RequestVote t1 last 0/0 from n2 [Raft §5.2]',
      '',
      '3 steps, 3 servers, no crashes, no proposals.',
      '(->#N) arrives in event #N, (->x) never arrives, (#N->) was caused by #N.',
      'On the right: role, term, vote, commit index, and the terms of the log.',
      ' #0 n1  election timer fires: becomes candidate in term  | candidate t1 n1 0 -',
      '          1; asks n2,n3 (->x) for their votes in term 1',
      '        x RequestVote t1 last 0/0 never reaches n2; had it arrived at once, no',
      '          check would have failed',
      ' #2 n2  election timer fires: becomes candidate in term  | candidate t1 n2 0 -',
      '          1; asks n1 (->#4) and n3 (->x) for their votes',
      '          in term 1',
      ' #4 n1  receives RequestVote t1 last 0/0 from n2 (#2->): | candidate t1 n2 0 -',
      '          votes for n2; sends n2 (->x) its vote in term 1',
      '#0: n1 voted for n1 in term 1.',
      '2 other messages never arrive, which changes nothing.',
      'Every step is necessary: the violation needs each of them (6 runs).',
    ]);
  });

  test('describes the effects of a write, a crash and a restart', () => {
    const decisions = [
      timeout(1),
      persist(1),
      timeout(1),
      crash(1),
      restart(1),
      deliver('RequestVote', 1, 2),
      persist(2),
      timeout(3),
      crash(3, 1),
    ];
    const { steps } = buildCounterexample(raft, decided(decisions, 1));
    expect(steps.map(({ node, what }) => `n${node} ${what}`)).toEqual([
      'n1 election timer fires: becomes candidate in term 1; writes (t1, vote n1)',
      'n1 write (t1, vote n1) is durable: asks n2 (->#5) and n3 (->x) for their votes in term 1',
      'n1 election timer fires: becomes candidate again in term 2; writes (t2, vote n1)',
      'n1 CRASHES; its unfinished write (t2, vote n1) is lost; 2 waiting messages are never sent',
      'n1 STARTS from its disk: follower t1 vote n1',
      'n2 receives RequestVote t1 last 0/0 from n1 (#1->): enters term 1; votes for n1; writes (t1, vote n1)',
      'n2 write (t1, vote n1) is durable: sends n1 (->x) its vote in term 1',
      'n3 election timer fires: becomes candidate in term 1; writes (t1, vote n3)',
      'n3 CRASHES; its unfinished write (t1, vote n3) reached the disk; 2 waiting messages are never sent',
    ]);
    expect(steps[3]!.state).toEqual({ role: 'down', term: 1, vote: 1, log: '-', commit: null });
    expect(steps[4]!.state).toEqual({ role: 'follower', term: 1, vote: 1, log: '-', commit: 0 });
    expect(steps[8]!.state).toEqual({ role: 'down', term: 1, vote: 3, log: '-', commit: null });
  });

  test('describes what was proposed, appended, committed and applied', () => {
    const decisions = [
      { do: 'propose' as const, node: 2, command: 'x' },
      timeout(1),
      deliver('RequestVote', 1, 2),
      deliver('RequestVoteReply', 2, 1),
      { do: 'propose' as const, node: 1, command: 'y' },
      timeout(1, 'flush'),
      deliver('AppendEntries', 1, 2),
      deliver('AppendEntriesReply', 2, 1),
    ];
    const { steps, header } = buildCounterexample(raft, decided(decisions));
    expect(header).toMatchObject({ proposals: 2, crashes: 0, violation: null });
    expect(steps[0]!.what).toBe('a client proposes "x": rejects it, leader unknown');
    expect(steps.map(({ changes }) => changes.join(', '))).toEqual([
      'rejects it, leader unknown',
      'becomes candidate in term 1',
      'enters term 1, votes for n1',
      'becomes leader of term 1, writes entry 1 of term 1 (no-op)',
      'writes entry 2 of term 1 ("y")',
      '',
      'writes entry 1 of term 1 (no-op)',
      'commits 1',
    ]);
    expect(steps[6]!.what).toContain(`acknowledges the log up to 1 to n1 (->#${steps[7]!.event})`);
    expect(steps[7]!.state).toEqual({ role: 'leader', term: 1, vote: 1, log: '1,1', commit: 1 });
  });

  test("shows roles and votes even if the simulator cannot interpret the peer's descriptions", () => {
    const { steps } = buildCounterexample(saying(canary, 'gibberish'), decided(TWO_VOTES));
    expect(steps[2]!.what).toBe(
      'receives gibberish from n2 (#2->): votes for n2; sends n2 (->x) its vote in term 1',
    );
  });

  test('skips decisions that do not apply', () => {
    const decisions = [restart(2), ...TWO_VOTES, timeout(3)];
    const { steps } = buildCounterexample(canary, decided(decisions));
    expect(steps).toHaveLength(3);
    expect(steps).toEqual(buildCounterexample(canary, decided(TWO_VOTES)).steps);
  });

  test('rejects a necessity analysis of another schedule', () => {
    const necessity = findNecessity(canary, decided(TWO_VOTES), 1);
    expect(() => buildCounterexample(raft, decided([timeout(1)]), { necessity })).toThrow(
      'found necessity of 3 decisions, expected the 1 of this schedule',
    );
  });

  test('of an empty run can be printed', () => {
    expect(printCounterexample(buildCounterexample(raft, decided([])))).toEqual([
      'No violation (calm)',
      '',
      '0 steps, 3 servers, no crashes, no proposals.',
    ]);
  });

  ciTest('of a cluster that does not recover ends after the last step', () => {
    const { decisions = [], ...rest } = decided([timeout(1)]);
    const schedule = withDecisions(
      { ...rest, config: { ...CALM_CONFIG, peers: 3 } },
      decisions,
      true,
    );
    const story = buildCounterexample(deaf, schedule);
    expect(story).toMatchObject({ past: null, references: [] });
    expect(story.healing).toMatchObject({ lost: [] });
    expect(story.steps).toHaveLength(1);
    const text = printCounterexample(story).join('\n');
    expect(text).toContain('After #0, all servers run, ');
    expect(text).toContain('In the end: no leader ');
    expect(buildCounterexample(raft, schedule).header.violation).toBeNull();
    const sparse = { ...schedule.config, lostForGood: [3] };
    const healing = printCounterexample(
      buildCounterexample(deaf, { ...schedule, config: sparse }),
    ).join(' ');
    expect(healing).toContain('n3 fails permanently, all others run, ');
  });
});

describe('a long counterexample', () => {
  test.each(leading(PLANTED, 1))('%s: messages, steps and states are consistent', (name, seed) => {
    const { steps, messages } = storyOf(name, seed);
    // One expectation for thousands of steps, because each call of `expect` costs time.
    const wrong = steps.filter(({ number, sends, arrival, node, state, decision }) => {
      const left = sends.every((at) => messages[at]!.from === node);
      const got = messages[arrival];
      const came =
        got === undefined ||
        (got.to === node && steps.slice(number - 1).every((it) => !it.sends.includes(arrival)));
      const isArrival = decision.do === 'deliver';
      const isDown = decision.do === 'crash';
      return !(
        left &&
        came &&
        (got !== undefined) === isArrival &&
        (state.role === 'down') === isDown
      );
    });
    expect(wrong).toEqual([]);
  });

  test('of a double vote refers to the step of the first vote', () => {
    const { references, steps, header } = storyOf('canary', 2);
    const { message } = header.violation!;
    const [, node, , term, first] =
      /^n(\d+) voted for n(\d+) in term (\d+) after it had voted for n(\d+)/
        .exec(message)!
        .map(Number);
    expect(references).toHaveLength(1);
    const { step, text } = references[0]!;
    expect(text).toBe(`n${node} voted for n${first} in term ${term}`);
    expect(steps[step - 1]!.node).toBe(node);
    expect(steps[step - 1]!.state).toMatchObject({ term, vote: first });
    expect(steps.slice(0, step - 1).findLast((each) => each.node === node)!.state.term).toBe(
      term! - 1,
    );
  });

  ciTest('of a lost entry refers to the step of its first commit', () => {
    const scenario = scenarioNamed('bug-commit-by-counting')!;
    // That check ends the run before the entry is lost.
    const schedule = drawn(scenario, 22);
    const config = { ...schedule.config, without: ['Commit Own Term'] };
    const { references, steps, header } = buildCounterexample(scenario.peer, {
      ...schedule,
      config,
    });
    const [, index, term] = / without entry (\d+) of term (\d+) /
      .exec(header.violation!.message)!
      .map(Number);
    const { step, text } = references[0]!;
    const { node, state, changes } = steps[step - 1]!;
    expect(text).toMatch(
      new RegExp(`^n${node} committed entry ${index} of term ${term} \\S+ in term ${state.term}$`),
    );
    expect(state.commit!).toBeGreaterThanOrEqual(index!);
    expect(changes.join()).toContain('commits');
    const earlier = steps.slice(0, step - 1).map((each) => each.state.commit ?? 0);
    expect(Math.max(...earlier)).toBeLessThan(index!);
  });
});
