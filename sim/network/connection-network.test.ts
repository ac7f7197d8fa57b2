import { describe, expect, test } from '@jest/globals';
import { onConnections } from '../../scenarios/recipes/connections.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { told } from '../../test/peers/told.ts';
import { sized } from '../../test/tier.ts';
import { describeReason } from '../../record/format/notes.ts';
import type { Envelope } from '../node/envelope.ts';
import { EventKind } from '../node/events.ts';
import { decisionsOf } from '../scheduler/decisions/decision-scheduler.ts';
import { AT_ONCE, deliver, timeout } from '../scheduler/decisions/testing.ts';
import type { Decision } from '../schedule/decision.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { runSchedule } from '../run.ts';
import { simulate } from '../simulate.ts';
import type { Happening, Observer } from '../world/observer.ts';
import { withDecisions } from '../to-decisions.ts';
import { ciTest } from '../../test/tiered-test.ts';

const SEEDS = sized(10);

function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 2, low };
  const run = strategyNamed(strategy)!.draw(seed, 2 + (low % 4));
  return { scenario: strategy, seed, ...onConnections(run) };
}

/** Follows every message of a run. */
class Bookkeeper implements Observer {
  /**
   * The numbers of messages that arrived although an earlier one had neither arrived nor failed.
   */
  readonly gaps: number[] = [];
  arrived = 0;
  failed = 0;
  /**
   * For each link, the sent messages that have neither arrived nor been reported as failed, oldest
   * first.
   */
  private readonly open = new Map<string, Envelope[]>();

  onSend(envelope: Envelope): void {
    this.of(envelope).push(envelope);
  }

  onEvent({ event }: Happening): void {
    const { kind, envelope, payload } = event;
    if (kind === EventKind.Deliver) {
      const waiting = this.of(envelope!);
      // A sender that has since crashed cannot be notified.
      while (waiting[0]!.fromIncarnation < envelope!.fromIncarnation) waiting.shift();
      if (waiting.shift() !== envelope) this.gaps.push(envelope!.number);
      this.arrived++;
    } else if (kind === EventKind.SendFailed) {
      const lost = payload as Envelope;
      const waiting = this.of(lost);
      const place = waiting.indexOf(lost);
      if (place >= 0) waiting.splice(place, 1);
      this.failed++;
    }
  }

  private of({ from, to }: Envelope): Envelope[] {
    const link = `${from} ${to}`;
    let waiting = this.open.get(link);
    if (waiting === undefined) this.open.set(link, (waiting = []));
    return waiting;
  }
}

ciTest.each(['timed', 'portfolio'])(
  'messages arrive in order, or the sender is notified of the gap: %s',
  (strategy) => {
    let arrived = 0;
    let failed = 0;
    for (let low = 1; low <= SEEDS; low++) {
      const observer = new Bookkeeper();
      const simulation = simulate({ peer: told, ...drawn(strategy, low), observer });
      simulation.run();
      expect([low, simulation.violation, observer.gaps]).toEqual([low, null, []]);
      arrived += observer.arrived;
      failed += observer.failed;
    }
    expect(arrived).toBeGreaterThan(100 * SEEDS);
    expect(failed).toBeGreaterThan(10 * SEEDS);
  },
);

describe('a connection break', () => {
  const { config } = onConnections({ config: AT_ONCE, faults: [] });
  const cut: Decision = { do: 'disconnect', node: 1, other: 2 };

  /**
   * Returns the kind and location of each event that these decisions caused, and why the other
   * decisions did not apply.
   */
  function carryOut(decisions: readonly Decision[], on = config): readonly [string[], string[]] {
    const events: string[] = [];
    const world = { scenario: 'x', seed: { high: 0, low: 1 }, config: on, faults: [] };
    const observer: Observer = {
      onEvent: ({ event }) => {
        const { kind, node, payload } = event;
        if (kind === EventKind.Disconnect) events.push('break');
        if (kind === EventKind.SendFailed) {
          const { to, message } = payload as Envelope;
          events.push(`n${node}: ${message.type} to n${to}`);
        }
      },
    };
    const schedule = withDecisions(world, decisions, false);
    const simulation = simulate({ peer: told, ...schedule, observer });
    simulation.run();
    const refused = decisionsOf(simulation)!.inapplicable;
    return [events, refused.map(({ reason }) => describeReason(reason))];
  }

  test('is one decision, which drops messages in flight and notifies both ends', () => {
    const heartbeat = timeout(1, 'heartbeat');
    const elected = [timeout(1), deliver('RequestVote', 1, 2), deliver('RequestVoteReply', 2, 1)];
    const [events, refused] = carryOut([
      ...elected,
      heartbeat,
      heartbeat,
      cut,
      deliver('Heartbeat', 1, 2),
      heartbeat,
      deliver('Heartbeat', 1, 2, 3),
    ]);
    expect(events[0]).toBe('break');
    // The vote and its request were the last messages to arrive.
    expect(events.slice(1).toSorted()).toEqual(
      [
        'n1: RequestVote to n2',
        'n1: AppendEntries to n2',
        'n1: AppendEntries to n2',
        'n1: AppendEntries to n2',
        'n2: RequestVoteReply to n1',
      ].toSorted(),
    );
    expect(refused).toEqual(['it is not in flight']);
  });

  test('is rejected when there is no connection to break', () => {
    const [events, refused] = carryOut([cut, timeout(1), cut, cut, { ...cut, other: 9 }]);
    expect(events).toEqual(['break', 'n1: RequestVote to n2']);
    const unused = 'no connection between n1 and n2 is in use';
    expect(refused).toEqual([unused, unused, 'there is no n9']);
    expect(carryOut([timeout(1), cut], AT_ONCE)[1]).toEqual([unused]);
  });

  test('accompanies each restart, and messages from the previous incarnation never arrive', () => {
    const [events, refused] = carryOut([
      timeout(1),
      timeout(2),
      { do: 'crash', node: 1, writes: 0, torn: null },
      { do: 'restart', node: 1 },
      deliver('RequestVote', 1, 2),
    ]);
    expect(events).toEqual(['n2: RequestVote to n1']);
    expect(refused).toEqual(['it is not in flight']);
  });

  test('is the only way for a message to overtake an earlier one', () => {
    const [, refused] = carryOut([timeout(1), timeout(1), deliver('RequestVote', 1, 2, 2)]);
    expect(refused).toEqual(['its connection carries another message before it']);
  });
});

ciTest('a run resumes identically from a checkpoint', () => {
  for (let low = 1; low <= 5; low++) {
    const schedule = drawn('timed', low);
    const simulation = simulate({ peer: told, ...schedule });
    simulation.runTo(500 * low);
    const checkpoint = simulation.save();
    simulation.run();
    const hash = simulation.hash.digest();
    simulation.restore(checkpoint);
    simulation.run();
    expect(simulation.hash.digest()).toBe(hash);
    expect(runSchedule(told, schedule).hash).toBe(hash);
  }
});
