/**
 * Adversaries inject faults at sensitive moments, such as just after a commit. This module decides
 * when each one strikes and with which fault.
 */
import type { PeerId, Us } from '../../contract/peer.ts';
import {
  another,
  draw,
  happens,
  streamKeys,
  threshold,
  type Seed,
  type StreamKey,
} from '../random/choose.ts';
import type { Ledger } from '../check/ledger.ts';
import type { SimEvent } from '../node/events.ts';
import type { Step } from '../node/step.ts';
import type { Fault } from '../schedule/fault.ts';
import type { AdversaryConfig, AdversaryName } from '../schedule/config.ts';
import { FileTargets } from './file-targets.ts';
import { linksOfServer } from './partition-shapes.ts';

/** At most this many messages are held back at once. */
const MAX_HELD = 64;

class Trigger {
  readonly forUs: Us;
  private readonly limit: number;
  private readonly keys: readonly StreamKey[];
  /** The number of opportunities so far at each node. */
  opportunities: number[];

  constructor(config: AdversaryConfig, size: number, seed: Seed) {
    this.limit = threshold(config.chancePpm);
    this.forUs = config.forUs;
    this.keys = streamKeys(seed, config.name, size);
    this.opportunities = this.keys.map(() => 0);
  }

  /** Draws whether to strike at this opportunity. `weight` multiplies the probability. */
  strikes(node: PeerId, weight = 1): boolean {
    return happens(draw(this.keys[node]!, this.opportunities[node]!++), this.limit * weight);
  }

  /** Reports whether to strike the message whose random word is `word`. */
  strikesMessage(word: number): boolean {
    return happens(another(word ^ 0x3c6ef372), this.limit);
  }
}

/** A fault that starts now, and the adversary that caused it. */
export type Strike = readonly [fault: Fault, by: AdversaryName];

const NO_STRIKES: readonly Strike[] = [];

/** The adversaries that isolate a server. The others crash it. */
const ISOLATING: readonly AdversaryName[] = ['isolate-committer', 'isolate-mid-change'];

export class Adversaries {
  private readonly triggers: Record<AdversaryName, Trigger | undefined> = {
    'isolate-committer': undefined,
    'crash-before-send': undefined,
    'crash-mid-write': undefined,
    'release-stale': undefined,
    'isolate-mid-change': undefined,
    'crash-mid-change': undefined,
    lockstep: undefined,
  };
  private readonly size: number;
  private held: SimEvent[] = [];
  private targets = new FileTargets();
  /** Fast-path flags: whether any adversary is active, holds messages, or aligns deadlines. */
  active: boolean;
  holds: boolean;
  aligns: boolean;
  private readonly awaitsChange: boolean;
  private readonly configs: readonly AdversaryConfig[];
  private readonly seed: Seed;

  constructor(configs: readonly AdversaryConfig[], size: number, seed: Seed) {
    this.configs = configs;
    this.seed = seed;
    this.size = size;
    for (const config of configs) {
      this.triggers[config.name] = new Trigger(config, size, seed);
    }
    this.active = configs.length > 0;
    this.holds = this.triggers['release-stale'] !== undefined;
    this.aligns = this.triggers.lockstep !== undefined;
    const { triggers } = this;
    this.awaitsChange =
      triggers['isolate-mid-change'] !== undefined || triggers['crash-mid-change'] !== undefined;
  }

  /** Returns the faults to inject after a peer's step. A class with files needs the `ledger`. */
  after(step: Step, nowUs: Us, ledger?: Ledger): readonly Strike[] {
    const { node, before, after, parts } = step;
    let strikes = NO_STRIKES;
    // The leader has committed entries, and the followers do not know yet.
    if (after.commitIndex > before.commitIndex && after.role === 'leader') {
      strikes = this.tryStrike('isolate-committer', node.id, nowUs, strikes);
    }
    // Favour writes with several parts: only they can be torn, and they are rare.
    let weight = parts > 1 ? 10 : parts;
    if (ledger && node.durable.hasFiles === true && this.triggers['crash-mid-write']) {
      weight = this.targets.weigh(step, ledger);
    }
    if (weight > 0) strikes = this.tryStrike('crash-mid-write', node.id, nowUs, strikes, weight);
    if (this.awaitsChange && isChanging(step)) {
      strikes = this.tryStrike('isolate-mid-change', node.id, nowUs, strikes);
      strikes = this.tryStrike('crash-mid-change', node.id, nowUs, strikes);
    }
    return strikes;
  }

  /** Returns `strikes`, extended by a strike of adversary `by` if its draw succeeds. */
  private tryStrike(
    by: AdversaryName,
    node: PeerId,
    atUs: Us,
    strikes: readonly Strike[],
    weight = 1,
  ): readonly Strike[] {
    const trigger = this.triggers[by];
    if (trigger?.strikes(node, weight) !== true) return strikes;
    const when = { atUs, forUs: trigger.forUs };
    const fault: Fault = ISOLATING.includes(by)
      ? { kind: 'partition', shape: by, ...when, links: linksOfServer(node, this.size) }
      : crash(node, when);
    return [...strikes, [fault, by]];
  }

  /** Returns the crash to inject between a durable write and its waiting messages, or null. */
  onWriteBeforeSend(node: PeerId, nowUs: Us): Fault | null {
    const trigger = this.triggers['crash-before-send'];
    if (trigger === undefined || !trigger.strikes(node)) return null;
    return crash(node, { atUs: nowUs, forUs: trigger.forUs });
  }

  /** Reports whether to hold back the message with this word. If so, call {@link hold}. */
  takes(word: number): boolean {
    const trigger = this.triggers['release-stale'];
    return trigger !== undefined && this.held.length < MAX_HELD && trigger.strikesMessage(word);
  }

  /** Keeps a message until a newer leader has been elected. */
  hold(arrival: SimEvent): void {
    this.held.push(arrival);
  }

  /**
   * Releases the messages held before `nowUs`, when a leader is elected. Messages sent in this
   * instant are not stale, so they stay.
   */
  release(nowUs: Us): readonly SimEvent[] {
    const released = this.held.filter((event) => event.timeUs < nowUs);
    if (released.length > 0) this.held = this.held.filter((event) => event.timeUs >= nowUs);
    return released;
  }

  /** Releases all messages at the end of the chaos phase. */
  releaseAll(): readonly SimEvent[] {
    const released = this.held;
    this.held = [];
    return released;
  }

  /** May round a randomised deadline up to a grid, so that timers of several nodes coincide. */
  alignUs(node: PeerId, deadlineUs: Us): Us {
    const trigger = this.triggers.lockstep;
    if (trigger === undefined || !trigger.strikes(node)) return deadlineUs;
    return Math.ceil(deadlineUs / trigger.forUs) * trigger.forUs;
  }

  /** Disables all adversaries at the end of the chaos phase. */
  stop(): void {
    this.active = false;
    this.holds = false;
    this.aligns = false;
  }

  clone(): Adversaries {
    const copy = new Adversaries(this.configs, this.size, this.seed);
    copy.active = this.active;
    copy.holds = this.holds;
    copy.aligns = this.aligns;
    copy.held = this.held.slice();
    copy.targets = this.targets.clone();
    for (const { name } of this.configs) {
      copy.triggers[name]!.opportunities = this.triggers[name]!.opportunities.slice();
    }
    return copy;
  }
}

type When = Pick<Fault, 'atUs' | 'forUs'>;

function crash(node: PeerId, when: When): Fault {
  return { kind: 'crash', ...when, node };
}

/** Reports whether the step appended a configuration, began a transfer or installed a snapshot. */
function isChanging({ input, after, effects, installed }: Step): boolean {
  if (installed || (input?.type === 'transfer' && after.role === 'leader')) return true;
  return effects.some(
    (effect) =>
      effect.type === 'appendEntries' && effect.entries.some(({ kind }) => kind === 'config'),
  );
}
