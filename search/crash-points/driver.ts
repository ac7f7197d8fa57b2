/** Drives a simulation one decision at a time, skipping decisions that are not applicable. */
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { timeoutOf } from '../../sim/scheduler/enabled.ts';
import { blockedReason } from '../../sim/scheduler/preconditions.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import { decisionsRun, runDecisions } from './position.ts';

/** The maximum number of message rounds in a takeover. One normally takes about five. */
const MAX_ROUNDS = 12;
/** The maximum number of system calls that a server finishes in one round. */
const MAX_CALLS = 100;

/** The messages of one kind on one link. */
type Stream = readonly [from: PeerId, to: PeerId, kind: string];

export class Driver<S, M extends PeerMessage> {
  private readonly simulation: Simulation<S, M>;
  /** The list from which the simulation reads its decisions. */
  private readonly script: Decision[];

  constructor(simulation: Simulation<S, M>, script: Decision[]) {
    this.simulation = simulation;
    this.script = script;
  }

  /** Executes a decision if it is applicable now, and returns whether it was. */
  offer(decision: Decision): boolean {
    // An inapplicable decision would exhaust the list and start the heal phase.
    if (this.simulation.ended) return false;
    const reason = blockedReason(this.simulation, decision);
    if (reason?.code === 'lease-over') {
      const { node, timer } = reason;
      return this.offer(timeoutOf(this.simulation.nodes[node]!, timer)) && this.offer(decision);
    }
    if (reason !== null) return false;
    this.script.push(decision);
    runDecisions(this.simulation, decisionsRun(this.simulation) + 1);
    return true;
  }

  /**
   * Delivers the newest message of each kind on each link from `id`. The receivers persist it, and
   * their answers reach `id`, whose own writes are still pending.
   */
  exchangeLastMessages(id: PeerId): void {
    const { size } = this.simulation;
    const { pool } = decisionsOf(this.simulation)!;
    const others = Array.from({ length: size }, (_, i) => i + 1).filter((each) => each !== id);
    const seen = this.counts(others, [id]);
    for (const [from, to, kind] of this.streams([id], others)) {
      const newest = pool.newest(from, to, kind);
      if (newest !== undefined) this.offer({ do: 'deliver', ...newest.name });
    }
    this.settle(others);
    this.deliverSince(seen, others, [id]);
  }

  /** Makes `by` start an election, then delivers messages within `party` until none is left. */
  takeOver(by: PeerId, party: readonly PeerId[]): void {
    const seen = this.counts(party, party);
    const node = this.simulation.nodes[by]!;
    const ticks = node.view.role === 'leader' ? undefined : node.timers.running('tick');
    const timer = node.timers.running('election') ?? ticks;
    if (timer === undefined || !this.offer(timeoutOf(node, timer))) return;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      const settled = this.settle(party);
      if (!this.deliverSince(seen, party, party) && settled) return;
    }
  }

  /** Completes pending writes and lets services apply. Returns true if there was nothing to do. */
  private settle(party: readonly PeerId[]): boolean {
    let quiet = true;
    for (const node of party) {
      const { pendingWrites } = this.simulation.nodes[node]!.disk;
      // Each asynchronous system call may lead to another.
      const most = this.simulation.nodes[node]!.disk.hasFiles ? MAX_CALLS : pendingWrites;
      for (let i = 0; i < most; i++) if (!this.offer({ do: 'persist', node })) break;
      if (this.offer({ do: 'apply', node }) || pendingWrites > 0) quiet = false;
    }
    return quiet;
  }

  /**
   * Delivers all messages sent since `seen`, including those of new kinds. Returns whether there
   * were any.
   */
  private deliverSince(
    seen: Map<string, number>,
    senders: readonly PeerId[],
    receivers: readonly PeerId[],
  ): boolean {
    let any = false;
    for (const stream of this.streams(senders, receivers)) {
      const [from, to, kind] = stream;
      const count = this.count(stream);
      const before = seen.get(stream.join()) ?? 0;
      for (let nth = before + 1; nth <= count; nth++) {
        this.offer({ do: 'deliver', from, to, kind, nth });
      }
      seen.set(stream.join(), count);
      if (count > before) any = true;
    }
    return any;
  }

  /** How many messages each stream has. */
  private counts(senders: readonly PeerId[], receivers: readonly PeerId[]): Map<string, number> {
    return new Map(
      this.streams(senders, receivers).map((stream) => [stream.join(), this.count(stream)]),
    );
  }

  private streams(senders: readonly PeerId[], receivers: readonly PeerId[]): Stream[] {
    const { declaresKinds, messageKinds } = this.simulation.peer;
    // Undeclared kinds are numbered in order of appearance, over all runs of the process.
    const kinds = declaresKinds ? messageKinds : messageKinds.toSorted();
    return senders.flatMap((from) =>
      receivers
        .filter((to) => to !== from)
        .flatMap((to) => kinds.map((kind): Stream => [from, to, kind])),
    );
  }

  private count([from, to, kind]: Stream): number {
    return decisionsOf(this.simulation)!.pool.count(from, to, kind);
  }
}
