/**
 * The long form of the event formatter: one sentence for each step of a counterexample. It uses only
 * what every peer exposes (views, effects and message claims) and leaves protocol details to the
 * peer's `describe`.
 */
import {
  type DiskError,
  type Effect,
  type LogEntry,
  type PeerId,
  type PeerView,
} from '../../contract/peer.ts';
import { sizeOf } from '../../sim/node/blobs.ts';
import { describeCommand, describeEntry, describeRequest } from '../../sim/node/clients.ts';
import type { Decision, MessageName } from '../../sim/schedule/decision.ts';
import type { Discarded } from '../../sim/world/note.ts';
import { effectChanges, standingChanges, type Change } from '../changes.ts';
import { changeWords, describeReceipt, describeStart, happeningWords } from './events.ts';
import { blobWords, formatList, formatRange, plural, voteWords } from './format.ts';
import { CRASHES, describeDiscarded, DISK_ERROR_WORDS, STARTS } from './notes.ts';

/** A message that was sent. */
export interface SentMessage extends Omit<Required<MessageName>, 'says'> {
  /** In the words of the peer's `describe`. */
  readonly says: string;
  readonly term: number;
  /** The server that the sender claims by it to have voted for, or NONE. */
  readonly vote: PeerId;
  /** The index up to which the sender vouches to hold the leader's log; 0: none. */
  readonly match: number;
  /** The step in which it left, from 0; -1: before the first one. */
  readonly sentIn: number;
  /** The steps in which it arrived, ascending; empty: never. */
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
  /** As {@link compactLog} writes it. */
  readonly log: string;
}

/** One decision and what it led to. All lists are in order. */
export interface RecordedStep {
  readonly decision: Decision;
  readonly node: PeerId;
  /** The step that sent the message which arrives here; -1: none. */
  readonly cause: number;
  readonly before: PeerView;
  readonly after: PeerView;
  /** What the disk holds, if the server is down afterwards; else null. */
  readonly down: Stored | null;
  readonly effects: readonly Effect[];
  /** Places in the list of messages. */
  readonly sent: readonly number[];
  /** Messages that begin to wait for a write. */
  readonly waiting: readonly UnsentMessage[];
  /** Writes that are under way at the end of the step and were not before. */
  readonly begun: readonly WriteGroup[];
  /** The write that a `persist` decision ended; of a crash or a refused write: the writes that were under way. */
  readonly ended: readonly WriteGroup[];
  /** Of a crash or a refused write: messages that waited for writes and never leave. */
  readonly unsent: readonly UnsentMessage[];
  /** What kept the message from its server, or null. */
  readonly discarded: Discarded | null;
}

/** The step in one sentence without its subject: `election timer fires: becomes candidate in t1, asks n2 (->3) ...`. */
export function stepWords(step: RecordedStep, messages: readonly SentMessage[]): string {
  const head = headOf(step);
  const clauses = step.decision.do === 'crash' ? [] : consequences(step, messages);
  if (step.discarded !== null && clauses.length === 0) {
    return `${head} (${describeDiscarded(step.discarded)})`;
  }
  return clauses.length === 0 ? head : `${head}: ${clauses.join(', ')}`;
}

function headOf(step: RecordedStep): string {
  const { decision, after, ended } = step;
  switch (decision.do) {
    case 'deliver': {
      const { from, kind, says, again } = decision;
      const origin = step.cause >= 0 ? ` (${step.cause + 1}->)` : '';
      return `${describeReceipt(says ?? kind, from, again)}${origin}`;
    }
    case 'timeout':
      return happeningWords('timer', decision.timer);
    case 'persist':
      return happeningWords('persisted', describeWrites(ended));
    case 'fail-write':
      return failureWords(step, decision.reason);
    case 'apply':
      return happeningWords('applied', String(after.lastApplied));
    case 'snapshot':
      return happeningWords('snapshot', String(after.lastApplied));
    case 'propose':
      return happeningWords('propose', describeCommand(decision.command));
    case 'ask':
      return happeningWords('ask', describeRequest(decision.request));
    case 'crash':
      return crashWords(step, decision);
    case 'restart':
      return STARTS;
    case 'disconnect':
      return `the connection between n${decision.node} and n${decision.other} breaks`;
  }
}

function crashWords(
  { ended, unsent }: RecordedStep,
  { writes, torn }: Extract<Decision, { do: 'crash' }>,
): string {
  const words = [CRASHES];
  const kept = ended.slice(0, writes);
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
  return [...words, ...unsentWords(unsent)].join('; ');
}

function unsentWords({ length }: RecordedStep['unsent']): string[] {
  if (length === 0) return [];
  return [`${plural(length, 'waiting message is', 'waiting messages are')} never sent`];
}

function failureWords({ ended, unsent }: RecordedStep, reason: DiskError): string {
  const failure = happeningWords(
    'refused',
    `${describeWrites(ended)} (${DISK_ERROR_WORDS[reason]})`,
  );
  return [failure, ...unsentWords(unsent)].join('; ');
}

/** What a step changed at its server, in words: role, log, commit; not what it sent. */
export function stepChanges({ decision, node, before, after, effects }: RecordedStep): string[] {
  if (decision.do === 'crash') return [];
  const incarnation = decision.do === 'restart' ? 1 : 0;
  const became = standingChanges(
    node,
    { up: true, incarnation: 0, view: before },
    { up: true, incarnation, view: after },
  );
  const did = effectChanges(node, before.log.lastIndex, effects);
  const changes = [...became.filter((each) => !isCommit(each)), ...did, ...became.filter(isCommit)];
  return changes.flatMap(clauseOf);
}

function isCommit({ code }: Change): boolean {
  return code === 'commits' || code === 'takes-back-commit';
}

/** Stories say less of a write than an event does, as the step in which it ends says what it was. */
function clauseOf(change: Change): string[] {
  switch (change.code) {
    case 'started':
      return [describeStart(change)];
    case 'writes-entries': {
      const words = entriesWords(change.first, change.entries);
      return words === '' ? [] : [`writes ${words}`];
    }
    case 'writes-snapshot':
      return [`writes a snapshot up to ${change.index}`];
    case 'writes-state':
    case 'applies':
    case 'applies-snapshot':
    case 'accepts':
      return [];
    default:
      return [changeWords(change)];
  }
}

/** What came of it, in the order in which a reader cares: role, log, commit, writes, messages. */
function consequences(step: RecordedStep, messages: readonly SentMessage[]): string[] {
  const { begun, sent, waiting } = step;
  const words = stepChanges(step);
  const left = sent.map((place) => messages[place]!);
  const mine = left.filter(({ from }) => from === step.node);
  words.push(...messageWords(mine));
  // Whoever is told that a connection broke may answer that.
  for (const other of new Set(left.map(({ from }) => from))) {
    if (other === step.node) continue;
    const theirs = left.filter(({ from }) => from === other);
    words.push(...messageWords(theirs).map((each) => `n${other} ${each}`));
  }
  // Entries are told where they are appended, and what waits for a write when it leaves.
  const states = begun.flatMap((write) => write.effects.filter(isHardState));
  if (states.length > 0)
    words.push(`writes ${states.map((each) => writeWords([each])).join(', ')}`);
  if (begun.length === 0) {
    const late = messageWords(waiting);
    words.push(...late.map((each) => `once its writes are durable ${each}`));
  }
  return words;
}

function isHardState({ type }: Effect): boolean {
  return type === 'saveHardState';
}

function describeWrites(groups: readonly WriteGroup[]): string {
  return formatList(groups.map(({ effects }) => writeWords(effects)));
}

/** What writes hold: `(t2, vote n1; entry 1 of t2)`. */
function writeWords(effects: readonly Effect[]): string {
  const words = effects.map((effect) => oneWrite(effect)).filter((each) => each !== '');
  return words.length === 0 ? 'of its start' : `(${words.join('; ')})`;
}

function oneWrite(effect: Effect): string {
  switch (effect.type) {
    case 'saveHardState':
      return `t${effect.term}, ${voteWords(effect.votedFor)}`;
    case 'appendEntries':
      return (
        entriesWords(effect.after + 1, effect.entries) || `entries after ${effect.after} deleted`
      );
    case 'saveSnapshot':
      return `snapshot up to ${effect.snapshot.index}`;
    case 'saveBlob': {
      const { key, data, append: appends = false } = effect;
      return blobWords({ key, size: sizeOf(data), appends });
    }
    case 'send':
    case 'setTimer':
    case 'cancelTimer':
    case 'apply':
    case 'applySnapshot':
    case 'proposalAccepted':
    case 'readReady':
    case 'requestDropped':
    default:
      return '';
  }
}

/** `entry 3 of t2`, `entries 3-4 of t1,t2`; empty if there are none. */
function entriesWords(first: number, entries: readonly LogEntry[]): string {
  if (entries.length === 0) return '';
  const terms = [...new Set(entries.map(({ term }) => `t${term}`))].join(',');
  const range = formatRange(first, first + entries.length - 1);
  // A server that appends a configuration uses it from then on: who reads must see both.
  const changes = entries.filter(({ kind }) => kind === 'config').map(describeEntry);
  const told = changes.length === 0 ? '' : ` (${changes.join('; ')})`;
  return `${entries.length === 1 ? 'entry' : 'entries'} ${range} of ${terms}${told}`;
}

/** What is the same for all receivers of messages that are told together. */
type Saying = 'vote wanted' | 'vote given' | 'acknowledged' | 'said';

function sayingOf({ from, to, vote, match }: UnsentMessage): Saying {
  if (vote === from) return 'vote wanted';
  if (vote === to) return 'vote given';
  return match > 0 ? 'acknowledged' : 'said';
}

/** A message that has left, or that still waits for a write. */
type Message = UnsentMessage & { readonly arrivedIn?: readonly number[] };

/**
 * What messages say, as main clauses, those together that say the same: `asks n1 (->4) and n3 (->x) for their votes in t1`.
 */
function messageWords(messages: readonly Message[]): string[] {
  const groups = new Map<string, Message[]>();
  for (const message of messages) {
    const key = `${sayingOf(message)} ${message.says}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [message]);
    else group.push(message);
  }
  return [...groups.values()].map((group) => clause(group));
}

function clause(group: readonly Message[]): string {
  const { term, match, says } = group[0]!;
  const all = destinations(group);
  const single = group.length === 1;
  switch (sayingOf(group[0]!)) {
    case 'vote wanted':
      return `asks ${all} for ${single ? 'its vote' : 'their votes'} in t${term}`;
    case 'vote given':
      return `votes for ${all} in t${term}`;
    case 'acknowledged':
      return `acknowledges the log up to ${match} to ${all}`;
    case 'said':
      return `sends ${all} ${says}`;
  }
}

/** The receivers and where that happens: `n3 (->7) and n1,n2 (->x)`, `x` for never. Steps are told from 1. */
function destinations(group: readonly Message[]): string {
  const words: string[] = [];
  const never: string[] = [];
  for (const { to, arrivedIn } of group) {
    if (arrivedIn === undefined) words.push(`n${to}`);
    else if (arrivedIn.length === 0) never.push(`n${to}`);
    else words.push(`n${to} (->${arrivedIn.map((step) => step + 1).join(',')})`);
  }
  if (never.length > 0) words.push(`${never.join(',')} (->x)`);
  return formatList(words);
}
