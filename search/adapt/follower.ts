/** A run that follows recorded decisions with changed code: what it can do next, and the short scripts that do it. */
import type { Peer, PeerId, PeerMessage } from '../../contract/peer.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Node } from '../../sim/node/node.ts';
import { decisionNode, type Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import type { Arrival } from '../../sim/scheduler/choice.ts';
import { timeoutOf } from '../../sim/scheduler/enabled.ts';
import { blockedReason } from '../../sim/scheduler/preconditions.ts';
import type { World } from '../../sim/world/world.ts';
import { runScript, ScriptedScheduler, type Script } from '../scripted-scheduler.ts';

/** This limits each repetition of a timer, a write or an exchange, because a faulty peer may never be done. */
export const MAX_REPEATS = 30;

/** Only this many messages on each side of a position are considered, or a long run would take quadratic time. */
const REACH = 30;

export class Follower extends ScriptedScheduler<unknown, PeerMessage> {
  violation: Violation | null = null;
  protected readonly script: Script;

  private constructor(world: World, script: (run: Follower) => Script) {
    super(world);
    this.script = script(this);
  }

  /** Executes `prefix` and then `script`. */
  static run(
    peer: Peer,
    schedule: Schedule,
    prefix: readonly Decision[],
    script: (run: Follower) => Script,
  ): Follower {
    const whole = function* (run: Follower): Script {
      yield* prefix;
      yield* script(run);
    };
    const { scheduler, simulation } = runScript(peer, schedule, (it) => new Follower(it, whole));
    scheduler.violation = simulation.violation;
    return scheduler;
  }

  get nodes(): readonly Node[] {
    return this.world.nodes;
  }

  get nowUs(): number {
    return this.world.nowUs;
  }

  isEnabled(decision: Decision): boolean {
    return blockedReason(this.world, decision) === null;
  }

  /** The declared meaning of a decision's message or timer. */
  meaningOf(decision: Decision): string | null {
    const { meanings, messageKinds } = this.world.peer;
    if (decision.do === 'deliver') return meanings[messageKinds.indexOf(decision.kind)] ?? null;
    return decision.do === 'timeout'
      ? this.nodes[decision.node]!.timers.meaningOf(decision.timer)
      : null;
  }

  /** The message of a delivery that is enabled. */
  messageOf(arrival: Arrival): unknown {
    return this.pool.find(arrival, arrival.again === true, true)!.event.envelope!.message;
  }

  /**
   * Lists the enabled deliveries of the links and kinds that `accepts`, oldest first. They include duplicates only
   * if `recorded` is one.
   */
  deliveries(accepts: (arrival: Arrival) => boolean, recorded?: Arrival): Arrival[] {
    return this.pool
      .near((name) => accepts({ do: 'deliver', ...name }), recorded?.nth ?? Infinity, REACH)
      .filter(({ again }) => !again || recorded?.again === true)
      .toSorted((a, b) => a.event.envelope!.number - b.event.envelope!.number)
      .map(({ name, again }): Arrival => ({ do: 'deliver', ...(again && { again }), ...name }))
      .filter((arrival) => this.isEnabled(arrival));
  }

  /** Returns the latest message on a link, or nothing. */
  newest(from: PeerId, to: PeerId): Arrival[] {
    return this.deliveries((each) => each.from === from && each.to === to).slice(-1);
  }

  /** Lists the enabled timeouts of a server. */
  timeouts(id: PeerId): Extract<Decision, { do: 'timeout' }>[] {
    const node = this.nodes[id];
    const all = node?.timers.names.map((timer) => timeoutOf(node, timer)) ?? [];
    return all.filter((each) => this.isEnabled(each));
  }

  /** Whether a timer only defers work: it is much shorter than the longest that its server has set. */
  isDeferral({ node, timer }: Extract<Decision, { do: 'timeout' }>): boolean {
    const { timers } = this.nodes[node]!;
    const meaning = timers.meaningOf(timer);
    const longestUs = Math.max(...timers.names.map((_, slot) => timers.span(slot)));
    const isShort = timers.span(timers.names.indexOf(timer)) * DEFERRALS_PER_TIMEOUT <= longestUs;
    return meaning === 'flush' || (meaning === null && isShort);
  }

  /** Fires a timer until its server sends, writes or stops that timer. A peer that reads a clock sees it expire. */
  *expire(timeout: Extract<Decision, { do: 'timeout' }>): Script {
    const node = this.nodes[decisionNode(timeout)]!;
    const activity = (): string =>
      [this.pool.all().length, node.issuedToken, node.view.role].join();
    const before = activity();
    for (
      let left = MAX_REPEATS;
      left > 0 && this.isEnabled(timeout) && activity() === before;
      left--
    ) {
      const atUs = node.timers.deadline(node.timers.names.indexOf(timeout.timer));
      yield this.world.peer.needs.includes('clock') ? { ...timeout, atUs } : timeout;
    }
  }
}

const DEFERRALS_PER_TIMEOUT = 10;
