/** Determines the delivery outcome of each message from the complete run. */
import type { PeerId } from '../contract/peer.ts';
import type { Recording } from './recording.ts';
import type { RunMessage } from './recorder/run-event.ts';

/**
 * - `lost`: dropped at random, or with its connection.
 * - `cut`: blocked by a partition.
 * - `held-back`: never released by an adversary.
 * - `discarded`: it arrived when the server or incarnation that it was meant for was not running.
 * - `in-flight`: still in flight when the run ended.
 */
export type MessageOutcome = 'delivered' | 'discarded' | 'lost' | 'cut' | 'held-back' | 'in-flight';

export interface MessageFate {
  readonly outcome: MessageOutcome;
  /** The number of arrivals after the first. */
  readonly repeats: number;
  /** Whether a later message on the same link arrived before its first arrival. */
  readonly overtaken: boolean;
}

/** Returns the outcome of every message, indexed by message number. */
export function fatesOf(recording: Recording): MessageFate[] {
  const overtaken = overtakenIn(recording);
  const breaks = lastBreaksIn(recording);
  return recording.messages.map((message) => ({
    outcome: outcomeOf(recording, message, breaks),
    repeats: Math.max(0, message.arrivals.length - 1),
    overtaken: overtaken.has(message.number),
  }));
}

function outcomeOf(
  { events }: Recording,
  { arrivals, fate, from, to, sentIn }: RunMessage,
  breaks: ReadonlyMap<string, number>,
): MessageOutcome {
  if (arrivals.length > 0) {
    return arrivals.some((number) => events[number]!.discarded === null)
      ? 'delivered'
      : 'discarded';
  }
  if (sentIn < (breaks.get(pairOf(from, to)) ?? -1)) return 'lost';
  return fate === 'lost' || fate === 'cut' || fate === 'held-back' ? fate : 'in-flight';
}

/** Maps each pair of servers to the last event in which their connection broke. */
function lastBreaksIn({ events }: Recording): ReadonlyMap<string, number> {
  const breaks = new Map<string, number>();
  for (const { notes, number } of events) {
    for (const note of notes) {
      if (note.kind === 'disconnected') breaks.set(pairOf(note.node, note.other), number);
    }
  }
  return breaks;
}

function pairOf(one: PeerId, other: PeerId): string {
  return one < other ? `${one} ${other}` : `${other} ${one}`;
}

/** Returns the messages that arrived after a later message on the same link. */
function overtakenIn({ events, messages, size }: Recording): ReadonlySet<number> {
  const overtaken = new Set<number>();
  /** For each link, the newest message that has arrived. */
  const newest = new Int32Array((size + 1) * (size + 1)).fill(-1);
  for (const { message, from, node, number } of events) {
    if (message < 0) continue;
    const link = from * (size + 1) + node;
    if (messages[message]!.arrivals[0] === number && newest[link]! > message) {
      overtaken.add(message);
    }
    newest[link] = Math.max(newest[link]!, message);
  }
  return overtaken;
}
