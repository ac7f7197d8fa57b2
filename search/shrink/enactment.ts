/**
 * Turns an outline into decisions, by running the peer and choosing the few timers and messages
 * that reach each goal. It knows messages and timers only by their meanings. A goal that cannot be
 * reached is given up after a few tries.
 */
import type { MessageMeaning, TimerMeaning } from '../../contract/index.ts';
import { NONE, type Peer, type PeerId, type PeerMessage, type Us } from '../../contract/peer.ts';
import { isUpToDate } from '../../record/cause/steps.ts';
import { newestLeader } from '../../sim/check/liveness/liveness.ts';
import { isQuorum } from '../../sim/check/quorum.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { serverIds } from '../../sim/schedule/bootstrap.ts';
import { decisionNode, withoutTime, type Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import type { Sent } from '../../sim/scheduler/decisions/message-pool.ts';
import { leaseBefore } from '../../sim/scheduler/leases.ts';
import type { World } from '../../sim/world/world.ts';
import { runScript, ScriptedScheduler, type Script } from '../scripted-scheduler.ts';
import type { Goal } from './outline.ts';

/** The most timeouts for one election, and the most round trips for one follower. */
const MAX_CAMPAIGNS = 5;
const MAX_ROUNDS = 8;
/** The most timeouts of a leader before it sends a request. */
const MAX_IDLE_TIMEOUTS = 3;

export interface Enacted {
  readonly decisions: readonly Decision[];
  readonly violation: Violation | null;
  readonly events: number;
}

/** Enacts `goals` in the world of `schedule`. A write completes only when a goal needs it. */
export function enact<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: Schedule,
  goals: readonly Goal[],
): Enacted {
  const create = (world: World<S, M>): Actor<S, M> => new Actor(world, goals);
  const { scheduler: actor, simulation } = runScript(peer, schedule, create);
  const decisions = actor.readsClock ? actor.applied : actor.applied.map(withoutTime);
  return { decisions, violation: simulation.violation, events: simulation.position };
}

class Actor<S, M extends PeerMessage> extends ScriptedScheduler<S, M> {
  readonly readsClock: boolean;
  protected readonly script: Script;
  /** The server that the last goal serves, and then the leaders so far. They help only if they must. */
  private readonly spared: PeerId[] = [];
  /** No decision happens before this time. */
  private notBeforeUs: Us = 0;

  constructor(world: World<S, M>, goals: readonly Goal[]) {
    super(world);
    this.readsClock = world.peer.needs.includes('clock');
    const last = goals.at(-1);
    if (last?.do === 'replicate' || last?.do === 'announce') this.spared.push(last.other);
    this.script = this.pursue(goals);
  }

  private *pursue(goals: readonly Goal[]): Script {
    // An outline may begin in the middle of a run, so leave time for a first election.
    let dueUs = goals[0]?.do === 'elect' ? 0 : this.world.config.raft.electionTimeoutMaxUs;
    for (const goal of goals) {
      dueUs += goal.afterUs;
      this.notBeforeUs = 0;
      this.spared.push(this.leader);
      if (goal.asLeader && this.leader === NONE) yield* this.elect(this.electable(goal.node));
      this.notBeforeUs = dueUs;
      const node = goal.asLeader ? this.leader || goal.node : goal.node;
      // An election that ends the run may be one that should have been lost.
      if (goal.do === 'elect')
        yield* this.elect(goal === goals.at(-1) ? node : this.electable(node));
      else if (goal.do === 'decide') yield* this.repeat(goal.decision, node);
      else if (goal.do === 'commit') yield* this.commit(node, goal.other);
      else if (goal.do === 'compact') yield* this.compact(goal.other);
      else if (goal.do === 'send' || goal.do === 'exchange')
        yield* this.round(node, goal.other, goal.do === 'exchange');
      else yield* this.serve(node, goal.other, goal.do);
    }
  }

  private get leader(): PeerId {
    const { nodes, size } = this.world;
    return newestLeader(serverIds(size), (id) => (nodes[id]!.up ? nodes[id]!.view : null));
  }

  private leads(id: PeerId): boolean {
    const { up, view } = this.world.nodes[id]!;
    return up && view.role === 'leader';
  }

  /** The other running servers, with `first` at the front. */
  private othersOf(node: PeerId, first = NONE): PeerId[] {
    const ids = this.world.nodes.filter(({ id, up }) => up && id !== node).map(({ id }) => id);
    const rank = (id: PeerId): number => (id === first ? 0 : 2 + this.spared.lastIndexOf(id));
    return ids.toSorted((a, b) => rank(a) - rank(b));
  }

  /** Takes a decision, after the leases that must end first. */
  private *take(decision: Decision): Script {
    const node = this.world.nodes[decisionNode(decision)]!;
    const { timers, id } = node;
    const slot = decision.do === 'timeout' ? timers.names.indexOf(decision.timer) : -1;
    const atUs = Math.max(this.notBeforeUs, timers.deadline(slot) ?? 0, this.world.nowUs);
    const timed = (each: Decision): Decision => ({ ...each, atUs: this.readsClock ? atUs : 0 });
    for (const [lease, timer] of timers.names.entries()) {
      if (!timers.isLease(lease) || lease === slot) continue;
      const isDue = this.readsClock && (timers.deadline(lease) ?? Infinity) <= atUs;
      const first = leaseBefore(node, slot);
      if (first >= 0) yield timed({ do: 'timeout', node: id, timer: timers.names[first]! });
      if (isDue) yield timed({ do: 'timeout', node: id, timer });
    }
    yield timed(decision);
  }

  /** Completes the pending writes of a server, and what its service has to apply. */
  private *settle(id: PeerId): Script {
    const { up, disk, service } = this.world.nodes[id]!;
    if (!up) return;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      if (disk.oldestToken !== 0) yield* this.take({ do: 'persist', node: id });
      else if (service.busy) yield* this.take({ do: 'apply', node: id });
      else return;
    }
  }

  /** Fires the first running timer of `node` that has one of these meanings, or else its tick. */
  private *fire(node: PeerId, ...meanings: TimerMeaning[]): Script {
    const { timers } = this.world.nodes[node]!;
    const timer = meanings.map((each) => timers.running(each)).find((name) => name !== undefined);
    const tick = timers.running('tick');
    if (timer !== undefined) yield* this.take({ do: 'timeout', node, timer });
    else if (tick !== undefined)
      yield* this.take({ do: 'timeout', node, timer: tick, repeat: true });
    yield* this.settle(node);
  }

  /** The undelivered messages on a link, oldest first. */
  private waitingOn(from: PeerId, to: PeerId): Sent[] {
    const inFlight = this.world.network.connections?.inFlight;
    return this.pool
      .all()
      .filter(({ name, again }) => !again && name.from === from && name.to === to)
      .filter(({ event }) => inFlight?.has(event.envelope!) !== false)
      .sort((a, b) => a.event.ordinal - b.event.ordinal);
  }

  private means({ event }: Sent, ...meanings: MessageMeaning[]): boolean {
    return meanings.includes(this.world.peer.meanings[event.envelope!.kind]!);
  }

  private *deliver({ name, event }: Sent): Script {
    // A connection delivers in order.
    const isOrdered = this.world.network.connections !== null;
    const earlier = isOrdered ? this.waitingOn(name.from, name.to) : [];
    for (const each of earlier.filter((sent) => sent.event.ordinal < event.ordinal)) {
      yield* this.take({ do: 'deliver', ...each.name });
    }
    yield* this.take({ do: 'deliver', ...name });
  }

  /** Delivers a request and then, unless `isEnough` holds, what it makes the receiver send back. */
  private *exchange(request: Sent, isEnough = (): boolean => false): Script {
    const { from, to } = request.name;
    const known = this.waitingOn(to, from).at(-1)?.event.ordinal ?? -1;
    yield* this.deliver(request);
    if (isEnough()) return;
    yield* this.settle(to);
    if (this.world.nodes[to]!.timers.running('flush') !== undefined) yield* this.fire(to, 'flush');
    for (const reply of this.waitingOn(to, from)) {
      if (reply.event.ordinal > known) yield* this.deliver(reply);
    }
    yield* this.settle(from);
  }

  private *repeat(decision: Decision, node: PeerId): Script {
    if (decision.do !== 'deliver') {
      if (decision.do === 'snapshot') yield* this.settle(node);
      yield* this.take({ ...decision, node });
      return;
    }
    const sent = this.waitingOn(decision.from, node).findLast(
      ({ name }) => name.kind === decision.kind,
    );
    if (sent !== undefined) yield* this.deliver(sent);
  }

  private *restart(node: PeerId): Script {
    yield* this.settle(node);
    yield* this.take({ do: 'crash', node, writes: 0, torn: null });
    yield* this.take({ do: 'restart', node });
  }

  /** Returns `wanted` if its log can win an election, or else another server whose log can. */
  private electable(wanted: PeerId): PeerId {
    const { nodes } = this.world;
    const canWin = (id: PeerId): boolean =>
      isQuorum(
        nodes[id]!.configuration,
        (voter) =>
          voter === id ||
          (nodes[voter]!.up && isUpToDate(nodes[id]!.view.log, nodes[voter]!.view.log)),
      );
    return [wanted, ...this.othersOf(this.leader)].find(canWin) ?? NONE;
  }

  private *elect(node: PeerId): Script {
    if (node === NONE || this.leader === node) return;
    const { nodes } = this.world;
    if (!nodes[node]!.up || this.leads(node)) yield* this.restart(node);
    // The old leader is asked last, because many failures need it to stay in office.
    const voters = this.othersOf(node).toSorted(
      (a, b) => Number(this.leads(a)) - Number(this.leads(b)),
    );
    let hasAsked = false;
    for (let round = 0; round < MAX_CAMPAIGNS && !this.leads(node); round++) {
      const requestFor = (voter: PeerId): Sent | undefined => {
        const last = this.waitingOn(node, voter).at(-1);
        const isCandidate = nodes[node]!.view.role === 'candidate';
        return last && this.means(last, isCandidate ? 'vote request' : 'pre-vote request')
          ? last
          : undefined;
      };
      // A voter that has just heard from a leader may ignore candidates until its own timeout.
      for (const voter of hasAsked ? voters : []) {
        if (
          !this.leads(voter) &&
          nodes[voter]!.view.term <= nodes[node]!.view.term &&
          nodes[voter]!.view.votedFor !== node
        ) {
          yield* this.fire(voter, 'election');
        }
      }
      if (round > 0 || nodes[node]!.view.role !== 'candidate') yield* this.fire(node, 'election');
      hasAsked = false;
      // Once for pre-votes, and once for votes.
      for (const voter of [...voters, ...voters]) {
        const request = this.leads(node) ? undefined : requestFor(voter);
        if (request === undefined) continue;
        hasAsked = true;
        const wasCandidate = nodes[node]!.view.role === 'candidate';
        yield* this.exchange(request);
        const next = wasCandidate ? undefined : requestFor(voter);
        if (next !== undefined && !this.leads(node)) yield* this.exchange(next);
      }
    }
  }

  private *commit(leader: PeerId, helper: PeerId): Script {
    const { nodes } = this.world;
    const isDone = (): boolean =>
      nodes[leader]!.view.commitIndex >= nodes[leader]!.view.log.lastIndex;
    const { voters = [], outgoing = [] } = nodes[leader]!.view.configuration ?? {};
    const holds = (id: PeerId): number => Number(this.hasLogOf(leader, id));
    const followers = this.othersOf(leader, helper)
      .filter((id) => voters.length === 0 || voters.includes(id) || outgoing.includes(id))
      .toSorted((a, b) => holds(b) - holds(a));
    for (const follower of followers) {
      const isAcknowledged = (): boolean => {
        const { progress, log } = nodes[leader]!.view;
        return progress === null ? false : (progress[follower]?.matchIndex ?? 0) >= log.lastIndex;
      };
      yield* this.converse(leader, follower, () => isDone() || isAcknowledged(), true);
    }
  }

  private *round(leader: PeerId, follower: PeerId, isAnswered: boolean): Script {
    if (leader === follower || !this.world.nodes[follower]!.up) return;
    const newest = (): Sent | undefined =>
      this.waitingOn(leader, follower).findLast((each) =>
        this.means(each, 'append', 'heartbeat', 'snapshot'),
      );
    const old = newest();
    // A timer may do other work, such as applying entries, before it sends.
    for (let i = 0; i < MAX_IDLE_TIMEOUTS && this.leads(leader) && newest() === old; i++) {
      yield* this.fire(leader, 'flush', 'heartbeat');
    }
    const request = newest();
    if (request !== undefined) yield* this.exchange(request, () => !isAnswered);
  }

  private *compact(node: PeerId): Script {
    const { nodes } = this.world;
    yield* this.settle(node);
    // A server that polls for committed entries applies them only at its next tick.
    const isBehind = nodes[node]!.service.appliedIndex < nodes[this.leader]!.view.commitIndex;
    if (nodes[node]!.up && isBehind) yield* this.fire(node);
    yield* this.take({ do: 'snapshot', node });
    yield* this.settle(node);
  }

  private hasLogOf(leader: PeerId, follower: PeerId): boolean {
    const [own, wanted] = [
      this.world.nodes[follower]!.view.log,
      this.world.nodes[leader]!.view.log,
    ];
    return own.lastIndex === wanted.lastIndex && own.lastTerm === wanted.lastTerm;
  }

  private *serve(
    leader: PeerId,
    follower: PeerId,
    what: 'replicate' | 'announce' | 'confirm',
  ): Script {
    const { nodes } = this.world;
    if (leader === follower || !nodes[follower]!.up) return;
    if (what === 'confirm') {
      if (this.leads(leader)) yield* this.fire(leader, 'flush', 'heartbeat');
      const request = this.waitingOn(leader, follower).at(-1);
      if (request !== undefined) yield* this.exchange(request);
      return;
    }
    const isDone = (): boolean =>
      what === 'replicate'
        ? this.hasLogOf(leader, follower)
        : nodes[follower]!.view.commitIndex >= nodes[leader]!.view.commitIndex;
    yield* this.converse(leader, follower, isDone, false);
  }

  /** Lets a leader and a follower talk until `isDone`. */
  private *converse(
    leader: PeerId,
    follower: PeerId,
    isDone: () => boolean,
    needsReply: boolean,
  ): Script {
    const { nodes } = this.world;
    const isCurrent = ({ event }: Sent): boolean =>
      [0, nodes[leader]!.view.term].includes(event.envelope!.term);
    const current = (): Sent[] => this.waitingOn(leader, follower).filter(isCurrent);
    if (needsReply && !isDone()) for (const id of [leader, follower]) yield* this.settle(id);
    const unheard = this.waitingOn(follower, leader).findLast(
      (each) => isCurrent(each) && this.means(each, 'append reply', 'snapshot reply'),
    );
    if (unheard !== undefined && this.leads(leader) && !isDone()) yield* this.deliver(unheard);
    for (let round = 0; round < MAX_ROUNDS && this.leads(leader) && !isDone(); round++) {
      const payload = (): Sent | undefined =>
        current().find((each) => this.means(each, 'append', 'snapshot'));
      const hasEntries = this.hasLogOf(leader, follower);
      if (payload() === undefined || hasEntries) yield* this.fire(leader, 'flush', 'heartbeat');
      const request = (hasEntries ? undefined : payload()) ?? current().at(-1);
      if (request !== undefined) yield* this.exchange(request, () => !needsReply && isDone());
    }
  }
}
