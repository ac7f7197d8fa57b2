/**
 * The long form of the event formatter: one sentence for each step of a counterexample. It uses
 * only what every peer exposes (views, effects and message claims) and leaves protocol details to
 * the peer's `describe`.
 */
import {
  type DiskError,
  type Effect,
  type FileWrite,
  type PeerId,
  type PeerView,
} from '../../contract/peer.ts';
import { sizeOf } from '../../sim/node/blobs.ts';
import { describeCommand, describeRequest } from '../../sim/node/clients.ts';
import type { Decision, MessageName } from '../../sim/schedule/decision.ts';
import type { Discarded } from '../../sim/world/observer.ts';
import { effectChanges, statusChanges, type Change } from '../changes.ts';
import {
  describeServerChange,
  describeReceipt,
  describeStart,
  describeTimeout,
  eventPhrase,
  withOutcome,
} from './events.ts';
import { formatBlob, formatEntries, formatList, plural, formatVotedFor } from './format.ts';
import {
  CRASHES,
  describeDiscarded,
  describeDiskFault,
  DISK_ERROR_TEXT,
  IN_POWER_LOSS,
  STARTS,
  STARTS_EMPTY,
} from './notes.ts';
import { timerOriginIn } from '../../lib/timer-origin.ts';
import { groupsOf } from '../../lib/arrays.ts';

/** A message that was sent. */
export interface SentMessage extends Omit<Required<MessageName>, 'says'> {
  /** The peer's description of the message. */
  readonly says: string;
  readonly term: number;
  /** The server that the sender claims to have voted for, or NONE. */
  readonly vote: PeerId;
  /** The index up to which the sender claims to hold the leader's log, or 0. */
  readonly match: number;
  /** The 0-based step that sent it, or -1 if it was sent before the first step. */
  readonly sentIn: number;
  /** The steps in which it arrived, ascending; empty if it never did. */
  readonly arrivedIn: readonly number[];
}

/** A message that waits for a write, or that was lost with one. */
export type UnsentMessage = Pick<SentMessage, 'from' | 'to' | 'says' | 'term' | 'vote' | 'match'>;

/** The writes of one event, which reach the disk together. */
export interface WriteGroup {
  readonly token: number;
  readonly effects: readonly Effect[];
}

/** What a disk holds. */
export interface Stored {
  readonly term: number;
  readonly votedFor: PeerId;
  /** This is the log as {@link compactLog} writes it. */
  readonly log: string;
}

/** One decision and its consequences. All lists are in order. */
export interface RecordedStep {
  /** The number of its first event. */
  readonly event: number;
  readonly decision: Decision;
  readonly node: PeerId;
  /** The step that sent the message received here, or -1. */
  readonly cause: number;
  readonly before: PeerView;
  readonly after: PeerView;
  /** The disk's contents if the server is down afterwards, otherwise null. */
  readonly down: Stored | null;
  readonly effects: readonly Effect[];
  /** Indices in the list of messages. */
  readonly sent: readonly number[];
  /** Messages that begin to wait for a write. */
  readonly waiting: readonly UnsentMessage[];
  /** The writes that began in this step and are unfinished at its end. */
  readonly begun: readonly WriteGroup[];
  /**
   * The writes that a `persist` decision completed, or the unfinished writes at a crash or write
   * failure.
   */
  readonly ended: readonly WriteGroup[];
  /** The index of the snapshot that a `snapshot` decision has passed to the peer. @internal */
  readonly capturedIndex?: number | undefined;
  /** At a crash or write failure, the waiting messages, which are never sent. */
  readonly unsent: readonly UnsentMessage[];
  /** Why the message was discarded, or null. */
  readonly discarded: Discarded | null;
  /** The lines that servers printed with `console`, each with its server. */
  readonly printed: readonly string[];
}

/**
 * Describes a step in one sentence, without its server: `election timer fires: becomes candidate in
 * term 1; asks n2 (->#3) ...`. `events` holds the first event of each step.
 */
export function describeStep(
  step: RecordedStep,
  messages: readonly SentMessage[],
  events: readonly number[],
): string {
  const head = describeTrigger(step, events);
  const clauses = step.decision.do === 'crash' ? [] : consequences(step, messages, events);
  if (step.discarded !== null && clauses.length === 0) {
    return `${head} (${describeDiscarded(step.discarded)})`;
  }
  return withOutcome(head, clauses);
}

/** Describes the input of a step. */
function describeTrigger(step: RecordedStep, events: readonly number[]): string {
  const { decision, after, ended } = step;
  switch (decision.do) {
    case 'deliver': {
      const { from, kind, says, again } = decision;
      const origin = step.cause >= 0 ? ` (#${events[step.cause]}->)` : '';
      return `${describeReceipt(says ?? kind, from, again)}${origin}`;
    }
    case 'timeout':
      return describeTimeout(decision) + describeOrigin(step.effects);
    case 'persist':
      if (fileWriteIn(ended[0]))
        return isWait(ended[0]) ? 'a file call returns' : 'its file calls return';
      if (ended.length > 1) return `writes ${describeWrites(ended)} are durable together`;
      return eventPhrase('persisted', describeWrites(ended));
    case 'fail-disk':
      return describeDiskFault(decision.fault);
    case 'fail-write':
      return describeWriteFailure(step, decision.reason);
    case 'apply':
      return eventPhrase('applied', String(after.lastApplied));
    case 'snapshot':
      return eventPhrase('snapshot', String(step.capturedIndex ?? after.lastApplied));
    case 'propose':
      return eventPhrase('propose', describeCommand(decision.command));
    case 'ask':
      return eventPhrase('ask', describeRequest(decision.request));
    case 'crash':
      return describeCrash(step, decision);
    case 'restart':
      return decision.empty === true ? STARTS_EMPTY : STARTS;
    case 'disconnect':
      return `the connection between n${decision.node} and n${decision.other} breaks`;
  }
}

/** Says where the timer of an event was set, if that is known. */
export function describeOrigin(effects: readonly Effect[]): string {
  const lines = effects.flatMap((effect) =>
    effect.type === 'log' ? (timerOriginIn(effect.text) ?? []) : [],
  );
  return lines.length === 0 ? '' : ` (set at ${[...new Set(lines)].join(', ')})`;
}

function describeCrash(
  { ended, unsent }: RecordedStep,
  { writes, torn, power }: Extract<Decision, { do: 'crash' }>,
): string {
  const words = [power === undefined ? CRASHES : CRASHES + IN_POWER_LOSS];
  const kept = ended.slice(0, writes).filter((each) => !isWait(each));
  const partly = torn === null ? [] : ended.slice(writes, writes + 1);
  const lost = ended.slice(writes + partly.length);
  const describe = (group: readonly WriteGroup[], what: string): void => {
    if (group.length === 0) return;
    const noun = group.length === 1 ? 'write' : 'writes';
    words.push(`its unfinished ${noun} ${describeWrites(group)} ${what}`);
  };
  describe(kept, 'reached the disk');
  describe(partly, 'reached the disk in part');
  describe(lost, lost.length === 1 ? 'is lost' : 'are lost');
  return [...words, ...describeUnsent(unsent)].join('; ');
}

/** Whether a write is only the wait of an asynchronous file call, which acts when it returns. */
export function isWait(group: WriteGroup | undefined): boolean {
  return fileWriteIn(group)?.after === null;
}

function fileWriteIn(group: WriteGroup | undefined): FileWrite | undefined {
  const effect = group?.effects[0];
  return effect?.type === 'saveBlob' ? effect.file : undefined;
}

function describeUnsent({ length }: RecordedStep['unsent']): string[] {
  if (length === 0) return [];
  return [`${plural(length, 'waiting message is', 'waiting messages are')} never sent`];
}

function describeWriteFailure({ ended, unsent }: RecordedStep, reason: DiskError): string {
  const failure = eventPhrase('refused', `${describeWrites(ended)} (${DISK_ERROR_TEXT[reason]})`);
  return [failure, ...describeUnsent(unsent)].join('; ');
}

/** Describes the changes to a step's server (role, log, commit index), but not its messages. */
export function describeStepChanges({
  decision,
  node,
  before,
  after,
  effects,
  down,
}: RecordedStep): string[] {
  if (decision.do === 'crash' || (decision.do === 'restart' && down !== null)) return [];
  const incarnation = decision.do === 'restart' ? 1 : 0;
  const became = statusChanges(
    node,
    { up: true, incarnation: 0, view: before },
    { up: true, incarnation, view: after },
  );
  const did = effectChanges(node, before.log, effects);
  const changes = [...became.filter((each) => !isCommit(each)), ...did, ...became.filter(isCommit)];
  return changes.flatMap(describeLongChange);
}

function isCommit({ code }: Change): boolean {
  return code === 'commits' || code === 'takes-back-commit';
}

/**
 * The long form of a change. It omits write tokens, because the step that completes a write names
 * its contents.
 */
function describeLongChange(change: Change): string[] {
  const verb = 'token' in change && change.token === 0 ? 'holds' : 'writes';
  switch (change.code) {
    case 'started':
      return [describeStart(change)];
    case 'writes-entries':
      return change.entries.length === 0
        ? []
        : [`${verb} ${formatEntries(change.first, change.entries)}`];
    case 'writes-snapshot':
      return [`${verb} a snapshot up to ${change.index}`];
    case 'writes-blob':
      return change.call === 'begins' ? [] : [describeServerChange(change)];
    case 'writes-state':
    case 'applies':
    case 'applies-snapshot':
    case 'accepts':
      return [];
    default:
      return [describeServerChange(change)];
  }
}

/** Describes the consequences, most important first: role, log, commit index, writes, messages. */
function consequences(
  step: RecordedStep,
  messages: readonly SentMessage[],
  events: readonly number[],
): string[] {
  const { begun, sent, waiting } = step;
  const words = describeStepChanges(step);
  const left = sent.map((place) => {
    const message = messages[place]!;
    return { ...message, arrivedIn: message.arrivedIn.map((at) => events[at]!) };
  });
  const mine = left.filter(({ from }) => from === step.node);
  words.push(...describeMessages(mine));
  // The other end of a broken connection may react to it.
  for (const other of new Set(left.map(({ from }) => from))) {
    if (other === step.node) continue;
    const theirs = left.filter(({ from }) => from === other);
    words.push(...describeMessages(theirs).map((each) => `n${other} ${each}`));
  }
  // Entries are already among the changes, and a waiting message is described when it is sent.
  const states = begun.flatMap((write) => write.effects.filter(isHardState));
  if (states.length > 0)
    words.push(`writes ${states.map((each) => describeEffects([each])).join(', ')}`);
  if (begun.length === 0) {
    const late = describeMessages(waiting);
    words.push(...late.map((each) => `once its writes are durable ${each}`));
  }
  return words;
}

function isHardState({ type }: Effect): boolean {
  return type === 'saveHardState';
}

function describeWrites(groups: readonly WriteGroup[]): string {
  return formatList(groups.map(({ effects }) => describeEffects(effects)));
}

/** Describes the contents of writes: `(t2, vote n1; entry 1 of term 2)`. */
function describeEffects(effects: readonly Effect[]): string {
  const words = effects.map((effect) => describeEffect(effect)).filter((each) => each !== '');
  if (effects.length === 0) return '(from start-up)';
  return `(${words.length === 0 ? 'by the adapter' : words.join('; ')})`;
}

function describeEffect(effect: Effect): string {
  switch (effect.type) {
    case 'saveHardState':
      return `t${effect.term}, ${formatVotedFor(effect.votedFor)}${effect.commitIndex === undefined ? '' : `, commit ${effect.commitIndex}`}`;
    case 'appendEntries':
      return effect.entries.length > 0
        ? formatEntries(effect.after + 1, effect.entries)
        : `entries after ${effect.after} deleted`;
    case 'saveSnapshot':
      return `snapshot up to ${effect.snapshot.index}`;
    case 'saveBlob': {
      if (effect.append !== true && effect.says !== undefined) return effect.says ?? '';
      const { key, data, append: appends = false } = effect;
      return formatBlob({ key, size: sizeOf(data), appends });
    }
    default:
      return '';
  }
}

/** What a message means to its receiver, according to its claims. */
type MessageIntent = 'vote wanted' | 'vote given' | 'acknowledged' | 'said';

function classifyMessage({ from, to, vote, match }: UnsentMessage): MessageIntent {
  if (vote === from) return 'vote wanted';
  if (vote === to) return 'vote given';
  return match > 0 ? 'acknowledged' : 'said';
}

/** A message that was sent, with the events of its arrivals, or that still waits for a write. */
type Message = UnsentMessage & { readonly arrivedIn?: readonly number[] };

/**
 * Describes messages, one clause per group of equal ones: `asks n1 (->#4) and n3 (->x) for their
 * votes in term 1`.
 */
function describeMessages(messages: readonly Message[]): string[] {
  return groupsOf(messages, (it) => `${classifyMessage(it)} ${it.says}`).map(clause);
}

function clause(group: readonly Message[]): string {
  const { term, match, says } = group[0]!;
  const all = destinations(group);
  const single = group.length === 1;
  switch (classifyMessage(group[0]!)) {
    case 'vote wanted':
      return `asks ${all} for ${single ? 'its vote' : 'their votes'} in term ${term}`;
    case 'vote given':
      return `sends ${all} its vote in term ${term}`;
    case 'acknowledged':
      return `acknowledges the log up to ${match} to ${all}`;
    case 'said':
      return `sends ${all} ${says}`;
  }
}

/**
 * Lists the receivers with the event of each arrival, or `x` for never: `n3 (->#7) and n1,n2
 * (->x)`.
 */
function destinations(group: readonly Message[]): string {
  const words: string[] = [];
  const never: string[] = [];
  for (const { to, arrivedIn } of group) {
    if (arrivedIn === undefined) words.push(`n${to}`);
    else if (arrivedIn.length === 0) never.push(`n${to}`);
    else words.push(`n${to} (->${arrivedIn.map((event) => `#${event}`).join(',')})`);
  }
  if (never.length > 0) words.push(`${never.join(',')} (->x)`);
  return formatList(words);
}
