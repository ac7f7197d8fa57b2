/**
 * Finishes the work that is pending after the last decision of a branch.
 *
 * An event that no decision names never happens, and the heal phase begins with an empty network. A
 * change that only postpones a write or a message would therefore hide a violation.
 */
import type { Peer, PeerMessage } from '../contract/peer.ts';
import type { Decision, MessageName } from '../sim/schedule/decision.ts';
import { Simulation } from '../sim/engine/simulation.ts';
import type { SimEvent } from '../sim/node/events.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { DecisionScheduler } from '../sim/scheduler/decisions/decision-scheduler.ts';
import { enabledAt, timeoutOf } from '../sim/scheduler/enabled.ts';
import { leaseBefore } from '../sim/scheduler/leases.ts';
import { blockedReason } from '../sim/scheduler/preconditions.ts';
import type { Inapplicable } from '../sim/world/scheduler.ts';
import type { World } from '../sim/world/world.ts';

/** Servers may answer each other for ever. After this many decisions, the recovery judges them. */
const MAX_ADDED = 2_000;

export type MessageTest = (message: MessageName) => boolean;

export interface PendingWork {
  /** The messages that never arrive. */
  readonly isLost: MessageTest;
  /** The messages that arrive only when there is nothing else to do. */
  readonly isLate: MessageTest;
  /** Whether writes and applies are left to the heal phase, unless a message is in flight too. */
  readonly needsMessage: boolean;
}

interface FinishedWork {
  /** All decisions that were executed. */
  readonly applied: readonly Decision[];
  /** The decisions of the schedule that were skipped. */
  readonly inapplicable: readonly Inapplicable[];
  readonly isViolated: boolean;
}

/** Runs the decisions of `schedule`, and then `work` unless it is null. Stops at the heal phase. */
export function finishWork(
  peer: Peer,
  { config, seed, decisions = [] }: Schedule,
  work: PendingWork | null,
): FinishedWork {
  const order = (world: World): Finisher => new Finisher(world, [...decisions], work);
  const simulation = new Simulation({ peer, config, seed, faults: [], order });
  simulation.runUntil(1, () => simulation.healed);
  const { applied, inapplicable } = simulation.queue as Finisher;
  return {
    applied,
    inapplicable: inapplicable.filter(({ at }) => at < decisions.length),
    isViolated: simulation.violation !== null,
  };
}

/** Whenever its decisions run out, this scheduler appends everything that is pending. */
class Finisher extends DecisionScheduler<unknown, PeerMessage> {
  private readonly list: Decision[];
  private readonly work: PendingWork | null;
  private added = 0;

  constructor(world: World, list: Decision[], work: PendingWork | null) {
    super(world, list);
    this.list = list;
    this.work = work;
  }

  protected override choose(): SimEvent | null {
    const event = super.choose();
    if (event !== null || this.work === null) return event;
    const round = this.pendingRound(this.work).slice(0, MAX_ADDED - this.added);
    this.added += round.length;
    this.list.push(...round);
    return super.choose();
  }

  /** Lists decisions that are all possible, with the messages in the order of their sending. */
  private pendingRound({ isLost, isLate, needsMessage }: PendingWork): Decision[] {
    const { world } = this;
    const arrivals = this.pool
      .all()
      .filter(({ again, name }) => !again && !isLost(name))
      .sort((a, b) => a.event.ordinal - b.event.ordinal)
      .map(({ name }) => ({ do: 'deliver', ...name }) as const);
    if (needsMessage && this.added === 0 && arrivals.length === 0) return [];
    const local = world.nodes.slice(1).flatMap((node): Decision[] => {
      // A server takes no other step before the timer of an expired lease.
      const lease = node.up && node.blockedOn === 0 ? leaseBefore(node) : -1;
      if (lease >= 0) return [timeoutOf(node, node.timers.names[lease]!)];
      return enabledAt(node).filter((each) => each.do === 'persist' || each.do === 'apply');
    });
    const possible = arrivals.filter((each) => blockedReason(world, each) === null);
    const early = [...local, ...possible.filter((each) => !isLate(each))];
    return early.length > 0 ? early : possible;
  }
}
