/**
 * All that there is in one run: servers, network, disks, clients, faults, judge. It can be copied and restored at any position.
 * What makes it move is the {@link Simulation}.
 */
import type { PeerMessage, StateMachine, Us } from '../../contract/index.ts';
import { NONE } from '../../contract/peer.ts';
import { streamKey, seedOf, type Seed } from '../random/choose.ts';
import { inputOf, Replicated } from '../clients/replicated.ts';
import { Workload } from '../clients/workload.ts';
import { Arrivals } from '../coverage/arrivals.ts';
import { catalogueOf } from '../coverage/catalogue.ts';
import { Tally } from '../coverage/tally.ts';
import { Adversaries } from '../faults/adversaries.ts';
import { FaultInjector } from '../faults/injector.ts';
import { Recovery } from '../faults/recovery.ts';
import { checkNeeds } from '../peer/check-needs.ts';
import { completePeer, type CompletePeer } from '../peer/complete-peer.ts';
import { FrozenPeer } from '../peer/frozen.ts';
import { guardService } from '../clients/guarded-service.ts';
import { GuardedPeer } from '../peer/guarded.ts';
import { optionsOf } from '../peer/peer-options.ts';
import { Checker } from '../check/checker.ts';
import { History } from '../check/history.ts';
import { rulesFor } from '../check/invariants/rules.ts';
import { Ledger } from '../check/ledger.ts';
import type { LivenessReport } from '../check/liveness/liveness.ts';
import type { Violation } from '../check/violation.ts';
import { ConnectionNetwork } from '../network/connection-network.ts';
import { Network } from '../network/network.ts';
import type { SimEvent } from '../node/events.ts';
import { Node } from '../node/node.ts';
import { Service } from '../node/service.ts';
import { Timers } from '../node/timers.ts';
import { EventQueue } from '../scheduler/event-queue.ts';
import { keepState, withValues } from '../peer/mutable/states.ts';
import { bootstrapOf } from '../schedule/bootstrap.ts';
import { clocksStray, driftPpmOf } from '../schedule/clocks.ts';
import { peerConfigOf, uniformConfig } from '../schedule/config-shape.ts';
import type { SimulationConfig } from '../schedule/config.ts';
import type { Observer } from '../world/observer.ts';
import type { Order } from '../world/order.ts';
import type { ServiceListener, World } from '../world/world.ts';
import type { Checkpoint } from './checkpoint.ts';
import { Host } from './host.ts';
import { RunLimits, type LimitReached } from './run-limits.ts';
import type { SimulationOptions } from './simulation-options.ts';
import { Supplies } from './supplies.ts';
import { TraceHash } from './trace-hash.ts';
import { upgradeInvariants } from '../../deprecated/invariants/invariants.ts';
import { checkSimulationConfig } from '../schedule/arguments.ts';
import { argumentsOf } from '../../lib/arguments.ts';

export class SimulatedWorld<S, M extends PeerMessage> implements World<S, M> {
  readonly config: SimulationConfig;
  readonly seed: Seed;
  readonly peer: CompletePeer<S, M>;
  /** Number of servers. */
  readonly size: number;
  /** By peer id; slot 0 is a placeholder. */
  readonly nodes: Node<S, M>[];
  readonly checker: Checker;
  readonly host: Host<S, M>;
  readonly workload: Workload<S, M>;
  readonly injector: FaultInjector<S, M>;
  readonly observer: Observer<M> | null;
  readonly service: ServiceListener | null;
  readonly replicated: Replicated | null;
  ledger: Ledger;
  network: Network;
  queue: Order;
  adversaries: Adversaries;
  arrivals: Arrivals;
  tally: Tally;
  hash = new TraceHash();
  nowUs: Us = 0;
  /** Number of events executed: the position. */
  position = 0;
  /** What a peer threw, if it did, for people who debug it. The violation has it as text. */
  thrown: unknown = undefined;

  readonly recovery: Recovery<S, M>;
  protected limits: RunLimits;
  /** The number of the `wakeAt` moment that has come; -1 if none has. */
  protected woken = -1;
  protected interrupted = false;
  /** The event that is being executed; null between events. */
  underWay: SimEvent<M> | null = null;

  /** Nothing runs yet, and no server has started. */
  constructor(options: SimulationOptions<S, M>) {
    const seed = seedOf(options.seed, 'Simulation');
    checkSimulationConfig(options.config, 'Simulation');
    argumentsOf('Simulation').list('faults', options.faults);
    if (options.invariants !== undefined)
      argumentsOf('Simulation').list('invariants', options.invariants);
    const complete = completePeer(options.peer);
    const code = withValues(options.strict === true ? new FrozenPeer(complete) : complete);
    const peer = new GuardedPeer(code);
    const config = uniformConfig(options.config);
    this.peer = peer;
    this.tally = new Tally(catalogueOf(peer));
    this.config = config;
    this.seed = seed;
    this.size = config.peers;
    this.observer = options.observer ?? null;
    this.service = options.service ?? null;
    this.limits = new RunLimits(config.limits);
    const supplies = peer.needs.length > 0 ? new Supplies(peer.needs, config.clocks) : null;
    const given = options.machine === undefined ? peer.service : undefined;
    const service = given && guardService(given);
    this.replicated = service === undefined ? null : new Replicated(service);
    this.nodes = this.createNodes(options.machine ?? this.replicated, supplies);
    this.queue = options.order?.(this) ?? new EventQueue();
    const { timed } = this.queue;
    checkNeeds(peer, timed);
    const isConnected = config.network.transport === 'connections';
    this.network =
      options.network ??
      (isConnected
        ? new ConnectionNetwork(this)
        : new Network(config.network, config.peers, peer, seed));
    this.ledger = new Ledger(
      config.peers,
      service && new History(service, (asked) => inputOf(service, asked)),
    );
    this.arrivals = new Arrivals(config.peers);
    this.adversaries = new Adversaries(config.adversaries, config.peers, seed);
    const { invariants, unwatched } = rulesFor(config, complete);
    const chosen = options.invariants && upgradeInvariants(options.invariants);
    this.checker = new Checker(this, chosen ?? invariants, unwatched, () => this.leasesAreUnsafe());
    this.host = new Host(this, code, supplies);
    this.workload = new Workload(this);
    this.injector = new FaultInjector(this, options.faults);
    this.recovery = new Recovery(this, timed ? config.durationUs : Infinity);
  }

  private createNodes(machine: StateMachine | null, supplies: Supplies | null): Node<S, M>[] {
    const { config, peer, seed } = this;
    const knobs = optionsOf(peer, config.options);
    const hasKnobs = Object.keys(knobs).length > 0;
    const ids = Array.from({ length: config.peers }, (_, i) => i + 1);
    const bootstrap = bootstrapOf(config);
    const hidesLog = peer.storage !== undefined && peer.storage !== 'log';
    return [NONE, ...ids].map((id) => {
      // Most peers have no options and need nothing; their configurations should all have the same object shape.
      const told = peerConfigOf(id, ids, bootstrap, config.raft, driftPpmOf(config));
      const tuned = hasKnobs ? { ...told, options: knobs } : told;
      const more = peer.isAudited === true ? { ...tuned, disabledChecks: config.without } : tuned;
      const peerConfig = supplies === null ? more : { ...more, ...supplies.members };
      const timers = new Timers(streamKey(seed, 'timer', id), (name) => peer.timer(name));
      const node = new Node<S, M>(peerConfig, timers, new Service(machine), hidesLog);
      node.ratePpm = config.clocks.ratePpm[id - 1] ?? 0;
      return node;
    });
  }

  /** Whether peers hold leases although clocks leave their bounds. */
  private leasesAreUnsafe(): boolean {
    const hasLeases = this.nodes.some(({ timers }) => timers.meanings.includes('lease'));
    return hasLeases && clocksStray(this.config, this.injector.faults);
  }

  get violation(): Violation | null {
    return this.checker.violation;
  }

  /** Why the run stopped early, or null. */
  get limit(): LimitReached | null {
    return this.limits.reached;
  }

  get healed(): boolean {
    return this.recovery.healed;
  }

  /** How the recovery went; null unless the run completed its heal phase. */
  get liveness(): LivenessReport | null {
    return this.recovery.liveness;
  }

  /** Whether the run is over: its time is up, a property broke, or it reached a limit. */
  get ended(): boolean {
    return (
      this.recovery.finished || this.checker.violation !== null || this.limits.reached !== null
    );
  }

  /**
   * An independent copy of the whole world at this position; for {@link restore}. Throws RaftSimError E_USAGE if the peer has
   * no way back to an earlier state.
   */
  save(): Checkpoint {
    for (const { state } of this.nodes) keepState(state);
    return {
      nowUs: this.nowUs,
      position: this.position,
      thrown: this.thrown,
      woken: this.woken,
      interrupted: this.interrupted,
      limits: this.limits.clone(),
      recovery: this.recovery.save(),
      nodes: this.nodes.map((node) => node.clone()),
      queue: this.queue.clone(),
      network: this.network.clone(),
      ledger: this.ledger.clone(),
      adversaries: this.adversaries.clone(),
      arrivals: this.arrivals.clone(),
      tally: this.tally.clone(),
      hash: this.hash.clone(),
      checker: this.checker.save(),
      workload: this.workload.save(),
      injector: this.injector.save(),
      host: this.host.save(),
    };
  }

  /**
   * Restores a checkpoint of this same simulation, earlier or later; it can be restored any number of times. The observer is
   * not restored: it receives the events again.
   */
  restore(checkpoint: Checkpoint): void {
    this.nowUs = checkpoint.nowUs;
    this.position = checkpoint.position;
    this.thrown = checkpoint.thrown;
    this.underWay = null;
    this.woken = checkpoint.woken;
    this.interrupted = checkpoint.interrupted;
    this.limits = checkpoint.limits.clone();
    this.recovery.load(checkpoint.recovery);
    checkpoint.nodes.forEach((node, id) => (this.nodes[id] = node.clone() as Node<S, M>));
    this.queue = checkpoint.queue.clone();
    this.network = checkpoint.network.clone();
    this.ledger = checkpoint.ledger.clone();
    this.adversaries = checkpoint.adversaries.clone();
    this.arrivals = checkpoint.arrivals.clone();
    this.tally = checkpoint.tally.clone();
    this.hash = checkpoint.hash.clone();
    this.checker.load(checkpoint.checker);
    this.workload.load(checkpoint.workload);
    this.injector.load(checkpoint.injector);
    this.host.load(checkpoint.host);
  }
}
