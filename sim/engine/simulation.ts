/**
 * The simulation: one virtual clock, one queue of pending events, one loop. It runs pure peers, injects faults, and has the
 * invariants judge every event. Given the same peer, configuration, faults and seed, it takes the same steps on every
 * machine. It reads no clock, draws no ambient randomness and does no I/O.
 *
 * Position k of a run means: events 0 .. k-1 have been executed.
 */
import { NONE, type PeerMessage, type Us } from '../../contract/peer.ts';
import { draw, streamKey, type StreamKey } from '../random/choose.ts';
import { situation } from '../coverage/tally.ts';
import { hookFailed } from '../peer/hook-failed.ts';
import { leaveStep, stepUnderWay, withTripwires, type StepUnderWay } from '../peer/purity-guard.ts';
import { asHookError } from '../check/accountable.ts';
import { structuralDigest } from '../node/commands.ts';
import {
  ANY_INCARNATION,
  EventKind,
  interventionEvent,
  worldEvent,
  type SimEvent,
} from '../node/events.ts';
import type { ProposalOutcome } from '../node/step.ts';
import { perform, placeOf, type Intervention } from '../world/interventions.ts';
import type { Discarded } from '../world/note.ts';
import { reportThrown } from '../world/report-thrown.ts';
import { asDiskTakesIt, happens } from './happens.ts';
import { SimulatedWorld } from './simulated-world.ts';
import type { SimulationOptions } from './simulation-options.ts';
import { highWord } from './trace-hash.ts';

const DEAD_INCARNATION = situation('dead-incarnation');

export class Simulation<S, M extends PeerMessage> extends SimulatedWorld<S, M> {
  private readonly wakeKey: StreamKey;

  /** Builds the world at position 0. A peer that throws at its start has broken its contract, and the run has ended. */
  constructor(options: SimulationOptions<S, M>) {
    super(options);
    const { healAtUs, durationUs } = this.config;
    this.wakeKey = streamKey(this.seed, 'wake');
    if (options.startDown !== true) {
      this.guarded(() => {
        for (let id = 1; id <= this.size; id++) this.host.boot(this.nodes[id]!);
      });
    }
    this.injector.start();
    if (healAtUs < durationUs) this.queue.push(worldEvent(EventKind.Heal, healAtUs, 0), 0);
    this.workload.start();
  }

  /** Runs to the end. */
  run(): void {
    this.runTo(Infinity);
  }

  /**
   * Executes events until `position` is reached or the run has {@link ended}. Meanwhile JavaScript's sources of time and
   * chance throw when a peer calls them. An error thrown by a peer breaks its contract and ends the run. Also stops at a
   * moment set by {@link wakeAt}, and after {@link interrupt}.
   */
  runTo(position: number): void {
    this.guarded(() => {
      this.interrupted = false;
      while (this.position < position && !this.ended && !this.interrupted) this.advance();
    });
  }

  private guarded(body: () => void): void {
    withTripwires(() => {
      leaveStep();
      try {
        body();
      } catch (error) {
        const step = stepUnderWay();
        leaveStep();
        const hook = asHookError(error);
        if (hook !== null) throw hookFailed(hook, this.seed, this.position);
        if (step !== null) {
          this.threw(step, error);
          return;
        }
        // What the world reads of a peer may be a trap as well.
        const trap = this.host.trap();
        if (trap === null) throw error;
        this.threw({ peer: trap.peer, input: 'view' }, trap.error);
      }
    });
  }

  /** A peer threw. The event in which it did is the last of the run. */
  private threw({ peer, input }: StepUnderWay, error: unknown): void {
    this.thrown ??= error;
    reportThrown(this, { peer, input }, error);
    const event = this.underWay;
    if (event === null) return;
    this.hash.add(event.timeUs | 0, event.kind | (event.node << 4), 0, peer, 0, 0);
    this.count(event, null);
  }

  /** Executes the next event, skipping stale ones. */
  private advance(): void {
    for (;;) {
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- what comes out is what went in
      const next = this.queue.pop() as SimEvent<M> | null;
      if (next === null || next.timeUs > this.recovery.endUs) {
        if (next !== null) this.queue.push(next, 0);
        if (this.recovery.endUs < Infinity) this.nowUs = this.recovery.endUs;
        this.recovery.timeIsUp();
        return;
      }
      const event = asDiskTakesIt(next, this.nodes);
      if (event.timeUs < this.nowUs) throw new Error(`time went back to ${event.timeUs} us`);
      this.nowUs = event.timeUs;
      this.underWay = event;
      const isOfWorld = event.node === NONE || event.kind === EventKind.Intervention;
      if (isOfWorld ? this.executeWorldEvent(event) : this.executeAt(event)) return;
      this.underWay = null;
    }
  }

  /** Executes an event of the world itself. Returns false if it was stale. */
  private executeWorldEvent(event: SimEvent<M>): boolean {
    let word = event.ordinal;
    switch (event.kind) {
      case EventKind.Client:
        if (!this.workload.act(event.ordinal, event.payload as number)) return false;
        word = this.workload.clients[event.ordinal]!.command;
        break;
      case EventKind.Fault:
        if (this.recovery.healed || !this.injector.event(event.ordinal)) return false;
        break;
      case EventKind.Disconnect:
        if (this.network.connections?.disconnect(event) !== true) return false;
        break;
      case EventKind.Wake:
        this.woken = word;
        this.interrupted = true;
        break;
      case EventKind.Intervention:
        this.carryOut(event);
        return true;
      default:
        this.queue.handOver();
        this.recovery.heal();
    }
    this.hash.add(event.timeUs | 0, event.kind, word, highWord(event.timeUs), 0, 0);
    this.count(event, null);
    return true;
  }

  /** Makes `runTo` stop at `timeUs`; {@link takeWoken} then returns `number` (0 or more). */
  wakeAt(timeUs: Us, number: number): void {
    const event = worldEvent(EventKind.Wake, timeUs, number);
    this.queue.push(event, draw(this.wakeKey, number) & 0xffff);
  }

  /** Makes `runTo` stop after the current event. */
  interrupt(): void {
    this.interrupted = true;
  }

  /** The number of the moment at which `runTo` stopped; -1 if it stopped for another reason. */
  takeWoken(): number {
    const { woken } = this;
    this.woken = -1;
    return woken;
  }

  /** Acts on the world from outside, as an event of its own. Returns the outcome of a proposal. */
  intervene(action: Intervention): ProposalOutcome | null {
    let outcome: ProposalOutcome | null = null;
    const event = interventionEvent(placeOf(action), this.nowUs, action);
    this.guarded(() => {
      this.underWay = event;
      outcome = this.carryOut(event);
    });
    return outcome;
  }

  private carryOut(event: SimEvent<M>): ProposalOutcome | null {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- made where interventions are
    const action = event.payload as Intervention;
    this.observer?.onNote?.({ kind: 'intervention', action });
    const outcome = perform(this, action);
    const { timeUs, kind } = event;
    this.hash.add(timeUs | 0, kind, structuralDigest(action), highWord(timeUs), 0, 0);
    this.count(event, null);
    return outcome;
  }

  /** Executes an event at a node. Returns false if it was stale and nothing happened. */
  private executeAt(event: SimEvent<M>): boolean {
    const node = this.nodes[event.node]!;
    const { envelope } = event;
    const isMessage = envelope !== null;
    let word = event.ordinal;
    let discarded: Discarded | null = null;
    if (isMessage && this.network.connections?.arrives(envelope) === false) return false;
    if (event.incarnation !== node.incarnation && event.incarnation !== ANY_INCARNATION) {
      if (!isMessage) return false;
      this.tally.reached(DEAD_INCARNATION);
      discarded = 'answers-earlier-incarnation';
    } else if (!node.up) {
      if (!isMessage) return false;
      discarded = 'node-is-down';
    } else if (node.paused) {
      node.backlog.push(event);
      return false;
    } else if (!isMessage) {
      if (!happens(this, node, event)) return false;
    } else {
      this.arrivals.note(this.tally, envelope, node);
      word = this.host.deliver(node, envelope);
    }
    const { view } = node;
    const role = view.role === 'leader' ? 2 : view.role === 'candidate' ? 1 : 0;
    this.hash.add(
      event.timeUs | 0,
      event.kind |
        (event.node << 4) |
        ((isMessage ? envelope.from : NONE) << 12) |
        (highWord(event.timeUs) << 20),
      isMessage ? word : word ^ node.service.digest,
      (view.term << 8) ^ (view.votedFor << 2) ^ role,
      view.commitIndex ^ (view.lastApplied << 16),
      view.log.lastIndex ^ (view.log.lastTerm << 20),
    );
    this.count(event, discarded);
    return true;
  }

  /** Counts an executed event, checks the limits, and notifies the observer. */
  private count(event: SimEvent<M>, discarded: Discarded | null): void {
    this.underWay = null;
    const number = this.position++;
    const pending = (number & 1023) === 0 ? this.queue.size + this.network.waiting : 0;
    this.limits.note(event.timeUs, this.position, pending);
    this.observer?.onEvent({ number, event, discarded });
  }
}
