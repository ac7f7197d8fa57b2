/**
 * Tests which timers prove that a lease has expired, and that walks respect this whatever a peer
 * does on expiry.
 */
import { describe, expect, test } from '@jest/globals';
import { NONE, type Effect, type Peer, type PeerId } from '../../contract/index.ts';
import { lonelyWalk } from '../../test/peers/lonely-walker.ts';
import { Timers } from '../node/timers.ts';
import { runSchedule } from '../run.ts';
import { toDecisions } from '../to-decisions.ts';
import { leaseBefore, timerFired, timerSet, type LeaseHolder } from './leases.ts';

/** Two servers whose timers the test sets and fires directly. `lease` is a timer at n1. */
class Servers {
  readonly nodes: readonly LeaseHolder[] = [1, 2].map((id) => ({ id, timers: new Timers(id) }));

  set(id: PeerId, timer: string, minUs: number, maxUs = minUs): void {
    const node = this.nodes[id - 1]!;
    const slot = node.timers.slot(timer);
    // Clocks that drift by 10 %: 90 on a slow one may be 100, and 110 on a fast one as well.
    timerSet(this.nodes, node, slot, { minUs, maxUs }, 100_000);
    node.timers.set(slot, maxUs);
  }

  fire(id: PeerId, timer: string): void {
    const node = this.nodes[id - 1]!;
    const slot = node.timers.slot(timer);
    node.timers.cancel(slot);
    timerFired(this.nodes, node, slot);
  }

  /** Returns what fires before anything else at n1, or before the given timer of n1. */
  first(timer?: string): string | undefined {
    const { timers } = this.nodes[0]!;
    return timers.names[leaseBefore(this.nodes[0]!, timer === undefined ? -1 : timers.slot(timer))];
  }
}

describe('a lease expires', () => {
  test.each<[string, boolean, (servers: Servers) => void]>([
    ['when a longer timer fires that was set later', true, (all) => all.set(2, 'x', 110)],
    ['not if its shortest delay is too short', false, (all) => all.set(2, 'x', 109, 500)],
    [
      'not if that was set again for less',
      false,
      (all) => [110, 5].map((us) => all.set(2, 'x', us)),
    ],
    [
      'not if it was renewed since',
      false,
      (all) => [all.set(2, 'x', 110), all.set(1, 'lease', 90)],
    ],
  ])('%s', (_, isOver, happen) => {
    const servers = new Servers();
    servers.set(1, 'lease', 80, 90);
    happen(servers);
    expect(servers.first()).toBeUndefined();
    servers.fire(2, 'x');
    expect(servers.first()).toBe(isOver ? 'lease' : undefined);
    // The lease timer itself may fire.
    expect(servers.first('lease')).toBeUndefined();
    servers.fire(1, 'lease');
    expect(servers.first()).toBeUndefined();
  });

  test('before a longer timer of its own server fires', () => {
    const servers = new Servers();
    servers.set(1, 'lease', 90);
    servers.set(1, 'x', 110);
    servers.set(1, 'y', 100);
    expect([servers.first(), servers.first('y'), servers.first('x')]).toEqual([
      undefined,
      undefined,
      'lease',
    ]);
  });
});

test('a walk matches its decisions when several leases expire, each with a write', () => {
  const set = (timer: string, us: number): Effect<never> => {
    return { type: 'setTimer', timer, minUs: us, maxUs: us };
  };
  /** The state is the number of writes. */
  const writing: Peer<number> = {
    name: 'writing',
    init: () => ({ state: 0, effects: [set('start', 1)] }),
    step: (_config, writes, input) => {
      if (input.type !== 'timer') return { state: writes, effects: [] };
      if (!input.timer.startsWith('lease')) {
        const leases = ['lease 1', 'lease 2', 'lease 3'].map((name) => set(name, 100));
        return { state: writes, effects: [...leases, set('start', 200)] };
      }
      const token = writes + 1;
      return {
        state: token,
        effects: [{ type: 'saveHardState', token, term: token, votedFor: NONE }],
      };
    },
    view: (writes) => ({
      role: 'follower',
      term: writes,
      votedFor: NONE,
      leader: NONE,
      commitIndex: 0,
      lastApplied: 0,
      log: {
        snapshotIndex: 0,
        snapshotTerm: 0,
        lastIndex: 0,
        lastTerm: 0,
        entryAt: () => undefined,
      },
      progress: null,
    }),
    timer: (name) => (name.startsWith('lease') ? 'lease' : null),
  };
  const walk = lonelyWalk(1, 300);
  const { hash, violation } = runSchedule(writing, walk);
  expect(violation).toBeNull();
  const decided = runSchedule(writing, toDecisions(writing, walk).schedule);
  expect([decided.hash, decided.inapplicable]).toEqual([hash, []]);
});
