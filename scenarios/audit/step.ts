/** One step as the audit sees it, with the questions that several rules ask. */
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
import { BrokenRule } from '../../sim/check/broken-rule.ts';
import { peerName } from '../../sim/check/explain.ts';
import { AUDIT_CHECKS } from '../../sim/check/external-checks.ts';
import { breach } from '../../sim/check/finding.ts';
import { isQuorum } from '../../sim/check/quorum.ts';
import { violationOf, type Property } from '../../sim/check/violation.ts';

type Of<U, T> = Extract<U, { readonly type: T }>;
type RaftEffect = Effect<RaftMessage>;
type Options = Partial<Extensions & { readonly leaseUs: number }>;

/** Shared, as most questions have no answers. */
export const NOTHING: readonly never[] = [];
const NO_OPTIONS: Options = {};

export class Seen {
  /** What the peer says of its messages. */
  readonly peer: Pick<RaftPeer, 'kind' | 'claims' | 'describe' | 'digest'>;
  readonly config: PeerConfig;
  readonly options: Options;
  /** What the log began behind before the step. */
  readonly base: Snapshot | null;
  /** null: the server starts. */
  readonly input: AnyInput<RaftMessage> | null;
  readonly before: PeerView;
  readonly after: PeerView;
  readonly effects: readonly RaftEffect[];
  readonly message: RaftMessage | null;
  readonly from: PeerId;
  /** The timer that has fired. */
  readonly timer: string | null;
  /** Before and after the step. */
  readonly led: boolean;
  readonly leads: boolean;

  constructor(
    step: Pick<Seen, 'peer' | 'config' | 'base' | 'input' | 'before' | 'after' | 'effects'> & {
      readonly hasOptions: boolean;
    },
  ) {
    const { config, input, before, after } = step;
    this.peer = step.peer;
    this.config = config;
    // Where versions are mixed, a peer without options is told those of the other.
    this.options = (step.hasOptions ? config.options : undefined) ?? NO_OPTIONS;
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

  /** The one in effect before the step. */
  get configuration(): Configuration {
    return this.before.configuration ?? this.config.bootstrap;
  }

  /** The same, as of a place in the log. */
  configurationAt(index: number): Configuration {
    const { log } = this.before;
    for (let at = index; at > log.snapshotIndex; at--) {
      const entry = log.entryAt(at);
      if (entry?.kind === 'config') return entry.configuration;
    }
    return this.base?.configuration ?? this.config.bootstrap;
  }

  /** Whether the message is from a leader whose term is not over. */
  get hearsLeader(): boolean {
    const { message } = this;
    return (
      (message?.type === 'AppendEntries' || message?.type === 'InstallSnapshot') &&
      message.term >= this.before.term
    );
  }

  /** The message, if it is a follower's answer in the term that the server leads. */
  get reply(): Of<RaftMessage, 'AppendEntriesReply' | 'InstallSnapshotReply'> | null {
    const { message } = this;
    if (!this.led || message?.term !== this.before.term) return null;
    return message.type === 'AppendEntriesReply' || message.type === 'InstallSnapshotReply'
      ? message
      : null;
  }

  /** The effects of a type. */
  did<T extends RaftEffect['type']>(type: T): readonly Of<RaftEffect, T>[] {
    let found: Of<RaftEffect, T>[] | undefined;
    for (const effect of this.effects) if (is(effect, type)) (found ??= []).push(effect);
    return found ?? NOTHING;
  }

  /** The messages of a type that it sends; left out: to anybody. */
  sent<T extends RaftMessage['type']>(type: T, to: PeerId = NONE): readonly Of<RaftMessage, T>[] {
    let found: Of<RaftMessage, T>[] | undefined;
    for (const effect of this.effects) {
      if (effect.type !== 'send' || (to !== NONE && effect.to !== to)) continue;
      if (is(effect.message, type)) (found ??= []).push(effect.message);
    }
    return found ?? NOTHING;
  }

  /** How it sets a timer, if it does. */
  sets(timer: string): Of<RaftEffect, 'setTimer'> | undefined {
    for (const effect of this.effects)
      if (effect.type === 'setTimer' && effect.timer === timer) return effect;
    return undefined;
  }

  /** Whether the server and these others are a majority. */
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

/** The list with `item` in it once. */
export function including<T>(list: readonly T[], item: T): readonly T[] {
  return list.includes(item) ? list : [...list, item];
}

/** The term at `index`; -1 where the log holds nothing. */
export function termAt(log: LogView, index: number): number {
  return index === log.snapshotIndex ? log.snapshotTerm : (log.entryAt(index)?.term ?? -1);
}

/** Whether the log holds a configuration that is not known to be committed. */
export function isChanging({ log, commitIndex }: Pick<PeerView, 'log' | 'commitIndex'>): boolean {
  for (let index = log.lastIndex; index > commitIndex; index--) {
    if (log.entryAt(index)?.kind === 'config') return true;
  }
  return false;
}

/** A rule of the audit watches one server from its start, step by step, and keeps notes of its own. */

export interface AuditRule extends Property {
  readonly initial: unknown;
  /** The notes after this step. Throws BrokenRule. */
  judge(seen: Seen, notes: unknown): unknown;
}

/** Ends the run with one of the breaches `B`. */
export type Fail<B> = (seen: Seen, code: keyof B & string) => never;

interface Given<N, B> {
  readonly name: keyof typeof AUDIT_CHECKS;
  /** By code: what the server does, without a subject. */
  readonly breaches: B;
  readonly initial: N;
  judge(seen: Seen, notes: N, fail: Fail<B>): N;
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
    judge: (seen, notes: N) => given.judge(seen, notes, fail),
  };
  return rule;
}

function breachThat(does: string): Property['breaches'][string] {
  return breach<{ server: PeerId; term: number }>({
    words: ({ server, term }) => `In term ${term}, ${peerName(server)} ${does}.`,
  });
}
