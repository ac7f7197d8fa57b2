/**
 * Sets the peers' timers: draws a delay from the requested range, scales it by the node's clock
 * rate, and queues the event. Leases are the only timers that it treats specially.
 */
import type { PeerMessage, Us } from '../../contract/peer.ts';
import { between } from '../random/choose.ts';
import { serverActed, tickLeaseChanged, timerFired, timerSet } from '../scheduler/leases.ts';
import { clocksExceedDrift, driftPpmOf } from '../schedule/clocks.ts';
import { MAX_TIME_US } from '../schedule/config.ts';
import { EventKind, nodeEvent } from '../node/events.ts';
import type { Node } from '../node/node.ts';
import { faultNamed } from '../coverage/tally.ts';
import type { Blame } from '../check/contract.ts';
import type { EngineWorld } from './engine-world.ts';

const LOCKSTEP = faultNamed('lockstep');

/** More timers than this indicate a leak, and slow the run down. */
const MAX_TIMERS = 512;

/** Timers without a delay fire after everything else in their instant, except compactions. */
const AT_THE_END = 0xfffe;

export class Timekeeper<S, M extends PeerMessage> {
  private readonly world: EngineWorld<S, M>;
  private readonly blame: Blame;
  /**
   * Whether timers are compared with leases (see scheduler/leases.ts). It is null until the first
   * lease is set, and false if clocks exceed the drift bound.
   */
  private tracksLeases: boolean | null = null;
  /** Set while the effects of a tick are executed that does nothing but set its timer again. */
  isInQuietTick = false;

  constructor(world: EngineWorld<S, M>, blame: Blame) {
    this.world = world;
    this.blame = blame;
  }

  /** Recomputes cached state after a checkpoint was restored. */
  restored(): void {
    this.isInQuietTick = false;
    const hasLeases = this.world.nodes.some(({ timers }) => timers.hasLeases);
    this.tracksLeases = hasLeases ? this.clocksAreBounded() : null;
  }

  /**
   * Records which leases this timer outlasts. It is kept out of {@link set}, which runs for every
   * message, because most peers have no leases.
   */
  private trackLeases(node: Node<S, M>, slot: number, minUs: Us, maxUs: Us): void {
    const { nodes, config } = this.world;
    this.tracksLeases ??= this.clocksAreBounded();
    if (!this.tracksLeases) return;
    timerSet(nodes, node, slot, { minUs, maxUs }, driftPpmOf(config), this.isInQuietTick);
  }

  private clocksAreBounded(): boolean {
    return !clocksExceedDrift(this.world.config, this.world.injector.faults);
  }

  /** Starts or restarts the timer `name`. */
  set(node: Node<S, M>, name: string, minUs: Us, maxUs: Us): void {
    const { world } = this;
    const { timers, ratePpm } = node;
    if (!isRange(minUs, maxUs)) {
      const facts = { timer: name, within: `${minUs}..${maxUs}` };
      this.blame(node.id, { code: 'set-impossible-timer', facts });
      return;
    }
    const slot = timers.slot(name);
    if (slot >= MAX_TIMERS) {
      this.blame(node.id, { code: 'set-too-many-timers', facts: { most: MAX_TIMERS } });
    }
    let delayUs = maxUs > minUs ? between(timers.nextDraw(slot), minUs, maxUs) : minUs;
    if (ratePpm !== 0 && delayUs > 0) {
      delayUs = Math.max(1, Math.floor((delayUs * 1_000_000) / clockRate(ratePpm)));
    }
    timers.note(slot, maxUs);
    if (this.tracksLeases !== null || timers.isLease(slot))
      this.trackLeases(node, slot, minUs, maxUs);
    if (timers.lagUs > 0 && timers.isTick(slot)) {
      const savedUs = Math.min(timers.lagUs, delayUs);
      timers.lagUs -= savedUs;
      delayUs -= savedUs;
    }
    let deadlineUs = world.nowUs + delayUs;
    // Never delay a lease: it would last longer than its holder may assume.
    if (maxUs > minUs && world.adversaries.aligns && !timers.isPunctual(slot)) {
      const aligned = world.adversaries.alignUs(node.id, deadlineUs);
      if (aligned !== deadlineUs) world.tally.struck(LOCKSTEP);
      deadlineUs = aligned;
    }
    if (timers.set(slot, deadlineUs)) this.queue(node, slot, deadlineUs);
    if (this.tracksLeases === false && timers.isLease(slot)) world.host.requests.leaseSet(node);
  }

  /** Records a step, after its effects. */
  stepped(node: Node<S, M>): void {
    if (this.tracksLeases === true && !this.isInQuietTick) serverActed(this.world.nodes, node);
  }

  /** Follows a change of `PeerView.tickLease`. */
  tickLeaseChanged(node: Node<S, M>): void {
    const { timers, view } = node;
    const countsLease = view.tickLease === true;
    if (countsLease === timers.countsLease) return;
    timers.countsLease = countsLease;
    timers.hasCountedLease = true;
    timers.lagUs = 0;
    this.tracksLeases ??= this.clocksAreBounded();
    if (this.tracksLeases) tickLeaseChanged(timers);
    else if (countsLease) this.world.host.requests.leaseSet(node);
  }

  /** Records that a timer fired, just before the peer receives it. */
  fired(node: Node<S, M>, slot: number): void {
    if (this.tracksLeases === true) timerFired(this.world.nodes, node, slot);
  }

  /** Caps each deadline at its timer's maximum delay from now, once clock faults have ended. */
  shorten(node: Node<S, M>): void {
    const { timers } = node;
    for (let slot = 0; slot < timers.names.length; slot++) {
      const atUs = timers.overdue(slot, this.world.nowUs);
      if (atUs !== undefined && timers.set(slot, atUs)) this.queue(node, slot, atUs);
    }
  }

  /** Queues the event for a timer whose deadline moved forward. */
  queue(node: Node<S, M>, slot: number, atUs: Us): void {
    const isPrompt = atUs === this.world.nowUs && !node.timers.isPunctual(slot);
    const tie = isPrompt ? AT_THE_END : node.timers.tie(slot);
    this.world.queue.push(nodeEvent(node, EventKind.Timer, atUs, slot), tie);
  }
}

/**
 * Overlapping skews add up. A clock may slow to a tenth of the true rate, but never stops or runs
 * backwards.
 */
function clockRate(ratePpm: number): number {
  return Math.max(100_000, 1_000_000 + ratePpm);
}

function isRange(minUs: Us, maxUs: Us): boolean {
  return (
    Number.isInteger(minUs) &&
    Number.isInteger(maxUs) &&
    minUs >= 0 &&
    maxUs >= minUs &&
    maxUs <= MAX_TIME_US
  );
}
