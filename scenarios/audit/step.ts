/**
 * The building blocks of the audit: one observed step of a server, and the definition of a rule.
 */
import {
  NONE,
  type AnyInput,
  type Configuration,
  type Effect,
  type LogView,
  type PeerConfig,
  type PeerId,
  type PeerView,
  type Snapshot,
} from '../../contract/index.ts';
import type { Extensions } from '../../raft/core/extensions.ts';
import type { RaftMessage } from '../../raft/messages/messages.ts';
import type { RaftPeer } from '../../raft/peer.ts';
import { BrokenRule, violationOf, type Property } from '../../sim/check/violation.ts';
import { peerName } from '../../sim/check/explain.ts';
import { AUDIT_CHECKS } from '../../sim/check/external-checks.ts';
import { breach } from '../../sim/check/finding.ts';
import { isQuorum } from '../../sim/check/quorum.ts';

type Of<U, T> = Extract<U, { readonly type: T }>;
type RaftEffect = Effect<RaftMessage>;
type Options = Partial<Extensions & { readonly leaseUs: number }>;

/** A shared empty list. Most queries find nothing, so this avoids allocations. */
export const NOTHING: readonly never[] = [];
const NO_OPTIONS: Options = {};

export class AuditedStep {
  readonly peer: RaftPeer;
  readonly config: PeerConfig;
  readonly options: Options;
  /** The snapshot that preceded the log before the step. */
  readonly base: Snapshot | null;
  /** Null when the server starts. */
  readonly input: AnyInput<RaftMessage> | null;
  readonly before: PeerView;
  readonly after: PeerView;
  readonly effects: readonly RaftEffect[];
  readonly message: RaftMessage | null;
  readonly from: PeerId;
  /** The timer that has fired. */
  readonly timer: string | null;
  /** Whether the server is leader before (`led`) and after (`leads`) the step. */
  readonly led: boolean;
  readonly leads: boolean;

  constructor(
    step: Pick<AuditedStep, 'peer' | 'config' | 'base' | 'input' | 'before' | 'after' | 'effects'>,
  ) {
    const { config, input, before, after } = step;
    this.peer = step.peer;
    this.config = config;
    // In a mixed-version cluster, a peer without options receives those of the other version.
    this.options = (step.peer.options && config.options) ?? NO_OPTIONS;
    this.base = step.base;
    this.input = input;
    this.before = before;
    this.after = after;
    this.effects = step.effects;
    this.message = input?.type === 'message' ? input.message : null;
    this.from = input?.type === 'message' ? input.from : NONE;
    this.timer = input?.type === 'timer' ? input.timer : null;
    this.led = before.role === 'leader';
    this.leads = after.role === 'leader';
  }

  /** The configuration in effect before the step. */
  get configuration(): Configuration {
    return this.before.configuration ?? this.config.bootstrap;
  }

  /** Returns the configuration as of a log index. */
  configurationAt(index: number): Configuration {
    const { log } = this.before;
    for (let at = index; at > log.snapshotIndex; at--) {
      const entry = log.entryAt(at);
      if (entry?.kind === 'config') return entry.configuration;
    }
    return this.base?.configuration ?? this.config.bootstrap;
  }

  /** Whether the input is a message from a leader of the current or a later term. */
  get hearsLeader(): boolean {
    const { message } = this;
    return (
      (message?.type === 'AppendEntries' || message?.type === 'InstallSnapshot') &&
      message.term >= this.before.term
    );
  }

  /** The input, if it is a follower's reply in the term that the server leads. */
  get reply(): Of<RaftMessage, 'AppendEntriesReply' | 'InstallSnapshotReply'> | null {
    const { message } = this;
    if (!this.led || message?.term !== this.before.term) return null;
    return message.type === 'AppendEntriesReply' || message.type === 'InstallSnapshotReply'
      ? message
      : null;
  }

  /** Returns the step's effects of one type. */
  emitted<T extends RaftEffect['type']>(type: T): readonly Of<RaftEffect, T>[] {
    let found: Of<RaftEffect, T>[] | undefined;
    for (const effect of this.effects) if (is(effect, type)) (found ??= []).push(effect);
    return found ?? NOTHING;
  }

  /** Returns the sent messages of one type, optionally only those to `to`. */
  sent<T extends RaftMessage['type']>(type: T, to: PeerId = NONE): readonly Of<RaftMessage, T>[] {
    let found: Of<RaftMessage, T>[] | undefined;
    for (const effect of this.effects) {
      if (effect.type !== 'send' || (to !== NONE && effect.to !== to)) continue;
      if (is(effect.message, type)) (found ??= []).push(effect.message);
    }
    return found ?? NOTHING;
  }

  /** Returns the first effect that sets `timer`, if any. */
  sets(timer: string): Of<RaftEffect, 'setTimer'> | undefined {
    for (const effect of this.effects)
      if (effect.type === 'setTimer' && effect.timer === timer) return effect;
    return undefined;
  }

  /** Whether this server and `others` together form a quorum. */
  isQuorumWith(others: readonly PeerId[]): boolean {
    return isQuorum(this.configuration, (id) => id === this.config.id || others.includes(id));
  }
}

function is<U extends { readonly type: string }, T extends U['type']>(
  value: U,
  type: T,
): value is Of<U, T> {
  return value.type === type;
}

/** Returns `list` with `item` added, unless it is already there. */
export function including<T>(list: readonly T[], item: T): readonly T[] {
  return list.includes(item) ? list : [...list, item];
}

/** Returns the term at `index`, or -1 if the log has no such entry. */
export function termAt(log: LogView, index: number): number {
  return index === log.snapshotIndex ? log.snapshotTerm : (log.entryAt(index)?.term ?? -1);
}

/** An audit rule observes one server step by step from its start, and keeps notes between steps. */
export interface AuditRule extends Property {
  readonly initial: unknown;
  /** Checks a step and returns the updated notes. Throws BrokenRule on a violation. */
  check(step: AuditedStep, notes: unknown): unknown;
}

/** Ends the run with one of the violation kinds in `B`. */
export type Fail<B> = (step: AuditedStep, code: keyof B & string) => never;

interface Given<N, B> {
  readonly name: keyof typeof AUDIT_CHECKS;
  /** For each violation code, what the server did, as a predicate without a subject. */
  readonly breaches: B;
  readonly initial: N;
  check(step: AuditedStep, notes: N, fail: Fail<B>): N;
}

/** Declares a rule whose notes are immutable values of type `N`. */
export function auditRule<N, B extends Readonly<Record<string, string>>>(
  given: Given<N, B>,
): AuditRule {
  const breaches = Object.entries(given.breaches).map(
    ([code, does]) => [code, breachThat(does)] as const,
  );
  const fail: Fail<B> = ({ config: { id: server }, after: { term } }, code) => {
    throw new BrokenRule(violationOf(rule, server, { code, facts: { server, term } }));
  };
  const rule: AuditRule = {
    ...given,
    ...AUDIT_CHECKS[given.name],
    kind: 'local',
    compares: 'own',
    breaches: Object.fromEntries(breaches),
    check: (step, notes: N) => given.check(step, notes, fail),
  };
  return rule;
}

function breachThat(does: string): Property['breaches'][string] {
  return breach<{ server: PeerId; term: number }>({
    words: ({ server, term }) => `In term ${term}, ${peerName(server)} ${does}.`,
  });
}
