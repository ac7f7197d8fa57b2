import { describe, expect, test } from '@jest/globals';
import type { DiskError, Peer, PeerId } from '../../contract/peer.ts';
import { raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { crashBase } from '../../search/crash-points/base.ts';
import { allStrategies } from '../../search/strategies/index.ts';
import { retrying } from '../../test/peers/refused-writes.ts';
import { leading, sized } from '../../test/tier.ts';
import { Sequence } from '../random/choose.ts';
import { messageName } from '../node/envelope.ts';
import { disconnectEnds, EventKind, type SimEvent } from '../node/events.ts';
import { adaptToPeer } from '../faults/adapt-to-peer.ts';
import { withLost } from '../schedule/lost-for-good.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { simulate } from '../simulate.ts';
import type { Intervention } from '../world/interventions.ts';
import type { Happening } from '../world/observer.ts';
import type { Simulation } from '../engine/simulation.ts';
import { choiceKey, eventForChoice, type Choice } from './choice.ts';
import { toDecisions } from '../to-decisions.ts';
import { enabled } from './enabled.ts';
import type { Scheduler } from '../world/scheduler.ts';
import { blockedReason } from './preconditions.ts';
import { ciTest } from '../../test/tiered-test.ts';

type AnyPeer = Peer;
type World = Simulation;

/**
 * Positions examined in all runs of a kind and in one run, and choices carried out at one position.
 */
const POSITIONS_OF_A_KIND = sized(12);
const POSITIONS = 45;
const MEMBERS = 4;

function scheduleOf(name: string, low: number, peers: number): Schedule {
  const seed = { high: 7, low };
  return { scenario: name, seed, ...scenarioNamed(name)!.draw(seed, peers) };
}

const BY_CLOCK = [
  'chaos',
  'connections',
  'lossy',
  'snapshots',
  'crashes',
  'partitions',
  'figure-8',
  'calm',
];
const BY_STRATEGY = allStrategies().map(({ name }) => `chaos@${name}`);

/** Timed runs come last; `chaos@timed` is one of them. */
const RUNS: readonly (readonly [string, (low: number, peers: number) => Schedule])[] = [
  ['decisions', (low) => toDecisions(raft, scheduleOf('crashes', low, 3)).schedule],
  ['decisions of a walk', (low) => toDecisions(raft, scheduleOf('chaos@macros', low, 3)).schedule],
  ['crash points', (low, peers) => crashBase(raft, scheduleOf('lossy', low, peers), 300).schedule],
  [
    'lost for good',
    (low) => {
      const schedule = scheduleOf('chaos', low, 5);
      return { ...schedule, config: withLost(schedule.config, [2, 4]) };
    },
  ],
  ['a walk on connections', (low, peers) => scheduleOf('connections@portfolio', low, peers)],
  ...[...BY_STRATEGY, ...BY_CLOCK].map((name) => {
    return [name, (low: number, peers: number) => scheduleOf(name, low, peers)] as const;
  }),
];

/** An executed event as a choice. */
function choiceOf({ event, discarded }: Happening, world: World): Choice {
  const { kind, node, ordinal, envelope, payload } = event;
  switch (kind) {
    case EventKind.Deliver: {
      const name = messageName(world.peer, envelope!);
      return discarded === null ? { do: 'deliver', ...name } : { do: 'discard', ...name };
    }
    case EventKind.Timer:
      return { do: 'timeout', node, timer: world.nodes[node]!.timers.names[ordinal]! };
    case EventKind.Persisted:
      return { do: 'persist', node };
    case EventKind.WriteFailed:
      return { do: 'fail-write', node, reason: payload as DiskError };
    case EventKind.Applied:
      return { do: 'apply', node };
    case EventKind.Compact:
      return { do: 'snapshot', node };
    case EventKind.Client:
      return { do: 'client', client: ordinal };
    case EventKind.Fault:
      return { do: 'fault', fault: ordinal >> 1, ends: (ordinal & 1) === 1 };
    case EventKind.Heal:
      return { do: 'heal' };
    case EventKind.Disconnect: {
      const [one, other] = disconnectEnds(event);
      return { do: 'disconnect', node: one, other };
    }
    default:
      return interventionOf(payload as Intervention);
  }
}

function interventionOf(action: Intervention): Choice {
  switch (action.kind) {
    case 'propose':
      return { do: 'propose', node: action.node, command: action.command };
    case 'crash':
      return { do: 'crash', node: action.node, ...action.survival! };
    case 'boot':
      return { do: 'restart', node: action.node };
    default:
      throw new Error(`nobody does that here: ${action.kind}`);
  }
}

/** A scheduler that executes a given event first and then delegates to another scheduler. */
class Told implements Scheduler {
  private event: SimEvent | null;
  private readonly order: Scheduler;

  constructor(event: SimEvent, order: Scheduler) {
    this.event = event;
    this.order = order;
  }

  get timed(): boolean {
    return this.order.timed;
  }

  get size(): number {
    return this.order.size;
  }

  push(event: SimEvent, tie: number): void {
    this.order.push(event, tie);
  }

  pop(): SimEvent | null {
    const { event } = this;
    this.event = null;
    return event ?? this.order.pop();
  }

  pending(): SimEvent[] {
    return this.order.pending();
  }

  messages(): ReturnType<Scheduler['messages']> {
    return this.order.messages();
  }

  find(...args: Parameters<Scheduler['find']>): ReturnType<Scheduler['find']> {
    return this.order.find(...args);
  }

  handOver(): void {
    this.order.handOver();
  }

  clone(): Scheduler {
    return this.order.clone();
  }
}

/** A run, executed event by event. */
class Run {
  readonly world: World;
  last: Happening | null = null;

  constructor(peer: AnyPeer, schedule: Schedule) {
    const onEvent = (happening: Happening): void => {
      this.last = happening;
    };
    this.world = simulate({ peer, ...schedule, observer: { onEvent } });
  }

  /** Executes one event; returns null at the end. */
  step(): Happening | null {
    this.last = null;
    this.world.runTo(this.world.position + 1);
    return this.last;
  }
}

/**
 * Examines some positions of a run; returns their number, and that of the choices it carried out.
 */
function examine(peer: AnyPeer, schedule: Schedule, draw: Sequence): readonly [number, number] {
  const { world: whole } = new Run(peer, schedule);
  whole.run();
  const length = whole.position;
  const run = new Run(peer, schedule);
  const { world } = run;
  const positions = Array.from({ length: POSITIONS }, () => draw.int(0, length - 1));
  let looked = 0;
  let carried = 0;
  for (const position of new Set(positions.sort((a, b) => a - b))) {
    world.runTo(position);
    if (world.ended) break;
    looked++;
    const here = world.save();
    const all = enabled(world);
    const keys = all.map(choiceKey);
    const next = run.step();
    // The end of a run is not an event, so nothing happened.
    if (next !== null) {
      const key = choiceKey(choiceOf(next, world));
      // Compares without `expect`, which would dominate ten thousand iterations.
      if (!keys.includes(key)) expect(keys).toContain(key);
    }
    for (let i = 0; i < Math.min(MEMBERS, all.length); i++) {
      world.restore(here);
      const choice = draw.pick(all);
      if (blockedReason(world, choice) !== null)
        expect([choice, blockedReason(world, choice)]).toBeNull();
      carried += carryOut(run, choice);
    }
    world.restore(here);
    if (keys.join() !== enabled(world).map(choiceKey).join()) expect(enabled(world)).toEqual(all);
  }
  return [looked, carried];
}

function carryOut(run: Run, choice: Choice): number {
  const { world } = run;
  const event = eventForChoice(world, choice);
  world.queue = new Told(event, world.queue);
  const happened = run.step();
  if (happened?.event !== event) expect([choice, happened?.event]).toEqual([choice, event]);
  const key = choiceKey(choiceOf(happened!, world));
  if (key !== choiceKey(choice)) expect(key).toBe(choiceKey(choice));
  return 1;
}

describe('the next event is always enabled, and every enabled event can happen', () => {
  ciTest.each(leading(RUNS, RUNS.length - BY_CLOCK.length, RUNS.length - BY_CLOCK.length))(
    'in runs of %s',
    (_name, schedule) => {
      const draw = new Sequence({ high: 0, low: 13 }, 'positions');
      let looked = 0;
      let carried = 0;
      for (let low = 0; looked < POSITIONS_OF_A_KIND; low++) {
        const [here, there] = examine(raft, schedule(low, draw.pick([3, 5])), draw);
        looked += here;
        carried += there;
      }
      expect(carried).toBeGreaterThan(2 * looked);
    },
  );
});

ciTest('also with disks that reject writes', () => {
  const draw = new Sequence({ high: 0, low: 13 }, 'positions');
  const peer = retrying as AnyPeer;
  const looked = [1, 2, 3, 4].map((low) => {
    const schedule = scheduleOf(low % 2 === 0 ? 'chaos' : 'chaos@uniform', low, 3);
    return examine(peer, { ...schedule, ...adaptToPeer(peer, schedule.seed, schedule) }, draw);
  });
  expect(looked.flat().every((count) => count > 0)).toBe(true);
});

test('an impossible event is not enabled and is rejected with a reason', () => {
  const { world } = new Run(raft, scheduleOf('calm', 1, 3));
  world.runTo(40);
  const node: PeerId = 1;
  const refused: readonly (readonly [Choice, string])[] = [
    [{ do: 'restart', node }, 'up'],
    [{ do: 'restart', node: 4 }, 'no-server'],
    [{ do: 'timeout', node, timer: 'nothing' }, 'timer-stopped'],
    [{ do: 'deliver', from: 1, to: 2, kind: 'RequestVote', nth: 900 }, 'not-on-its-way'],
    [{ do: 'client', client: 7 }, 'no-turn'],
    [{ do: 'fault', fault: 3, ends: false }, 'no-fault'],
  ];
  const keys = enabled(world).map(choiceKey);
  for (const [choice, code] of refused) {
    expect([choice, blockedReason(world, choice)?.code]).toEqual([choice, code]);
    expect(keys).not.toContain(choiceKey(choice));
  }
});
