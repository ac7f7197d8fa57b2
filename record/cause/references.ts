/** Resolves the references of a finding to the events of a run, and describes those events. */
import { hasRule } from '../../contract/named-rules.ts';
import {
  NONE,
  type Effect,
  type PeerId,
  type PeerView,
  type LogEntry,
  type LogView,
} from '../../contract/peer.ts';
import { entryFact, entryName } from '../../sim/check/explain.ts';
import type { Reference } from '../../sim/check/finding.ts';
import { describeCommand, requestOf } from '../../sim/node/clients.ts';
import type { Aside, RunMessage } from '../recorder/run-event.ts';
import type { Recording } from '../recording.ts';
import type { Focus, SourceExcerpt } from '../source.ts';
import type { FindingKind } from './kinds.ts';
import { sentenceOf } from './sentence.ts';

/** A fact about a run, and the event that established it. */
export interface Side {
  readonly event: number;
  /** The server that acted, or NONE for the simulator. */
  readonly node: PeerId;
  /** A main clause: `n1 was elected leader of term 2`. */
  readonly text: string;
  /** @internal What was found. Every cause and suspect has one. */
  readonly kind?: FindingKind | undefined;
  /** @internal Tells apart unrelated bugs that have this kind, such as by the name of a field. */
  readonly detail?: string | undefined;
  /** @internal The server that received the message in question, or that sent the input of the step. */
  readonly other?: PeerId | undefined;
  /** What was wrong in the event, to choose among its lines. */
  readonly focus?: Focus | undefined;
  /** The user's line, if it has been looked for and found. */
  readonly source?: SourceExcerpt | undefined;
}

/** What a server did in an event. */
interface ServerStep {
  readonly before: PeerView;
  readonly after: PeerView;
  readonly effects: readonly Effect[];
}

/** Describes the step, without its subject, if it is the one being searched for. */
type StepMatcher = (deed: ServerStep) => string | false | undefined;

const REACHED = {
  term: 'entered term',
  commitIndex: 'committed its log up to',
  lastApplied: 'applied its log up to',
} as const;

/**
 * Returns the events that `reference` denotes in a finding made at event `found`, ascending. The
 * list is empty if the run does not show them.
 */
export function resolveReference(
  recording: Recording,
  reference: Reference,
  found: number,
): Side[] {
  const server = ('server' in reference ? reference.server : null) ?? null;
  const numbers = server === null ? recording.events.keys() : recording.historyOf(server);
  const past = [...numbers].filter((event) => event <= found);
  const first = (recognise: StepMatcher): Side[] =>
    findServerStep(recording, server, past, recognise);
  const last = (recognise: StepMatcher): Side[] =>
    findServerStep(
      recording,
      server,
      past.filter((event) => event < found).toReversed(),
      recognise,
    );
  const sent = recording.messages.filter(
    ({ from, sentIn }) => sentIn <= found && from === (server ?? from),
  );
  const sending = (message: RunMessage | undefined, text: string): Side[] =>
    message === undefined || message.sentIn < 0
      ? []
      : [makeSide(findSendRequest(recording, message), message.from, text)];
  const answer = (isMeant: (each: ClientResponse) => boolean, text: string): Side[] => {
    for (const each of clientResponses(recording)) {
      if (each.event <= found && isMeant(each)) return [makeSide(each.event, each.node, text)];
    }
    return [];
  };
  switch (reference.kind) {
    case 'elected': {
      const { term } = reference;
      return first(
        ({ before, after }) =>
          after.role === 'leader' &&
          after.term === term &&
          (before.role === 'leader' && before.term < term
            ? `remained leader as it entered term ${term}`
            : `was elected leader of term ${term}`),
      );
    }
    case 'first-vote': {
      const { term, vote } = reference;
      const message = sent.find((each) => each.term === term && each.vote === vote);
      return sending(message, `voted for n${vote} in term ${term}`);
    }
    case 'first-of-term': {
      const message = sent.find(({ term }) => term === reference.term);
      return sending(message, `showed others its term ${reference.term}`);
    }
    case 'last-send': {
      const { to, type, term } = reference;
      const message = sent.findLast(
        (each) => each.to === to && each.term === term && each.message.type === type,
      );
      return sending(message, `sent ${type} of term ${term} to n${to}`);
    }
    case 'last-receive': {
      const { from, term } = reference;
      const arrivals = recording.messages
        .filter((each) => each.from === from && each.to === server && each.term === term)
        .flatMap((each) => each.arrivals);
      const event = past.findLast((each) => arrivals.includes(each));
      const text = `received a message of term ${term} from n${from}`;
      return event === undefined ? [] : [makeSide(event, reference.server, text)];
    }
    case 'acknowledgements':
      return acknowledgements(sent, reference)
        .flatMap((each) =>
          sending(
            each,
            `told n${each.to} in term ${each.term} that it holds the log up to ${each.match}`,
          ),
        )
        .sort((a, b) => a.event - b.event);
    case 'first-write':
      return first(({ effects, after }) => describeFirstWrite(effects, after.log, reference));
    case 'last-write':
      return last(({ effects }) =>
        effects.map((each) => describeWrite(each, reference.of)).findLast(Boolean),
      );
    case 'first-commit': {
      const { index } = reference;
      return first(
        ({ after: { commitIndex, log, term } }) =>
          commitIndex >= index &&
          index > 0 &&
          `committed ${describeEntryAt(index, log.entryAt(index))} in term ${term}`,
      );
    }
    case 'first-apply':
      return first(
        ({ after }) =>
          after.lastApplied >= reference.index && `was the first to apply entry ${reference.index}`,
      );
    case 'reached': {
      const { field, value } = reference;
      return last(
        ({ before, after }) =>
          before[field] < value && after[field] >= value && `${REACHED[field]} ${value}`,
      );
    }
    case 'matched': {
      const { follower, index } = reference;
      const matches = (view: PeerView): boolean => view.progress?.[follower]?.matchIndex === index;
      return last(
        ({ before, after }) =>
          !matches(before) && matches(after) && `set its match index for n${follower} to ${index}`,
      );
    }
    case 'handed-over': {
      const { index } = reference;
      return last(
        ({ effects }) =>
          effects.some((each) => lastPassedIndex(each) === index) &&
          `gave index ${index} to its service`,
      );
    }
    case 'first-shown':
      return answer(
        ({ index }) => index >= reference.index,
        `showed a client the effect of index ${reference.index}`,
      );
    case 'answered':
      return answer(
        ({ request }) => request === reference.request,
        `answered ${reference.request}: ${reference.operation}`,
      );
    case 'asked': {
      const { request } = reference;
      const asks = (aside: Aside): boolean =>
        aside.kind === 'offer'
          ? requestOf(aside.command) === request
          : aside.kind === 'ask' && 'id' in aside.request && aside.request.id === request;
      const event = past.find((each) => recording.events[each]!.asides.some(asks));
      return event === undefined ? [] : [makeSide(event, reference.server, `received ${request}`)];
    }
    case 'refused': {
      const { request, operation, entry } = reference;
      if (entry !== undefined) {
        // The wrong refusal is the one that came after the entry was written, if there is one.
        const [written] = resolveReference(recording, { kind: 'first-write', ...entry }, found);
        const later = past.filter((event) => event >= (written?.event ?? Infinity));
        const isRefusal: StepMatcher = ({ effects }) =>
          effects.some((each) => isRefusalOf(each, request)) && `refused ${request}`;
        const sides = findServerStep(recording, server, later, isRefusal);
        return [...sides, ...last(isRefusal)].slice(0, 1);
      }
      const refuses = (each: Effect): boolean =>
        each.type === 'callReturned' && each.id === request && each.outcome === 'refused';
      // A refusal in the step of the request itself is the least likely to be wrong.
      const late = past.filter((event) => recording.events[event]!.name !== 'propose');
      const matcher: StepMatcher = ({ effects }) =>
        effects.some(refuses) && `refused ${request}: ${operation}`;
      return [...findServerStep(recording, null, late, matcher), ...first(matcher)].slice(0, 1);
    }
    case 'held-by':
      return [];
  }
}

/** Whether an effect tells the caller of `request` that it definitely had no effect. */
function isRefusalOf(effect: Effect, request: string): boolean {
  const refuses =
    effect.type === 'requestDropped' ||
    (effect.type === 'callReturned' && effect.outcome === 'refused');
  return refuses && effect.id === request && effect.isInferred !== true;
}

/**
 * Returns the event in which the peer asked to send `message`. A message that waits for a write is
 * sent in a later event.
 */
export function findSendRequest(
  recording: Recording,
  { from, sentIn, message }: RunMessage,
): number {
  const asks = (event: number): boolean =>
    event <= sentIn &&
    recording.events[event]!.effects.some(
      (each) => each.type === 'send' && each.message === message,
    );
  return recording.historyOf(from).findLast(asks) ?? sentIn;
}

function makeSide(event: number, node: PeerId, words: string): Side {
  return { event, node, text: sentenceOf(node, words) };
}

/** Finds the first of `events` in which `server` (any server if null) takes a matching step. */
function findServerStep(
  recording: Recording,
  server: PeerId | null,
  events: readonly number[],
  recognise: StepMatcher,
): Side[] {
  for (const event of events) {
    const { node: place, touches, effects } = recording.events[event]!;
    for (const { node, view: after } of touches) {
      if (node !== (server ?? node)) continue;
      const before = recording.touchAt(node, event).view;
      const words = recognise({ before, after, effects: node === place ? effects : [] });
      if (words) return [makeSide(event, node, words)];
    }
  }
  return [];
}

/**
 * Returns each server's first acknowledgement of the log up to `index`, in its latest such term.
 */
function acknowledgements(
  messages: readonly RunMessage[],
  { index, from, to }: Extract<Reference, { kind: 'acknowledgements' }>,
): RunMessage[] {
  const found = new Map<PeerId, RunMessage>();
  for (const each of messages) {
    if (each.match < index || (from ?? each.from) !== each.from || (to ?? each.to) !== each.to)
      continue;
    // An index may have held other entries in older terms.
    if (each.term > (found.get(each.from)?.term ?? -1)) found.set(each.from, each);
  }
  return [...found.values()];
}

/**
 * A response to a client. Runs of decisions have no clients, so responses are derived from the
 * servers' events.
 */
export interface ClientResponse {
  readonly event: number;
  readonly node: PeerId;
  /** The name of the command or read: `c3.9`. */
  readonly request: string;
  /** The response reflects the log up to this index. */
  readonly index: number;
}

/**
 * Yields all responses in order. A server responds to a command when it acknowledges it, and when it
 * applies the entry that it accepted for it.
 */
export function* clientResponses(recording: Recording): Generator<ClientResponse> {
  let open: (Omit<ClientResponse, 'event'> & { readonly term: number })[] = [];
  const countsAcknowledgements = hasRule(recording.schedule.config, 'acknowledgedReads');
  const acceptedAt = new Map<string, number>();
  for (const { number: event, node, name, asides, effects } of recording.events) {
    for (const aside of asides) {
      if (aside.kind === 'read') {
        yield { event, node: aside.node, request: aside.id, index: aside.index };
      } else if (aside.kind === 'crash') {
        open = open.filter((each) => each.node !== aside.crash.node);
      }
    }
    for (const effect of effects) {
      if (effect.type === 'callReturned' && effect.outcome === 'acknowledged') {
        const { id: request, call } = effect;
        const { commitIndex = 0 } = recording.viewAt(node, event + 1) ?? {};
        if (call !== undefined) yield { event, node, request, index: commitIndex };
        else if (countsAcknowledgements && acceptedAt.has(request))
          yield { event, node, request, index: Math.min(commitIndex, acceptedAt.get(request)!) };
      }
      if (effect.type !== 'proposalAccepted') continue;
      const { index, term } = effect;
      acceptedAt.set(effect.id, index);
      const command = recording.viewAt(node, event + 1)?.log.entryAt(index)?.command;
      open.push({ node, request: describeCommand(command), index, term });
    }
    if (name !== 'applied') continue;
    const { lastApplied, log } = recording.touchAt(node, event + 1).view;
    const applied = open.filter((each) => each.node === node && each.index <= lastApplied);
    open = open.filter((each) => !applied.includes(each));
    for (const { term, ...answer } of applied) {
      if (log.entryAt(answer.index)?.term === term) yield { event, ...answer };
    }
  }
}

/**
 * `wrote entry 2 of term 3 (no-op) after term 2`, if the effects wrote an entry of this index and term to what is
 * now `log`.
 */
function describeFirstWrite(
  effects: readonly Effect[],
  log: LogView,
  { index, term }: Extract<Reference, { kind: 'first-write' }>,
): string | false {
  const entry = effects.map((each) => writtenAt(each, index)).find((each) => each?.term === term);
  if (entry === undefined) return false;
  const previous = log.entryAt(index - 1)?.term ?? log.snapshotTerm;
  return `wrote ${describeEntryAt(index, entry)}${previous === 0 ? '' : ` after term ${previous}`}`;
}

/** Describes what an effect wrote, if it is of the kind `of`. */
export function describeWrite(
  effect: Effect,
  of: Extract<Reference, { kind: 'last-write' }>['of'],
): string | false {
  if (effect.type === 'saveHardState') {
    const vote = effect.votedFor === NONE ? 'no vote' : `a vote for n${effect.votedFor}`;
    return of === 'term and vote' && `wrote term ${effect.term} and ${vote} to its disk`;
  }
  if (of === 'term and vote') return false;
  if (effect.type === 'saveSnapshot') {
    return of === 'log' && `stored a snapshot up to ${effect.snapshot.index}`;
  }
  if (effect.type !== 'appendEntries') return false;
  const { after, entries } = effect;
  if (of === 'log') return `wrote its log up to ${after + entries.length}`;
  const index =
    of === 'configuration'
      ? after + 1 + entries.findLastIndex(({ kind }) => kind === 'config')
      : of;
  const entry = writtenAt(effect, index);
  return entry !== undefined && `wrote ${describeEntryAt(index, entry)}`;
}

function writtenAt(effect: Effect, index: number): LogEntry | undefined {
  return effect.type === 'appendEntries' ? effect.entries[index - effect.after - 1] : undefined;
}

/** Returns the last index that an effect passes to the service, or -1. */
function lastPassedIndex(effect: Effect): number {
  if (effect.type === 'apply') return effect.first + effect.entries.length - 1;
  return effect.type === 'applySnapshot' ? effect.snapshot.index : -1;
}

/** `5/2 c1.7`, or `entry 5` if the log does not show it. */
function describeEntryAt(index: number, entry: LogEntry | undefined): string {
  if (entry === undefined) return `entry ${index}`;
  return entryName(entryFact(index, entry));
}
