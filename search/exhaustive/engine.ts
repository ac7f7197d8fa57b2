/**
 * Computes the successor of a cluster state for one move. A single simulation is reused by swapping
 * in the state's servers and ledger. Only the servers that the move can affect are copied.
 */
import type { Peer, PeerId, PeerMessage } from '../../contract/peer.ts';
import type { CheckResult } from '../../sim/check/invariants/catalogue.ts';
import type { Ledger } from '../../sim/check/ledger.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { Simulation } from '../../sim/engine/simulation.ts';
import { ANY_INCARNATION, arrivalEvent, EventKind, type SimEvent } from '../../sim/node/events.ts';
import type { Node } from '../../sim/node/node.ts';
import { summarise } from '../../sim/run.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import { eventForChoice } from '../../sim/scheduler/choice.ts';
import { leaseEndBefore } from '../../sim/scheduler/named-events.ts';
import type { Scheduler, PendingMessage, Reason } from '../../sim/world/scheduler.ts';
import type { World } from '../../sim/world/world.ts';
import { carriedBy, load, isElection, serverOfMove, type Move } from './moves.ts';
import { endless, type SearchOptions } from './options.ts';
import {
  orphanHeldReplies,
  GONE,
  isDeliverable,
  ledgerText,
  messageText,
  nodeText,
  type State,
  type InFlightMessage,
} from './state.ts';

const SEED = { high: 0, low: 0 };

export class Engine<S, M extends PeerMessage> {
  readonly nodes = new Interner<Node<S, M>>();
  readonly messages = new Interner<InFlightMessage<M>>();
  readonly reached = { elected: false, committed: false };
  private readonly ledgers = new Interner<Ledger>();
  private readonly simulation: Simulation<S, M>;
  private readonly queue: OneMove<S, M>;
  private readonly options: SearchOptions;

  /** Throws what the peer's `init` throws. */
  constructor(peer: Peer<S, M>, given: SimulationConfig, options: SearchOptions) {
    const config = endless(given);
    // States share their parts, so a peer that changed one would corrupt the search.
    const start = { peer, config, faults: [], seed: SEED, strict: true };
    // Boot the servers once, so that an error in `init` is thrown here.
    const order = (world: World<S, M>): Scheduler => new OneMove(world);
    void new Simulation<S, M>({ ...start, order });
    this.simulation = new Simulation<S, M>({ ...start, order, startDown: true });
    this.queue = this.simulation.queue as OneMove<S, M>;
    this.simulation.nowUs = NOW_US;
    this.options = options;
  }

  /** Returns the state just after all servers have started, and any violation up to then. */
  initial(): { readonly state: State; readonly violation: Violation | null } {
    const { simulation, queue } = this;
    for (let id = 1; id <= simulation.size; id++) {
      simulation.intervene({ kind: 'boot', node: id });
      this.drain();
    }
    const nodes = simulation.nodes.slice(1);
    const state = {
      nodes: nodes.map((node) => this.nodes.number(nodeText(node), node)),
      ledger: this.ledgers.number(ledgerText(simulation.ledger), simulation.ledger),
      ...this.carried({ messages: this.addSent(queue.sent, []), arrived: [] }),
      crashes: 0,
      proposals: 0,
      timeouts: 0,
      touched: 0,
    };
    return { state, violation: simulation.violation };
  }

  /** Applies `move` to `state`. If there is a violation, the returned state is meaningless. */
  after(state: State, move: Move): { readonly state: State; readonly violation: Violation | null } {
    const { simulation, queue } = this;
    const place = serverOfMove(move, (number) => this.messages.at(number));
    state.nodes.forEach((number, i) => {
      const each = this.nodes.at(number);
      simulation.nodes[i + 1] = this.isAffected(each, place) ? each.clone() : each;
    });
    const node = simulation.nodes[place]!;
    simulation.ledger = this.ledgers.at(state.ledger).clone();
    simulation.checker.violation = null;
    queue.sent = [];
    queue.due = [this.eventOf(state, move, node)];
    this.drain();
    return { state: this.captureState(state, move, node), violation: simulation.violation };
  }

  checks(): readonly CheckResult[] {
    return summarise(this.simulation).checks!;
  }

  /** Whether messages travel over connections, which preserve their order. */
  get isConnected(): boolean {
    return this.simulation.network.connections !== null;
  }

  /**
   * Whether a move at `place` can change a server: it may also end leases of others, or break
   * connections.
   */
  private isAffected({ id, timers }: Node<S, M>, place: PeerId): boolean {
    return id === place || timers.leases.length > 0 || this.isConnected;
  }

  /** Returns the in-flight and delivered messages: those of the connections, or else `sorted`. */
  private carried(sorted: Pick<State, 'messages' | 'arrived'>): typeof sorted {
    const inFlight = this.simulation.network.connections?.inFlight;
    return inFlight === undefined ? sorted : carriedBy<M>(inFlight, (each) => this.numberOf(each));
  }

  private drain(): void {
    const { simulation, queue } = this;
    while (queue.size > 0 && !simulation.ended) simulation.runTo(simulation.position + 1);
    queue.due = [];
  }

  private eventOf(state: State, move: Move, node: Node<S, M>): SimEvent {
    const inFlight = this.simulation.network.connections?.inFlight;
    const onTheWay = inFlight === undefined ? null : load(inFlight, state, this.messages);
    if (move.do === 'deliver') {
      const carried = onTheWay?.[state.messages.indexOf(move.message)];
      const envelope = carried ?? { ...this.messages.at(move.message), nth: 0, number: 0 };
      return arrivalEvent(envelope, NOW_US);
    }
    // The current incarnation always has the same number.
    if (move.do === 'restart') node.incarnation = GONE;
    return eventForChoice(this.simulation, move);
  }

  /** Captures the state of the simulation after a move. */
  private captureState(before: State, move: Move, node: Node<S, M>): State {
    const { simulation, queue } = this;
    const { ledger } = simulation;
    this.reached.elected ||= ledger.newestLeaderTerm > 0;
    this.reached.committed ||= ledger.committedIndex > 0;
    let { messages, arrived } = before;
    if (move.do === 'deliver' && !move.again) {
      messages = without(messages, move.message);
      if (this.options.duplicates === true) arrived = withNumber(arrived, move.message);
    }
    let touched = 0;
    const nodes = before.nodes.map((number, i) => {
      const now = simulation.nodes[i + 1]!;
      if (!this.isAffected(now, node.id)) return number;
      const next = this.nodes.number(nodeText(now), now);
      if (next !== number) touched = now.id;
      return next;
    });
    // A server may also shut down by itself.
    if (!node.up && move.do !== 'disconnect') {
      messages = this.orphaned(messages, node.id);
      arrived = [...new Set(this.orphaned(arrived, node.id))];
      nodes.forEach((number, i) => {
        const other = this.nodes.at(number).clone();
        if (orphanHeldReplies(other, node.id)) nodes[i] = this.nodes.number(nodeText(other), other);
      });
    }
    const isTouched = this.options.interchangeable !== false;
    return {
      nodes,
      ledger: this.ledgers.number(ledgerText(ledger), ledger),
      ...this.carried({
        messages: queue.sent.length === 0 ? messages : this.addSent(queue.sent, messages),
        arrived,
      }),
      crashes: before.crashes + (move.do === 'crash' || move.do === 'fail-write' ? 1 : 0),
      proposals: before.proposals + (move.do === 'propose' || move.do === 'ask' ? 1 : 0),
      timeouts:
        before.timeouts + (isElection(move, this.nodes.at(before.nodes[node.id - 1]!)) ? 1 : 0),
      touched: isTouched ? Math.max(before.touched, node.id, touched) : 0,
    };
  }

  /** Adds the sent messages to `on`, except replies that only a crashed incarnation could take. */
  private addSent(sent: readonly SimEvent<M>[], on: readonly number[]): number[] {
    const numbers = on.slice();
    for (const { envelope } of sent) {
      if (isDeliverable(envelope!.incarnation)) numbers.push(this.numberOf(envelope!));
    }
    return numbers.sort(ascending);
  }

  /**
   * Updates messages after `dead` crashes: replies that cannot arrive late are lost, and its own
   * messages now come from an earlier incarnation.
   */
  private orphaned(numbers: readonly number[], dead: PeerId): number[] {
    const left: number[] = [];
    for (const number of numbers) {
      const message = this.messages.at(number);
      const { from, to, incarnation, fromIncarnation } = message;
      if (to === dead && incarnation !== ANY_INCARNATION) continue;
      const orphan = from === dead && fromIncarnation !== GONE;
      left.push(orphan ? this.numberOf({ ...message, fromIncarnation: GONE }) : number);
    }
    return left.sort(ascending);
  }

  private numberOf(travelling: InFlightMessage<M>): number {
    return this.messages.number(messageText(travelling), travelling);
  }
}

function without(numbers: readonly number[], number: number): number[] {
  return numbers.toSpliced(numbers.indexOf(number), 1);
}

function withNumber(numbers: readonly number[], number: number): readonly number[] {
  return numbers.includes(number) ? numbers : [...numbers, number].sort(ascending);
}

function ascending(a: number, b: number): number {
  return a - b;
}

/** The time of every move. It is constant because peers see no clock. */
const NOW_US = 1;

/** A scheduler that yields one event and then the events that follow from it immediately. */
class OneMove<S, M extends PeerMessage> implements Scheduler {
  readonly timed = false;
  private readonly nodes: readonly Node<S, M>[];
  due: SimEvent[] = [];
  /** Notifications of a broken connection, which come before all other events. */
  private readonly notifications: SimEvent[] = [];
  sent: SimEvent<M>[] = [];
  private readonly writesAtOnce: boolean;
  private readonly appliesAtOnce: boolean;

  constructor({ nodes, config: { disk, service } }: World<S, M>) {
    this.nodes = nodes;
    this.writesAtOnce = disk.writeMaxUs === 0;
    this.appliesAtOnce = service.applyMaxUs === 0;
  }

  get size(): number {
    return this.due.length + this.notifications.length;
  }

  push(event: SimEvent): void {
    const { Deliver, Persisted, Applied, SendFailed } = EventKind;
    if (event.kind === Deliver) this.sent.push(event as SimEvent<M>);
    else if (event.kind === SendFailed) this.notifications.push(event);
    else if (
      event.kind === Persisted ? this.writesAtOnce : event.kind === Applied && this.appliesAtOnce
    ) {
      this.due.push(event);
    }
  }

  pop(): SimEvent | null {
    const news = this.notifications.shift();
    if (news !== undefined) return news;
    const [due] = this.due;
    if (due === undefined) return null;
    return leaseEndBefore(this.nodes, due, NOW_US) ?? this.due.shift()!;
  }

  pending(): SimEvent[] {
    return [...this.notifications, ...this.due];
  }

  handOver(): void {
    throw new Error('a search has no heal phase');
  }

  messages(): readonly PendingMessage[] {
    return [];
  }

  find(): Reason {
    // The search identifies messages by interned number and never looks them up by name.
    return { code: 'not-on-its-way' };
  }

  clone(): OneMove<S, M> {
    throw new Error('a search keeps states, not queues');
  }
}

/**
 * Maps equal values to one small integer. There are far fewer server states than cluster states, so
 * a cluster state is stored as a few integers (collapse compression; Holzmann, SPIN 1997).
 */
class Interner<T> {
  private readonly numbers = new Map<string, number>();
  private readonly values: T[] = [];

  /** Returns the number for `text`, counting from 0. Keeps the first value seen for each text. */
  number(text: string, thing: T): number {
    const known = this.numbers.get(text);
    if (known !== undefined) return known;
    const next = this.values.length;
    this.numbers.set(text, next);
    this.values.push(thing);
    return next;
  }

  at(number: number): T {
    return this.values[number]!;
  }
}
