/**
 * Checks that a run of decisions with times could really happen. A peer that reads a clock may rely
 * on two things: no timer fires early, and no lease timer fires late. A candidate that breaks either
 * could make a correct peer fail, so the shrinker must not keep it.
 */
import { plainMeaning } from '../../contract/index.ts';
import type { Peer, PeerId, PeerMessage, Us } from '../../contract/peer.ts';
import type { Step } from '../../sim/node/step.ts';
import { driftPpmOf } from '../../sim/schedule/clocks.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { Happening, Observer } from '../../sim/world/observer.ts';

/** When a running timer may fire. */
interface Window {
  readonly earliestUs: Us;
  readonly latestUs: Us;
}

const MILLION = 1_000_000;

export class Punctuality<M extends PeerMessage> implements Observer<M> {
  /** Whether a timer has fired early, or a server has acted after its lease timer was due. */
  isBroken = false;
  private readonly peer: Pick<Peer, 'timer'>;
  private readonly driftPpm: number;
  /** Clocks that exceed their bounds promise nothing. */
  private readonly isBounded: boolean;
  private readonly running = new Map<PeerId, Map<string, Window>>();
  /** The steps of the current event, whose time is known only when it ends. */
  private steps: Step<M>[] = [];

  constructor(peer: Pick<Peer, 'timer'>, config: SimulationConfig) {
    this.peer = peer;
    this.driftPpm = driftPpmOf(config);
    this.isBounded = config.clocks.unbounded !== true;
  }

  private isLease(timer: string): boolean {
    return (this.peer.timer ? this.peer.timer(timer) : plainMeaning(timer)) === 'lease';
  }

  onStep(step: Step<M>): void {
    if (!this.isBounded) return;
    if (step.input === null && !this.running.has(step.node.id)) this.check(step, 0);
    else this.steps.push(step);
  }

  onEvent({ event }: Happening<M>): void {
    for (const step of this.steps) this.check(step, event.timeUs);
    this.steps = [];
  }

  private check({ node, input, effects }: Step<M>, nowUs: Us): void {
    if (input === null) this.running.set(node.id, new Map());
    const timers = this.running.get(node.id)!;
    const fired = input?.type === 'timer' ? input.timer : null;
    if (fired !== null) {
      if (nowUs < (timers.get(fired)?.earliestUs ?? 0)) this.isBroken = true;
      timers.delete(fired);
    }
    if (fired === null || !this.isLease(fired)) {
      for (const { latestUs } of timers.values()) if (nowUs > latestUs) this.isBroken = true;
    }
    for (const effect of effects) {
      if (effect.type === 'cancelTimer') timers.delete(effect.timer);
      if (effect.type !== 'setTimer') continue;
      const { timer, minUs, maxUs } = effect;
      const longestUs = Math.ceil((maxUs * MILLION) / (MILLION - this.driftPpm));
      timers.set(timer, {
        earliestUs: nowUs + Math.floor((minUs * MILLION) / (MILLION + this.driftPpm)) - SLACK_US,
        latestUs: this.isLease(timer) ? nowUs + longestUs + SLACK_US : Infinity,
      });
    }
  }
}

/** Simultaneous events become decisions 1 microsecond apart, which moves timers by this much. */
const SLACK_US = 50;
