/**
 * The order of a walk: a walker chooses what happens next. A walk that is written down as decisions takes the same steps.
 */
import { NONE, DISK_ERRORS, type PeerMessage, type Us } from '../../../contract/peer.ts';
import { EventKind, type SimEvent } from '../../node/events.ts';
import { streamKey, threshold } from '../../random/choose.ts';
import type { WalkPlan } from '../../schedule/walk-plan.ts';
import type { Intervention } from '../../world/interventions.ts';
import type { Waiting } from '../../world/scheduler.ts';
import type { World } from '../../world/world.ts';
import { ChosenOrder } from '../choice-scheduler.ts';
import { leaseBefore } from '../leases.ts';
import { timeoutOf } from '../named-events.ts';
import { Dice } from './dice.ts';
import { Moves, type Takeover } from './moves.ts';
import { walkerOf, type Walker } from './walker.ts';

export class WalkOrder<S, M extends PeerMessage> extends ChosenOrder<S, M> {
  private readonly plan: WalkPlan;
  private moves: Moves<S, M>;
  private walker: Walker;
  private diskErrors: DiskErrors | null = null;
  /** What has been chosen, and waits for a lease to fire. */
  private putOff: SimEvent | null = null;

  /**
   * Without `takeover` the walk is the whole run. Throws RaftSimError E_SCHEMA if the plan names a walker that nobody has
   * registered.
   */
  constructor(world: World<S, M>, plan: WalkPlan, takeover?: Takeover) {
    super(world, plan.writesAtOnce, plan.appliesAtOnce);
    this.plan = plan;
    this.moves = new Moves(world);
    const { refusedWritePpm = 0 } = plan;
    if (refusedWritePpm > 0 && world.peer.inputs.includes('writeFailed')) {
      const dice = new Dice(streamKey(world.seed, 'refuse'));
      this.diskErrors = new DiskErrors(threshold(refusedWritePpm), dice);
    }
    const dice = new Dice(streamKey(world.seed, 'walk', takeover?.variant));
    this.walker = walkerOf(plan.walker, dice, world.size);
    if (takeover === undefined) return;
    this.moves.takeOver(takeover);
    for (const event of takeover.pending) this.push(event, 0);
  }

  protected override get left(): number {
    return this.plan.events - this.moves.made;
  }

  protected override sent(event: SimEvent): void {
    this.moves.add(event);
    this.walker.onSend?.(event);
  }

  protected override choose(): SimEvent | null {
    const { moves, putOff } = this;
    this.putOff = null;
    const again = putOff === null ? null : moves.again(putOff);
    if (again !== null) return this.leaseFirst(again);
    if (moves.made >= this.plan.events) return null;
    return this.leaseFirst(this.diskErrors?.next(moves) ?? this.walker.next(moves));
  }

  /** The event, unless a lease at its server is over and so fires before it. */
  private leaseFirst(event: SimEvent | null): SimEvent | null {
    if (event === null || event.node === NONE || isCrash(event)) return event;
    const node = this.moves.node(event.node);
    const slot = leaseBefore(node, event.kind === EventKind.Timer ? event.ordinal : -1);
    if (slot < 0) return event;
    this.putOff = event;
    return timeoutOf(node, slot, event.timeUs);
  }

  protected override waiting(): readonly Waiting[] {
    return this.moves.messages();
  }

  protected override atOnceUs(): Us {
    return this.moves.tick();
  }

  protected override healUs(): Us {
    return this.moves.tick();
  }

  override clone(): WalkOrder<S, M> {
    const copy = new WalkOrder(this.world, this.plan);
    this.copyInto(copy);
    copy.moves = this.moves.clone();
    copy.walker = this.walker.clone();
    copy.diskErrors = this.diskErrors?.clone() ?? null;
    copy.putOff = this.putOff;
    return copy;
  }
}

function isCrash({ kind, payload }: SimEvent): boolean {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- made where interventions are
  return kind === EventKind.Intervention && (payload as Intervention).kind === 'crash';
}

/** Disks that refuse writes in a walk, whoever walks. They draw from dice of their own, so a walker draws what it would without. */

export class DiskErrors {
  private readonly limit: number;
  private readonly dice: Dice;

  /** `limit`: a threshold (see choose.ts) for how often that happens. */
  constructor(limit: number, dice: Dice) {
    this.limit = limit;
    this.dice = dice;
  }

  /** Some disk refuses what is on its way to it; null: none does, or there is nothing. */
  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    const { dice, limit } = this;
    if (!dice.happens(limit)) return null;
    const first = dice.below(moves.size);
    const reason = dice.pick(DISK_ERRORS);
    for (let i = 0; i < moves.size; i++) {
      const event = moves.refuse(1 + ((first + i) % moves.size), reason);
      if (event !== null) return event;
    }
    return null;
  }

  clone(): DiskErrors {
    return new DiskErrors(this.limit, this.dice.clone());
  }
}
