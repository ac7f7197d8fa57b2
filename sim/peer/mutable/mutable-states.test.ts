/**
 * A peer that mutates its state must be indistinguishable from an immutable one. Each test compares
 * such a peer with the immutable peer that it wraps: the run, the displayed history, and how the
 * run continues from an earlier state.
 */
import { describe, expect, test } from '@jest/globals';
import type { LogView, Peer } from '../../../contract/index.ts';
import { Session } from '../../../debugger/session.ts';
import { unpackRun } from '../../../explorer/decode.ts';
import { packRun } from '../../../explorer/payload.ts';
import { raft } from '../../../raft/index.ts';
import { changesOf } from '../../../record/changes.ts';
import { Recording } from '../../../record/recording.ts';
import { serverAt } from '../../../record/server.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { crashBase } from '../../../search/crash-points/base.ts';
import { findCrashPoints, sampleEvenly } from '../../../search/crash-points/find.ts';
import { CrashTrials } from '../../../search/crash-points/trials.ts';
import { plainConfig } from '../../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../../search/exhaustive/testing.ts';
import { strategyNamed } from '../../../search/strategies/index.ts';
import { errorOf } from '../../../test/error-of.ts';
import { logShipping } from '../../../test/log-shipping-peer.ts';
import { dicing } from '../../../test/peers/dicing.ts';
import { inPlace } from '../../../test/peers/in-place.ts';
import { sized } from '../../../test/tier.ts';
import { runSchedule } from '../../run.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { simulate } from '../../simulate.ts';
import { toDecisions } from '../../to-decisions.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const SEEDS = sized(2);
const BOUNDS = { depth: 5, maxStates: 100_000, crashes: 1, proposals: 1, timeouts: 2 };

const KINDS = [
  ['saved', true],
  ['replayed', false],
] as const;

function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: strategy, seed, ...strategyNamed(strategy)!.draw(seed, 3 + (low % 3)) };
}

function entriesOf(log: LogView | undefined): unknown[] | undefined {
  if (log === undefined) return undefined;
  const { snapshotIndex, snapshotTerm, lastIndex, lastTerm } = log;
  const entries = Array.from({ length: lastIndex - snapshotIndex }, (_, i) =>
    log.entryAt(snapshotIndex + 1 + i),
  );
  return [snapshotIndex, snapshotTerm, lastIndex, lastTerm, ...entries];
}

/** Everything that the tools report about a server. */
function seen(recording: Recording, node: number, position: number): unknown {
  const { log, progress, state, disk, ...rest } = serverAt(recording, node, position);
  // The built-in Raft exposes more bookkeeping than is required.
  const { progress: _, ...own } = state ?? {};
  const books = progress?.map((each) => each && [each.matchIndex, each.nextIndex]);
  return { ...rest, own, books, log: entriesOf(log), disk: { ...disk, log: entriesOf(disk?.log) } };
}

describe.each(KINDS)('mutable states, %s', (_, saves) => {
  const changing = inPlace(raft, { saves }) as unknown as Peer;

  ciTest.each<[string, Peer<never, never>]>([
    ['raft', raft as never],
    ['log shipping', logShipping as never],
    ['a peer that draws random numbers', dicing as never],
  ])('lead to the same runs: %s', (__, given) => {
    const peer = given as unknown as Peer;
    const twin = inPlace(peer, { saves });
    for (let low = 1; low <= SEEDS; low++) {
      for (const strategy of ['timed', 'portfolio']) {
        const schedule = drawn(strategy, low);
        const { hash, violation, tally } = runSchedule(peer, schedule);
        const strict = low % 2 === 0;
        const own = runSchedule(twin, schedule, { strict });
        // Log shipping has no elections: without its primary it never recovers.
        expect([low, own.violation]).toEqual([low, violation]);
        if (given !== (logShipping as never)) expect([low, violation]).toEqual([low, null]);
        expect([low, own.hash, own.tally]).toEqual([low, hash, tally]);
        if (strategy === 'timed' || low > SEEDS / 4) continue;
        const { schedule: decided } = toDecisions(peer, schedule);
        expect(runSchedule(twin, decided).hash).toBe(runSchedule(peer, decided).hash);
      }
    }
  });

  ciTest('are restored from a checkpoint any number of times', () => {
    for (let low = 1; low <= SEEDS; low++) {
      const schedule = drawn(low % 2 === 0 ? 'timed' : 'portfolio', low);
      const straight = runSchedule(changing, schedule).hash;
      const simulation = simulate({ peer: changing, ...schedule, strict: low % 3 === 0 });
      simulation.runTo(100 + 37 * low);
      const early = simulation.save();
      simulation.runTo(simulation.position + 400);
      const late = simulation.save();
      for (const checkpoint of [early, late, late, early]) {
        simulation.restore(checkpoint);
        simulation.run();
        expect([low, simulation.hash.digest()]).toEqual([low, straight]);
      }
    }
  });

  ciTest('are shown with their historical values, forwards and backwards', () => {
    const { config, ...rest } = drawn('timed', 4);
    const schedule = {
      ...rest,
      config: { ...config, limits: { ...config.limits, maxEvents: 900 } },
    };
    const expected = new Recording(raft, schedule);
    const recording = new Recording(changing, schedule);
    expect(recording.result.hash).toBe(expected.result.hash);
    const { length, size } = recording;
    for (let number = 0; number < length; number++) {
      expect([number, changesOf(recording, number)]).toEqual([number, changesOf(expected, number)]);
    }
    const forwards = Array.from({ length: Math.ceil(length / 7) }, (__, i) => 7 * i);
    const jumps = [length, 5, length - 5, Math.floor(length / 2)];
    for (const position of [...forwards, ...forwards.slice(-20).toReversed(), ...jumps]) {
      for (let id = 1; id <= size; id++) {
        expect([position, id, seen(recording, id, position)]).toEqual([
          position,
          id,
          seen(expected, id, position),
        ]);
      }
    }
  });

  ciTest('appear on the page with their historical values', () => {
    const schedule = drawn('portfolio', 5);
    const [mine, theirs] = [new Recording(changing, schedule), new Recording(raft, schedule)].map(
      (recording) => {
        const page = unpackRun(packRun(recording, { story: [], commands: [] }));
        return Array.from({ length: page.length }, (__, number) => [
          page.serverAt(1 + (number % page.servers), number),
          // The built-in Raft exposes more bookkeeping than is required, and the other peer has a private copy.
          page.changesIn(number).filter(({ path }) => !/progress|#state/.test(path)),
        ]);
      },
    );
    expect(mine!.length).toBeGreaterThan(100);
    expect(mine).toEqual(theirs);
  });

  ciTest('can be searched and branched in the debugger', () => {
    const schedule = drawn('portfolio', 3);
    const [mine, theirs] = [new Session(changing, schedule), new Session(raft, schedule)];
    for (const session of [mine, theirs]) session.seek(session.recording.length - 10);
    for (const path of [['commitIndex'], ['log', '2'], ['state', 'votes'], ['disk', 'term']]) {
      expect([path, mine.why(1, path)]).toEqual([path, theirs.why(1, path)]);
    }
    const branches = [mine, theirs].map((session) => {
      session.seek(60);
      const { recording, origin } = session.inject({ kind: 'crash', node: 1 });
      return [recording.result.hash, origin];
    });
    expect(branches[0]).toEqual(branches[1]);
  });

  ciTest('survive the same crashes', () => {
    const { peer } = scenarioNamed('bug-early-ack')!;
    const [mine, theirs] = [inPlace(peer, { saves }), peer].map((each) => {
      const base = crashBase(each, drawn('timed', 1), 60).schedule;
      const trials = new CrashTrials(each, base);
      const points = sampleEvenly(findCrashPoints(each, base).points, 6);
      return points.map((point) => trials.try(point));
    });
    expect(mine).toEqual(theirs);
    expect(mine!.length).toBe(6);
  });
});

describe('an exhaustive search', () => {
  ciTest('finds the same states for a peer that saves them', () => {
    const changing = inPlace(raft, { saves: true });
    expect(searchExhaustively(changing, plainConfig(3), BOUNDS)).toEqual(
      searchExhaustively(raft, plainConfig(3), BOUNDS),
    );
  });

  test('rejects a peer whose states it cannot compare', () => {
    const changing = inPlace(raft, { saves: false });
    expect(errorOf(() => searchExhaustively(changing, plainConfig(3), BOUNDS))).toMatchObject({
      code: 'E_USAGE',
      path: 'save',
    });
  });
});

describe('a peer that cannot be replayed', () => {
  const driven = { ...inPlace(raft, { saves: false }), states: 'unrepeatable' } as unknown as Peer;

  ciTest('runs forwards', () => {
    const schedule = drawn('timed', 1);
    expect(runSchedule(driven, schedule).hash).toBe(runSchedule(raft, schedule).hash);
  });

  test('is rejected by every operation that rewinds', () => {
    const schedule = drawn('timed', 1);
    const base = crashBase(raft, schedule, 20).schedule;
    const uses = [
      () => simulate({ peer: driven, ...schedule }).save(),
      () => new Recording(driven, schedule),
      () => new CrashTrials(driven, base),
      () => searchExhaustively(driven, plainConfig(3), BOUNDS),
    ];
    for (const use of uses) {
      expect(errorOf(use)).toMatchObject({ code: 'E_USAGE', path: 'states' });
    }
  });
});

describe('a peer that is restored to a different state', () => {
  test('is reported instead of showing a wrong earlier state', () => {
    const forgetful = inPlace(raft, { saves: true });
    const schedule = drawn('timed', 1);
    const peer: typeof forgetful = {
      ...forgetful,
      restore: (config, saved) => forgetful.restore!(config, { ...(saved as object), term: 77 }),
    };
    const simulation = simulate({ peer, ...schedule });
    simulation.runTo(600);
    const checkpoint = simulation.save();
    simulation.runTo(900);
    simulation.restore(checkpoint);
    simulation.run();
    expect(simulation.violation?.message).toContain('another state when it was brought back');
  });

  test('throws in a strict run if its copies share data with the state', () => {
    const sharing = inPlace(raft, { saves: true });
    const peer: typeof sharing = { ...sharing, save: (state) => state };
    const simulation = simulate({ peer, ...drawn('timed', 1), strict: true });
    simulation.runTo(900);
    simulation.save();
    simulation.run();
    expect(simulation.violation?.code).toBe('threw');
  });
});
