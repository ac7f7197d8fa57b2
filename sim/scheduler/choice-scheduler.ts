/**
 * The base class of the untimed schedulers, in which a subclass chooses each event until the heal
 * phase. Events are not queued by time: they wait at their node or link until they are chosen. A
 * disk or service without latency needs no choice and completes immediately. From the heal phase
 * on, an ordinary `EventQueue` takes over.
 */
import type { PeerMessage, Us } from '../../contract/peer.ts';
import { EventKind, nodeEvent, rescheduled, worldEvent, type SimEvent } from '../node/events.ts';
import type { MessageName } from '../schedule/decision.ts';
import type { World } from '../world/world.ts';
import { EventQueue } from './event-queue.ts';
import { chargeElapsedTime } from './leases.ts';
import { snapshotEvent } from '../node/capture.ts';
import { leaseEndBefore } from './named-events.ts';
import { findAmong, type Scheduler, type PendingMessage, type Reason } from '../world/scheduler.ts';

export abstract class ChoiceScheduler<S, M extends PeerMessage> implements Scheduler {
  protected readonly world: World<S, M>;
  private readonly writesAtOnce: boolean;
  private readonly appliesAtOnce: boolean;
  /** Writes and applies that complete immediately. */
  private due: SimEvent[] = [];
  /** Notifications of a connection that just broke. They come first and take no time. */
  private sendFailures: SimEvent[] = [];
  /** The timed queue that takes over in the heal phase. */
  private clock: EventQueue | null = null;

  constructor(world: World<S, M>, writesAtOnce: boolean, appliesAtOnce: boolean) {
    this.world = world;
    this.writesAtOnce = writesAtOnce;
    this.appliesAtOnce = appliesAtOnce;
  }

  get timed(): boolean {
    return this.clock !== null;
  }

  get size(): number {
    return this.clock?.size ?? this.left + this.due.length + this.sendFailures.length;
  }

  push(event: SimEvent, tie: number): void {
    if (this.clock !== null) {
      this.clock.push(event, tie);
      return;
    }
    switch (event.kind) {
      case EventKind.Deliver:
        this.sent(event);
        break;
      case EventKind.SendFailed:
        this.sendFailures.push(event);
        break;
      case EventKind.Persisted:
        if (this.writesAtOnce) this.due.push(event);
        break;
      case EventKind.Applied:
        if (this.appliesAtOnce) this.due.push(event);
        break;
      default:
        // Subclasses read timers, pending writes and busy services from the nodes.
        break;
    }
  }

  pop(): SimEvent | null {
    if (this.clock !== null) return this.clock.pop();
    if (this.sendFailures.length > 0) return this.sendFailures.shift()!;
    if (this.due.length === 0) return this.choose() ?? this.heal();
    const due = this.due[0]!;
    const node = this.world.nodes[due.node]!;
    if (node.blockedOn !== 0 && due.kind === EventKind.Applied) {
      node.backlog.push(this.due.shift()!);
      return this.pop();
    }
    const crash = due.kind === EventKind.Persisted ? this.interrupt?.(due) : null;
    if (crash) return crash;
    const timeUs = this.atOnceUs();
    const leaseEnd = leaseEndBefore(this.world.nodes, due, timeUs);
    if (leaseEnd !== null) return leaseEnd;
    this.due.shift();
    // If the node has crashed since, the engine discards the event as stale.
    return rescheduled(due, timeUs);
  }

  /** Returns the event that follows the last choice: the start of the heal phase, if any. */
  private heal(): SimEvent | null {
    const { healAtUs, durationUs } = this.world.config;
    return healAtUs < durationUs ? worldEvent(EventKind.Heal, this.healUs(), 0) : null;
  }

  /** The number of choices left. */
  protected abstract get left(): number;

  /** Receives the arrival event of a message that was just sent. */
  protected abstract sent(event: SimEvent): void;

  /** Returns the event of the next choice, or null if none is left. */
  protected abstract choose(): SimEvent | null;

  /** May return a crash that comes before the immediate write `due`, which is then stale. */
  protected interrupt?(due: SimEvent): SimEvent | null;

  /** The times of an immediate event and of the start of the heal phase. */
  protected abstract atOnceUs(): Us;
  protected abstract healUs(): Us;

  /** Switches to timed scheduling, and queues the running timers, writes and services. */
  handOver(): void {
    const { nodes, nowUs, config, size } = this.world;
    const clock = new EventQueue();
    for (let id = 1; id <= size; id++) {
      const node = nodes[id]!;
      if (!node.up) continue;
      for (let slot = 0; slot < node.timers.names.length; slot++) {
        chargeElapsedTime(node.timers, slot, nowUs);
        const atUs = node.timers.requeue(slot, nowUs);
        if (atUs === undefined) continue;
        clock.push(nodeEvent(node, EventKind.Timer, atUs, slot), node.timers.tie(slot));
      }
      const writtenUs = nowUs + config.disk.writeMaxUs;
      for (const token of node.disk.pendingTokens) {
        clock.push(nodeEvent(node, EventKind.Persisted, writtenUs, token), id);
      }
      if (node.service.busy && !node.backlog.some(({ kind }) => kind === EventKind.Applied)) {
        const appliedUs = nowUs + config.service.applyMaxUs;
        clock.push(nodeEvent(node, EventKind.Applied, appliedUs, 0), id);
      }
      if (node.service.isSnapshotWanted) clock.push(snapshotEvent(node, nowUs), id);
    }
    this.clock = clock;
    // Messages in flight are dropped here, which a connection must report as a break.
    this.world.network.connections?.disconnectAll();
  }

  pending(): SimEvent[] {
    return this.clock?.pending() ?? [...this.sendFailures, ...this.due];
  }

  messages(): readonly PendingMessage[] {
    return this.clock?.messages() ?? this.waiting();
  }

  find(name: MessageName, again: boolean, kind: number): PendingMessage | Reason {
    return this.clock?.find(name, again, kind) ?? this.findWaiting(name, again, kind);
  }

  /** Lists the messages that can arrive, before the heal phase. */
  protected abstract waiting(): readonly PendingMessage[];

  protected findWaiting(name: MessageName, again: boolean, kind: number): PendingMessage | Reason {
    return findAmong(this.waiting(), name, again, kind);
  }

  abstract clone(): ChoiceScheduler<S, M>;

  protected copyInto(copy: ChoiceScheduler<S, M>): void {
    copy.due = this.due.slice();
    copy.sendFailures = this.sendFailures.slice();
    copy.clock = this.clock?.clone() ?? null;
  }
}
