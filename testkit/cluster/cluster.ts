/**
 * A cluster for unit tests in which nothing happens by itself: the test fires a timer, delivers a message, completes a
 * write, crashes a server. Disks, held sends, timers and services are the simulator's, and every invariant is checked.
 */
import type {
  Command,
  Peer,
  PeerId,
  PeerMessage,
  PeerRequest,
  PeerView,
} from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { expectSafe, SafetyViolation } from '../property/expect-safe.ts';
import { describeReason } from '../../record/format/reasons.ts';
import { Simulation } from '../../sim/engine/simulation.ts';
import type { ProposalOutcome } from '../../sim/node/step.ts';
import { isDecision } from '../../sim/scheduler/choice.ts';
import { ownState } from '../../sim/peer/mutable/states.ts';
import { DecisionOrder } from '../../sim/scheduler/decisions/decision-order.ts';
import { enabled, underWay } from '../../sim/scheduler/enabled.ts';
import { refusal } from '../../sim/scheduler/refusal.ts';
import { summarise } from '../../sim/run.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import type { Survival } from '../../sim/schedule/survival.ts';
import type { Intervention } from '../../sim/world/interventions.ts';
import { withDecisions } from '../../sim/write-down.ts';
import { configOf, type ClusterOptions, type Selects, type Travelling } from './options.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/** An exchange of messages that has not ended after this many rounds never will. */
const MAX_ROUNDS = 1_000;

/**
 * A cluster of servers that run `peer`, all started.
 *
 * Every method except the getters throws {@link SafetyViolation} if its action breaks a property, and RaftSimError
 * E_INAPPLICABLE if the action is not possible now.
 *
 * @example
 * const cluster = new Cluster(raft);
 * cluster.timeout(1);
 * cluster.settle();
 * cluster.view(1).role; // 'leader'
 */
export class Cluster<S, M extends PeerMessage> {
  private readonly simulation: Simulation<S, M>;
  private readonly peer: Peer<S, M>;
  /** What the simulation executes: appending a decision makes it happen. `told` is everything that has happened. */
  private readonly script: Decision[] = [];
  private readonly told: Decision[] = [];

  constructor(peer: Peer<S, M>, options: ClusterOptions = {}) {
    argumentsOf('Cluster').object('options', options);
    this.peer = peer;
    this.simulation = new Simulation<S, M>({
      peer,
      config: configOf(options),
      seed: { high: 0, low: 0 },
      faults: [],
      strict: true,
      order: (world) => new DecisionOrder(world, this.script),
    });
  }

  /** What a server's peer shows; for a server that is down, what it showed last. */
  view(server: PeerId): PeerView {
    return this.node(server).view;
  }

  /** The state of a server's peer; a mutable one is the object itself, and changes as the cluster goes on. */
  state(server: PeerId): S {
    return ownState(this.node(server).state);
  }

  isUp(server: PeerId): boolean {
    return this.node(server).up;
  }

  /** The last index that a server's service has applied. */
  appliedIndex(server: PeerId): number {
    return this.node(server).service.appliedIndex;
  }

  /** Everything that can happen next, as data for {@link make}. */
  enabled(): Decision[] {
    return enabled(this.simulation).filter(isDecision);
  }

  /** What goes on by itself: timers, writes, services, and messages in flight. */
  underWay(): Decision[] {
    return underWay(this.simulation);
  }

  /** The messages in flight, link by link, oldest first. */
  messages(): Travelling[] {
    return this.underWay().flatMap((decision) => {
      if (decision.do !== 'deliver') return [];
      const { from, to, kind, nth, says = '' } = decision;
      return [{ from, to, kind, nth, says }];
    });
  }

  /** Fires a timer; by default the server's election timer. */
  timeout(
    server: PeerId,
    timer = this.node(server).timers.running('election') ?? 'election',
  ): void {
    this.make({ do: 'timeout', node: server, timer });
  }

  /** Proposes a command as a client. Returns the server's immediate answer, or null if it answers later. */
  propose(server: PeerId, command: Command): ProposalOutcome | null {
    return this.request({ do: 'propose', node: server, command });
  }

  /** Asks for anything else that the peer handles, as a client or an operator. Returns the immediate answer, or null. */
  ask(server: PeerId, request: PeerRequest): ProposalOutcome | null {
    return this.request({ do: 'ask', node: server, request });
  }

  private request(decision: Extract<Decision, { do: 'propose' | 'ask' }>): ProposalOutcome | null {
    this.check(decision);
    const { do: kind, ...what } = decision;
    const outcome = this.simulation.intervene({ kind, ...what } as Intervention);
    this.note(decision);
    return outcome;
  }

  /** Completes a server's oldest write and releases the messages that waited for it. */
  persist(server: PeerId): void {
    this.make({ do: 'persist', node: server });
  }

  /** Lets a server's service apply the entries it was given. */
  apply(server: PeerId): void {
    this.make({ do: 'apply', node: server });
  }

  /** Lets a server's service capture a snapshot, after which the log up to there may be dropped. */
  snapshot(server: PeerId): void {
    this.make({ do: 'snapshot', node: server });
  }

  /** Delivers a message; `nth` is its place among the messages of its kind on its link. */
  deliver({ from, to, kind, nth }: Omit<Travelling, 'says'>): void {
    this.make({ do: 'deliver', from, to, kind, nth });
  }

  /** Crashes a server. `survival` says which of its unfinished writes reach the disk. Default: none. */
  crash(server: PeerId, { writes, torn }: Survival = { writes: 0, torn: null }): void {
    this.make({ do: 'crash', node: server, writes, torn });
  }

  restart(server: PeerId): void {
    this.make({ do: 'restart', node: server });
  }

  /** Breaks the connection between two servers. What it carries is lost, and both are told. */
  disconnect(one: PeerId, other: PeerId): void {
    this.make({ do: 'disconnect', node: one, other });
  }

  /**
   * Completes writes, lets services apply, sends what peers batch and delivers messages, until only timers remain, messages
   * for which `isLost` returns true, and the writes of servers whose disks are `stalled`.
   */
  settle(isLost: Selects = () => false, stalled: readonly PeerId[] = []): void {
    for (let round = 0; round < MAX_ROUNDS; round++) {
      const next = this.underWay().filter((decision) => this.isUnderWay(decision, isLost, stalled));
      if (next.length === 0) return;
      for (const decision of next) {
        // An earlier decision of this round may have made it impossible.
        if (refusal(this.simulation, decision) === null) this.make(decision);
      }
    }
    throw new RaftSimError('E_INAPPLICABLE', {
      source: 'settle',
      found: `messages after ${MAX_ROUNDS} rounds`,
      expected: 'servers that come to rest until a timer runs out',
    });
  }

  /** Executes `decision`, one of {@link enabled}. */
  make(decision: Decision): void {
    if (decision.do === 'propose' || decision.do === 'ask') return void this.request(decision);
    this.check(decision);
    this.script.push(decision);
    // Servers are told of a broken connection in events of their own.
    do this.simulation.runTo(this.simulation.position + 1);
    while (this.simulation.queue.size > 0 && !this.simulation.ended);
    this.note(decision);
  }

  /** Everything that has happened, as a schedule: for `simulate`, or for a file that every command reads. */
  schedule(): Schedule {
    const { config, seed } = this.simulation;
    return withDecisions({ scenario: 'workbench', seed, config, faults: [] }, this.told, false);
  }

  private node(server: PeerId): Simulation<S, M>['nodes'][number] {
    const node = this.simulation.nodes[server];
    if (node !== undefined && server > 0) return node;
    throw new RangeError(`server ${server}: expected 1 to ${this.simulation.size}`);
  }

  private isUnderWay(decision: Decision, isLost: Selects, stalled: readonly PeerId[]): boolean {
    switch (decision.do) {
      case 'persist':
        return !stalled.includes(decision.node);
      case 'apply':
        return true;
      case 'timeout':
        return this.node(decision.node).timers.isImminent(decision.timer);
      case 'deliver': {
        const { from, to, kind, nth, says = '' } = decision;
        return !isLost({ from, to, kind, nth, says });
      }
      default:
        return false;
    }
  }

  /** Throws if `decision` is not possible. */
  private check(decision: Decision): void {
    const reason = refusal(this.simulation, decision);
    if (reason === null) return;
    const possible = this.enabled().filter((each) => each.do === decision.do);
    throw new RaftSimError('E_INAPPLICABLE', {
      source: JSON.stringify(decision),
      found: describeReason(reason),
      expected:
        possible.length === 0
          ? `another decision: nothing can ${decision.do} now`
          : `one of ${possible.length} that can happen, such as ${JSON.stringify(possible[0])}`,
    });
  }

  /** Records what happened. If it broke a property, throws with the story of the whole run, where there is one. */
  private note(decision: Decision): void {
    this.told.push(decision);
    const { violation } = this.simulation;
    if (violation === null) return;
    expectSafe(this.peer, this.schedule());
    throw new SafetyViolation(summarise(this.simulation), violation);
  }
}
