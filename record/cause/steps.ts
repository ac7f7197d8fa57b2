/**
 * A recorded run as the steps of its servers, with the lookups that cause analysis needs. It reads
 * only views, claims and meanings, so it works for any peer.
 */
import type { MessageMeaning, TimerMeaning } from '../../contract/index.ts';
import {
  NONE,
  type AnyInput,
  type Configuration,
  type Effect,
  type LogView,
  type PeerId,
  type PeerView,
} from '../../contract/peer.ts';
import { countBelow } from '../../lib/arrays.ts';
import { electorateOf } from '../../sim/check/quorum.ts';
import { requestOf } from '../../sim/node/clients.ts';
import { bootstrapOf } from '../../sim/schedule/bootstrap.ts';
import { Causality } from '../causality.ts';
import { timerName } from '../format/format.ts';
import type { RunEvent, RunMessage, Touch } from '../recorder/run-event.ts';
import type { Recording } from '../recording.ts';
import { sentenceOf } from './sentence.ts';
import type { FindingKind } from './kinds.ts';
import type { Side } from './references.ts';

/** An event in which a running server handled an input. */
export interface ServerStep {
  readonly number: number;
  readonly node: PeerId;
  readonly event: RunEvent;
  readonly before: PeerView;
  readonly after: PeerView;
  /** The message that it received, and the declared meaning of that message's kind. */
  readonly arrived: RunMessage | null;
  readonly meaning: MessageMeaning | null;
}

/** A step that may be at fault. The text gives the reason. */
export interface Lead extends Side {
  readonly kind: FindingKind;
  /** Ranks the leads of one run, from 0 to 100. It is not a probability. */
  readonly weight: number;
  /** Set only if the text proves the step wrong: the requirement that it breaks. */
  readonly rule?: string;
  /** Whether it is about another line than the other leads of its step, and is listed beside them. */
  readonly isSeparate?: boolean;
}

/**
 * Returns the step at which a known defect led to the violation of
 * the run, or null. `defect` is its name, and the identity of the failure; `rule` cites it. A regression
 * is a defect that the hosted version should no longer have, so it never counts as a known failure.
 */
export type Recogniser = (
  steps: Steps,
) =>
  | (Side & { readonly defect: string; readonly rule: string; readonly isRegression?: boolean })
  | null;

/** @internal */
declare module '../../contract/adapter.ts' {
  interface AdapterTraits {
    /** Names the step behind a violation if it is a known defect of the hosted library. */
    readonly recogniser?: Recogniser | undefined;
  }
}

/** Builds a lead. `words` describes the step without naming its server; see {@link Side} for `other`. */
export function lead(
  { number, node, arrived }: Pick<ServerStep, 'number' | 'node'> & Partial<ServerStep>,
  weight: number,
  kind: FindingKind,
  words: string,
  other: PeerId | undefined = arrived?.from,
): Lead {
  return { event: number, node, weight, kind, other, text: sentenceOf(node, words) };
}

/** Like {@link lead}, as a list that is empty if there is no such step. */
export function leadAt<T extends Pick<ServerStep, 'number' | 'node'>>(
  step: T | null | undefined,
  weight: number,
  kind: FindingKind,
  words: (step: T) => string,
  other?: PeerId,
): Lead[] {
  return step == null ? [] : [lead(step, weight, kind, words(step), other)];
}

export class Steps {
  readonly recording: Recording;
  /** The number of events that matter: all, unless the run continued after the stall that fails it. */
  readonly end: number;
  /** The steps before {@link end}. */
  readonly all: readonly ServerStep[];
  /** The ids of all servers. */
  readonly ids: readonly PeerId[];
  /** Whether views show unapplied entries, with their terms. */
  readonly showsLog: boolean;
  /** Whether any message of the run claims a vote. */
  readonly claimsVotes: boolean;
  /**
   * Whether the analysis decides the identity of a failure. Stored baselines hold identities, so these
   * keep the findings that reports no longer print because they can be false.
   */
  readonly isForIdentity: boolean;
  /** Whether a cause must agree with its check. Stored runs are matched without that condition. */
  readonly needsProof: boolean;
  private readonly byNumber = new Map<number, ServerStep>();
  private readonly byServer: ServerStep[][];
  private readonly numbers: (readonly number[] | undefined)[] = [];
  /** For each message number, this holds the event in which the peer asked to send it. */
  private readonly requests: number[] = [];
  /** For each event, this holds the messages that it asked to send and that were sent. */
  private readonly outputs = new Map<number, RunMessage[]>();
  private readonly meanings: ReadonlyMap<string, MessageMeaning | null | undefined>;
  private happensBefore: Causality | undefined;

  constructor(recording: Recording, isForIdentity = false, needsProof = !isForIdentity) {
    this.needsProof = needsProof;
    this.isForIdentity = isForIdentity;
    const { peer, size, events, messages } = recording;
    this.recording = recording;
    const { untilUs = Infinity } = (recording.violation?.facts ?? {}) as { untilUs?: number };
    // The write that ends such a stall is proposed in the instant of the finding.
    const later = events.findIndex(({ timeUs }) => timeUs >= untilUs);
    this.end = later < 0 ? recording.length : later;
    this.ids = Array.from({ length: size }, (_, i) => i + 1);
    this.claimsVotes = messages.some(({ vote }) => vote !== NONE);
    this.meanings = new Map(peer.messageKinds.map((kind, i) => [kind, peer.meanings[i]]));
    this.byServer = [[], ...this.ids.map(() => [])];
    const asked = this.byServer.map(() => new Map<unknown, number>());
    for (const event of events) {
      if (event.number < this.end) this.addStep(event);
      for (const effect of event.effects) {
        if (effect.type === 'send') asked[event.node]!.set(effect.message, event.number);
      }
      for (const message of event.sent) {
        const request = asked[message.from]!.get(message.message) ?? event.number;
        this.requests[message.number] = request;
        this.outputs.getOrInsert(request, []).push(message);
      }
    }
    this.all = [...this.byNumber.values()];
    this.showsLog = showsLog(recording);
  }

  private addStep(event: RunEvent): void {
    const { node, number, arrived, name } = event;
    if (node === NONE || event.discarded !== null || name === 'crash' || name === 'fault') return;
    const before = this.recording.touchAt(node, number);
    const after = this.recording.touchAt(node, number + 1);
    if (!before.up || after.incarnation !== before.incarnation) return;
    const meaning = arrived === null ? null : this.meaningOf(arrived);
    const step = { number, node, event, before: before.view, after: after.view, arrived, meaning };
    this.byNumber.set(number, step);
    this.byServer[node]!.push(step);
  }

  get causality(): Causality {
    return (this.happensBefore ??= new Causality(this.recording));
  }

  at(number: number): ServerStep | undefined {
    return this.byNumber.get(number);
  }

  /** The steps of `node` in events `from` to `to`, inclusive. */
  of(node: PeerId, from = 0, to = Infinity): readonly ServerStep[] {
    const own = this.byServer[node] ?? [];
    if (from === 0 && to === Infinity) return own;
    const numbers = (this.numbers[node] ??= own.map(({ number }) => number));
    return own.slice(countBelow(numbers, from), countBelow(numbers, to + 1));
  }

  meaningOf({ kind }: RunMessage): MessageMeaning | null {
    return this.meanings.get(kind) ?? null;
  }

  /** The meaning of the timer that fired in a step; null for any other step. */
  timerOf({ event }: ServerStep): TimerMeaning | null {
    return event.name === 'timer' ? this.recording.peer.timer(event.what) : null;
  }

  /** Whether a step starts or restarts a timer with this meaning. */
  setsTimer({ event }: ServerStep, meaning: TimerMeaning): boolean {
    const { peer } = this.recording;
    return event.effects.some(
      (each) => each.type === 'setTimer' && peer.timer(each.timer) === meaning,
    );
  }

  /** The messages that event `number` asked to send, even if they first waited for a write. */
  sentBy(number: number): readonly RunMessage[] {
    return this.outputs.get(number) ?? [];
  }

  /** The step that asked to send `message`; undefined if it was sent at a start. */
  senderOf(message: RunMessage | null): ServerStep | undefined {
    return message === null ? undefined : this.at(this.requests[message.number] ?? -1);
  }

  /** The step in which `message` was first handled. */
  receiverOf({ arrivals }: RunMessage): ServerStep | undefined {
    return arrivals.map((number) => this.at(number)).find((step) => step !== undefined);
  }

  /** The last restart of `node` up to event `to`. */
  restartOf(node: PeerId, to = Infinity): Pick<ServerStep, 'number' | 'node'> | undefined {
    const { numbers, states } = this.recording.touchesOf(node);
    const at = states.findLastIndex(
      ({ incarnation }, i) =>
        i > 0 && numbers[i]! <= to && incarnation > Math.max(1, states[i - 1]!.incarnation),
    );
    return at < 0 ? undefined : { number: numbers[at]!, node };
  }

  /** The view of `node` at {@link end}, or null if it is down. */
  finalView(node: PeerId): PeerView | null {
    return this.recording.viewAt(node, this.end);
  }

  /** The configuration that a server uses, or null if its view does not reveal it. */
  configurationOf({ configuration }: PeerView): Configuration | null {
    if (configuration !== undefined) return configuration;
    const { peer, schedule } = this.recording;
    return peer.inputs.includes('reconfigure') ? null : bootstrapOf(schedule.config);
  }

  /**
   * Returns the configuration at `index` of the log that `node` had before event `number`, or null
   * if the run does not show it.
   */
  configurationAt(node: PeerId, number: number, index: number): Configuration | null {
    const { recording } = this;
    const { log } = recording.touchAt(node, number).view;
    if (!this.showsLog || index < log.snapshotIndex || index > log.lastIndex) return null;
    for (let at = index; at > log.snapshotIndex; at--) {
      const entry = log.entryAt(at);
      if (entry?.kind === 'config') return entry.configuration;
    }
    const first = bootstrapOf(recording.schedule.config);
    if (log.snapshotIndex === 0) return first;
    for (const { event } of this.of(node, 0, number - 1).toReversed()) {
      for (const effect of event.effects) {
        if (effect.type !== 'saveSnapshot' || effect.snapshot.index !== log.snapshotIndex) continue;
        return effect.snapshot.configuration ?? first;
      }
    }
    return null;
  }

  /**
   * Whether the server of a step votes in a configuration that may still count: the one that it
   * uses, or any in its log from `index` on. True if that is unknown.
   */
  mayVote({ node, number, before }: ServerStep, index: number): boolean {
    const { log } = before;
    const oldest = Math.min(Math.max(index, log.snapshotIndex), log.lastIndex);
    const votes = (each: Configuration | null): boolean =>
      each === null || electorateOf(each).includes(node);
    if (votes(this.configurationOf(before))) return true;
    for (let at = oldest + 1; at <= log.lastIndex; at++) {
      const entry = log.entryAt(at);
      if (entry?.kind === 'config' && votes(entry.configuration)) return true;
    }
    return votes(this.configurationAt(node, number, oldest));
  }
}

/**
 * Whether the views of a run show unapplied entries, with their terms. No leader has term 0, so a
 * command of that term comes from a view that cannot tell terms.
 */
export function showsLog({ peer, events }: Recording): boolean {
  return peer.storage !== 'hidden' && !events.some(({ touches }) => touches.some(hidesTerms));
}

function hidesTerms({ view: { log, finding } }: Touch<unknown>): boolean {
  // Only an adapter that cannot read the log checks a server by itself.
  if (finding !== undefined) return true;
  const last = log.entryAt(log.lastIndex);
  return last?.term === 0 && last.command !== undefined;
}

/** The end of a server's snapshot, or 0 if unknown. An adapter shows unread entries as compacted. @internal */
export function snapshotIndexOf({ log, finding }: PeerView): number {
  return finding === undefined ? log.snapshotIndex : 0;
}

/** The term of the entry at `index`, or undefined if the log does not show it. */
export function termAt(log: LogView, index: number): number | undefined {
  return index === log.snapshotIndex ? log.snapshotTerm : log.entryAt(index)?.term;
}

/** Whether `log` holds the entry that `leader` has at `index`, as far as the two logs show. */
export function holds(log: LogView, leader: LogView, index: number): boolean {
  if (index > log.lastIndex) return false;
  const [own, wanted] = [termAt(log, index), termAt(leader, index)];
  return own === undefined || wanted === undefined || own === wanted;
}

/** Whether `log` is at least as up to date as `other` (Raft §5.4.1). */
export function isUpToDate(log: LogView, other: LogView): boolean {
  return (log.lastTerm - other.lastTerm || log.lastIndex - other.lastIndex) >= 0;
}

/** `entry 5 of term 2`: the index and term of a log's last entry, or its index if the term is unknown. */
export function endOf({ lastIndex, lastTerm }: LogView): string {
  return lastTerm === 0 ? `index ${lastIndex}` : `entry ${lastIndex} of term ${lastTerm}`;
}

/** The effects of a step, without the lines that it logs. */
export function actionsOf({ event }: ServerStep): readonly Effect[] {
  return event.effects.filter(({ type }) => type !== 'log');
}

/** Whether a step makes its server the leader of a term. */
export function takesOffice({ before, after }: ServerStep): boolean {
  return after.role === 'leader' && (before.role !== 'leader' || before.term !== after.term);
}

/** Whether a step ends its server's leadership. */
export function stepsDown({ before, after }: ServerStep): boolean {
  return before.role === 'leader' && after.role !== 'leader';
}

/** The input of a step, as a noun phrase: `RequestVote t2 last 0/0 from n3`. */
export function inputOf({ arrived, event: { name, what } }: ServerStep): string {
  if (arrived !== null) return `${arrived.says} from n${arrived.from}`;
  if (name === 'timer') return `its ${timerName(what)}`;
  if (name === 'propose') return `the proposal ${what}`;
  if (name === 'ask') return `the request "${what}"`;
  if (name === 'sendFailed') return `the failure to send ${what}`;
  if (name === 'snapshot') return `its service's snapshot at ${what}`;
  if (name === 'applied') return `its service's progress to ${what}`;
  if (name !== 'refused' && name !== 'persisted') return 'a timer or a task that woke up';
  return `the ${name === 'refused' ? 'failure' : 'completion'} of write ${what}`;
}

export type Request = Extract<AnyInput, { type: 'propose' | 'read' | 'reconfigure' | 'transfer' }>;

/** The request that a step receives from a client or an operator, if any. */
export function requestIn({ event }: ServerStep): Request | undefined {
  for (const aside of event.asides) {
    if (aside.kind === 'ask') return aside.request;
    if (aside.kind !== 'offer') continue;
    return { type: 'propose', id: requestOf(aside.command), command: aside.command };
  }
  return undefined;
}

/** `n1, n3`. */
export function namesOf(ids: Iterable<PeerId>): string {
  return [...ids].map((id) => `n${id}`).join(', ');
}

/** The role as reports name it. The view of a pre-candidate has the role `follower`. */
export function roleOf({ role, preCandidate }: PeerView): string {
  return preCandidate === true ? 'pre-candidate' : role;
}

export function changesRole({ before, after }: ServerStep): boolean {
  return roleOf(before) !== roleOf(after);
}
