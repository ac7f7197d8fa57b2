/** Finds the events of a run that a finding refers to, and says what happened there. */
import type { Effect, PeerId, PeerView } from '../../contract/peer.ts';
import type { Reference } from '../../sim/check/finding.ts';
import type { RunMessage } from '../recorder/run-message.ts';
import type { Recording } from '../recording.ts';
import { answersIn, type Answer } from './answers.ts';
import { entryWords, firstWriteWords, handedUpTo, writeWords } from './writes.ts';

/** A fact of a run, and the event that made it. */
export interface Side {
  readonly event: number;
  /** The server that did it; NONE: the world. */
  readonly node: PeerId;
  /** A main clause: `n1 was elected leader of term 2`. */
  readonly text: string;
}

/** What a server did in an event. */
interface Deed {
  readonly before: PeerView;
  readonly after: PeerView;
  readonly effects: readonly Effect[];
}

/** The words for a deed, without its subject, if it is the one that is looked for. */
type Recognise = (deed: Deed) => string | false | undefined;

const REACHED = {
  term: 'entered term',
  commitIndex: 'committed its log up to',
  lastApplied: 'applied its log up to',
} as const;

/** The events that `reference` means in a finding made at event `found`, ascending. None if the run does not show them. */
export function eventsOf(recording: Recording, reference: Reference, found: number): Side[] {
  const server = 'server' in reference ? reference.server : null;
  const numbers = server === null ? recording.events.keys() : recording.historyOf(server);
  const past = [...numbers].filter((event) => event <= found);
  const first = (recognise: Recognise): Side[] => findDeed(recording, server, past, recognise);
  const last = (recognise: Recognise): Side[] =>
    findDeed(recording, server, past.filter((event) => event < found).toReversed(), recognise);
  const sent = recording.messages.filter(
    ({ from, sentIn }) => sentIn <= found && from === (server ?? from),
  );
  const sending = (message: RunMessage | undefined, text: string): Side[] =>
    message === undefined || message.sentIn < 0
      ? []
      : [sideOf(decidedIn(recording, message), message.from, text)];
  const answer = (isMeant: (each: Answer) => boolean, text: string): Side[] => {
    for (const each of answersIn(recording)) {
      if (each.event <= found && isMeant(each)) return [sideOf(each.event, each.node, text)];
    }
    return [];
  };
  switch (reference.kind) {
    case 'elected': {
      const { term } = reference;
      return first(
        ({ after }) =>
          after.role === 'leader' && after.term === term && `was elected leader of term ${term}`,
      );
    }
    case 'first-vote': {
      const { term, vote } = reference;
      const message = sent.find((each) => each.term === term && each.vote === vote);
      return sending(message, `voted for n${vote} in term ${term}`);
    }
    case 'first-of-term': {
      const message = sent.find(({ term }) => term === reference.term);
      return sending(message, `sent a message of term ${reference.term}`);
    }
    case 'last-send': {
      const { to, type, term } = reference;
      const message = sent.findLast(
        (each) => each.to === to && each.term === term && each.message.type === type,
      );
      return sending(message, `sent ${type} of term ${term} to n${to}`);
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
      return first(({ effects, after }) => firstWriteWords(effects, after.log, reference));
    case 'last-write':
      return last(({ effects }) =>
        effects.map((each) => writeWords(each, reference.of)).findLast(Boolean),
      );
    case 'first-commit': {
      const { index } = reference;
      return first(
        ({ after: { commitIndex, log, term } }) =>
          commitIndex >= index &&
          index > 0 &&
          `committed ${entryWords(index, log.entryAt(index))} in term ${term}`,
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
          !matches(before) && matches(after) && `set match of n${follower} to ${index}`,
      );
    }
    case 'handed-over': {
      const { index } = reference;
      return last(
        ({ effects }) =>
          effects.some((each) => handedUpTo(each) === index) &&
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
    case 'held-by':
      return [];
  }
}

/** The event in which a peer asked to send `message`. One that waits for a write leaves later. */
export function decidedIn(recording: Recording, { from, sentIn, message }: RunMessage): number {
  const asks = (event: number): boolean =>
    event <= sentIn &&
    recording.events[event]!.effects.some(
      (each) => each.type === 'send' && each.message === message,
    );
  return recording.historyOf(from).findLast(asks) ?? sentIn;
}

function sideOf(event: number, node: PeerId, words: string): Side {
  return { event, node, text: `n${node} ${words}` };
}

/** The first of `events` in which `server`, or any if that is null, does what is looked for. */
function findDeed(
  recording: Recording,
  server: PeerId | null,
  events: readonly number[],
  recognise: Recognise,
): Side[] {
  for (const event of events) {
    const { node: place, touches, effects } = recording.events[event]!;
    for (const { node, view: after } of touches) {
      if (node !== (server ?? node)) continue;
      const before = recording.touchAt(node, event).view;
      const words = recognise({ before, after, effects: node === place ? effects : [] });
      if (words) return [sideOf(event, node, words)];
    }
  }
  return [];
}

/** The first word of each server that it holds the log up to `index`. */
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
