/**
 * Failed disk writes: a peer that retries is safe and recovers, one that ignores them is caught.
 */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { Session } from '../../debugger/session.ts';
import { BRANCHING } from '../../debugger/stepper/branching.ts';
import { raft } from '../../raft/index.ts';
import { allExports, exportNamed } from '../../record/exports/index.ts';
import { parseTrace } from '../../record/exports/trace/parse.ts';
import { TraceLines } from '../../record/format/trace-lines.ts';
import { Recording } from '../../record/recording.ts';
import { buildCounterexample } from '../../record/counterexample/counterexample.ts';
import { decided } from '../../record/counterexample/testing.ts';
import { plainConfig } from '../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../search/exhaustive/testing.ts';
import { shrink } from '../../search/shrink/shrink.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { adaptToPeer } from '../../sim/faults/adapt-to-peer.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { mixedVersions } from '../../sim/peer/mixed-versions.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { sized } from '../tier.ts';
import { ignoring, retrying } from './refused-writes.ts';
import { ciTest } from '../tiered-test.ts';

const SEEDS = sized(15);

/** The peers, with their state types erased. */
const [careful, careless] = [retrying as Peer, ignoring as Peer];

function drawn(peer: Peer, strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  const run = strategyNamed(strategy)!.draw(seed, 3 + (low % 3));
  return { scenario: peer.name, seed, ...adaptToPeer(peer, seed, run) };
}

function runs(peer: Peer, strategy: string): RunResult[] {
  return Array.from({ length: SEEDS }, (_, i) => runSchedule(peer, drawn(peer, strategy, i + 1)));
}

function refusedIn(results: readonly RunResult[]): number {
  return results.reduce((sum, { tally }) => sum + tally.faults['write-refused'].applied, 0);
}

describe.each(['timed', 'uniform'])('in runs of %s', (strategy) => {
  ciTest('a peer that writes again raises no alarm, liveness included', () => {
    const results = runs(careful, strategy);
    expect(results.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
    expect(refusedIn(results)).toBeGreaterThan(SEEDS / 2);
  });

  ciTest('a peer that ignores the failure is caught', () => {
    const properties = runs(careless, strategy).map(({ violation }) => violation?.property);
    expect(properties).toContain('Effect Ordering');
  });
});

ciTest('a run converted to decisions takes the same steps', () => {
  let refused = 0;
  for (let low = 1; low <= SEEDS; low++) {
    const walk = drawn(careful, 'uniform', low);
    const { schedule } = toDecisions(careful, walk);
    refused += schedule.decisions!.filter(({ do: what }) => what === 'fail-write').length;
    const isWhole = walk.config.healAtUs >= walk.config.durationUs;
    const [hash, again] = [walk, schedule].map((each) => runSchedule(careful, each).hash);
    if (isWhole) expect([low, again]).toEqual([low, hash]);
  }
  expect(refused).toBeGreaterThan(0);
});

test('peers that do not handle disk errors never receive one', () => {
  const seed = { high: 0, low: 1 };
  const run = strategyNamed('timed')!.draw(seed, 3);
  expect(adaptToPeer(raft, seed, run)).toBe(run);
  const fault = { kind: 'disk-error', atUs: 0, forUs: 9_000_000, node: 1, reason: 'full' } as const;
  const { tally, violation } = runSchedule(raft, { scenario: 'x', seed, ...run, faults: [fault] });
  expect(violation).toBeNull();
  expect(tally.faults['disk-error']).toEqual({ attempted: 1, applied: 0 });
  const decisions = [{ do: 'fail-write', node: 1, reason: 'full' }] as const;
  const { inapplicable } = runSchedule(raft, {
    scenario: 'x',
    seed,
    ...run,
    faults: [],
    decisions,
  });
  expect(inapplicable[0]?.reason).toEqual({ code: 'not-handled', input: 'writeFailed' });
});

test('a cluster receives no disk errors if one of its versions does not handle them', () => {
  expect(mixedVersions([raft as Peer, careful], () => 0).inputs).toEqual([]);
  expect(mixedVersions([careful, careful], () => 0).inputs).toEqual(['writeFailed']);
});

ciTest('shrinking keeps the failed write that causes the violation', () => {
  const failing = Array.from({ length: SEEDS }, (_, i) => drawn(careless, 'uniform', i + 1)).find(
    (schedule) => runSchedule(careless, schedule).violation !== null,
  );
  const { best } = shrink(careless, failing!, 1_000)!;
  const kinds = best.schedule.decisions!.map(({ do: what }) => what);
  expect(kinds).toContain('fail-write');
  expect(kinds.length).toBeLessThan(10);
});

test('an exhaustive search finds the shortest violation of the peer that ignores it', () => {
  const config = plainConfig(2, { slow: true, noop: false });
  const bounds = { depth: 6, maxStates: 10_000, crashes: 1, proposals: 0, timeouts: 2 };
  const { violation, schedule } = searchExhaustively(careless, config, bounds);
  expect(violation?.code).toBe('unsaved-term');
  const kinds = schedule?.decisions?.map(({ do: what }) => what);
  expect(kinds?.toSorted()).toEqual(['deliver', 'fail-write', 'persist', 'timeout', 'timeout']);
  expect(searchExhaustively(careful, config, bounds).verdict).toBe('exhausted');
});

describe('a failed write is reported', () => {
  const decisions = [
    { do: 'timeout', node: 1, timer: 'election' },
    { do: 'fail-write', node: 1, reason: 'full' },
  ] as const;
  const { config } = decided(decisions, 1);
  const schedule = {
    scenario: 'retrying',
    seed: { high: 0, low: 1 },
    config,
    faults: [],
    decisions,
  };

  test('in counterexamples and trace lines, with the messages that waited for it', () => {
    expect(buildCounterexample(careful, schedule).steps[1]?.what).toBe(
      'disk fails to write (t1, vote n1) (disk full); 2 waiting messages are never sent',
    );
    const lines = new TraceLines(completePeer(careful), { keep: 2 });
    const simulation = simulate({ peer: careful, ...schedule, observer: lines });
    lines.attach(simulation);
    simulation.run();
    expect(lines.lines().join('\n')).toMatch(
      /n1 +disk fails to write w1 \(disk full\).*\n.*n1 never sends: -> n2,n3 RequestVote t1/,
    );
  });

  test('in every export', () => {
    const recording = new Recording(careful, schedule);
    for (const { print } of allExports()) {
      expect(print(recording, {})).not.toMatch(/undefined|\[object/);
    }
    const trace = parseTrace(exportNamed('trace')!.print(recording, {}), 'the trace');
    expect(trace.events.map(({ name }) => name)).toEqual(['timer', 'refused']);
  });

  test('and can be injected in the stepper', () => {
    const session = new Session(careful, { ...schedule, decisions: [decisions[0]] });
    session.seek(1);
    const refuse = BRANCHING.find(({ names }) => names.includes('refuse'))!;
    const stepping = { session, io: { out: () => undefined }, showMove: () => undefined };
    refuse.run(stepping as never, ['n1']);
    const { recording } = session.line;
    expect(recording.events.slice(0, 3).map(({ name }) => name)).toEqual([
      'timer',
      'refused',
      'heal',
    ]);
    expect(recording.schedule.decisions).toEqual(decisions);
    expect(() => refuse.run(stepping as never, ['n1', 'tired'])).toThrow(/full, io-error/);
  });
});
