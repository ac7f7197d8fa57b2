/**
 * A cluster state, stored as the interned numbers of its parts. It holds everything that determines
 * future behavior:
 *
 * - For each running server: the peer state, the disk with its pending writes, the messages held
 *   for a write, the running timers, the service, and the log that it believes it has written.
 *   For a server that is down: the disk.
 * - The messages in flight, and whether their sender and receiver incarnations are still current,
 *   because some replies reach only the incarnation that sent the request.
 * - The whole ledger. Invariants compare events with its history of votes, entries and leaders, so
 *   paths with equal servers but different histories must not be merged. Besides the ledger,
 *   invariants read only the current state of running servers and the disks of the others.
 * - The part of each bound that has been used.
 *
 * Counters that only name a random draw or an instant are omitted, because runs of decisions use no
 * randomness and peers see no clock. The current incarnation is renamed to 1 and earlier ones to 0.
 */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import type { Ledger } from '../../sim/check/ledger.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import type { Disk } from '../../sim/node/disk.ts';
import { ANY_INCARNATION } from '../../sim/node/events.ts';
import type { LogImage } from '../../sim/node/log-image.ts';
import type { Node } from '../../sim/node/node.ts';
import { savedState } from '../../sim/peer/mutable/replaying-peer.ts';
import type { Timers } from '../../sim/node/timers.ts';
import { canonical, canonicalState } from './canonical.ts';

/** The canonical numbers of a server's current incarnation and of all earlier ones. */
export const PRESENT = 1;
export const GONE = 0;

export interface State {
  /** The numbers of the servers n1, n2, ... */
  readonly nodes: readonly number[];
  readonly ledger: number;
  /** The messages in flight, in ascending order. Equal messages have equal numbers. */
  readonly messages: readonly number[];
  /** The delivered messages that may be duplicated, in ascending order, without repeats. */
  readonly arrived: readonly number[];
  readonly crashes: number;
  readonly proposals: number;
  readonly timeouts: number;
  /** If servers are interchangeable, the highest id at which anything has happened. */
  readonly touched: number;
}

/** A message in flight. */
export interface InFlightMessage<M extends PeerMessage> extends Omit<
  Envelope<M>,
  'nth' | 'number'
> {
  /** PRESENT if it answers that incarnation of its receiver, or ANY_INCARNATION. */
  readonly incarnation: number;
  /** PRESENT or GONE. */
  readonly fromIncarnation: number;
}

/** Equal states have equal keys. */
export function keyOf(state: State): string {
  const { nodes, ledger, messages, arrived, crashes, proposals, timeouts, touched } = state;
  const bounds = `${crashes},${proposals},${timeouts},${touched}`;
  return `${nodes.join()};${ledger};${messages.join()};${arrived.join()};${bounds}`;
}

/** The inverse of {@link keyOf}. */
export function stateOf(key: string): State {
  const [nodes = [], [ledger] = [], messages = [], arrived = [], bounds = []] = key
    .split(';')
    .map((part) => (part === '' ? [] : part.split(',').map(Number)));
  const [crashes, proposals, timeouts, touched] = bounds;
  return {
    nodes,
    ledger: ledger!,
    messages,
    arrived,
    crashes: crashes!,
    proposals: proposals!,
    timeouts: timeouts!,
    touched: touched!,
  };
}

export function messageText<M extends PeerMessage>(travelling: InFlightMessage<M>): string {
  const { from, to, incarnation, fromIncarnation, message, heard } = travelling;
  return `${from}>${to} ${incarnation} ${fromIncarnation} ${canonicalState(message)}${heardText(heard)}`;
}

/** Read Quorum depends on the vector clocks, which exist only once a read has begun. */
function heardText(heard: Envelope['heard']): string {
  return heard === undefined ? '' : ` heard ${heard.join()}`;
}

/**
 * Until a client has an answer, all operations are concurrent, so the order in which they began
 * does not distinguish states. Neither does `lateReplyTo`, which only adds a note to a violation.
 */
export function ledgerText(ledger: Ledger): string {
  const operations = ledger.history?.operations ?? [];
  const isAnswered = operations.some(({ output }) => output !== undefined);
  const history = isAnswered ? operations : null;
  return canonical(Object.assign({}, ledger, { history, lateReplyTo: null }));
}

export function nodeText(node: Node): string {
  const { timers } = node;
  const stored = diskText(node.disk) + heardText(node.heard);
  if (!node.up) return `${node.id} down ${stored}`;
  const running: string[] = [];
  timers.names.forEach((name, slot) => {
    if (timers.isRunning(slot)) running.push(timers.isPrompt(slot) ? `${name}!` : name);
  });
  return [
    node.id,
    canonicalState(savedState(node.state)),
    logText(node.memory),
    stored,
    canonicalState(node.held),
    node.open.map(({ id }) => id).join(),
    // Most peers serve no reads.
    ...(node.reads.length + node.accepted.length === 0
      ? []
      : [canonicalState(node.reads), canonicalState(node.accepted)]),
    node.issuedToken,
    node.handedIndex,
    running.sort().join(),
    ...leaseTexts(timers),
    // The machine is the same everywhere, and its last reply has been checked already.
    canonical(Object.assign({}, node.service, { machine: null, lastReply: null })),
  ].join(' ');
}

/** Serializes what determines the expiry of each running lease. Empty without leases. */
function leaseTexts(timers: Timers): string[] {
  return timers.leases
    .filter(({ slot }) => timers.isRunning(slot))
    .map(({ slot, maxUs, outlastedBy, elapsedUs, provable, isOver }) => {
      const age = `${elapsedUs}${canonical(provable)}`;
      // A server that owes ticks differs by how many.
      const state = isOver && !timers.isTick(slot) ? 'over' : `${outlastedBy.join()} ${age}`;
      return `${timers.names[slot]} ${maxUs} ${state}`;
    })
    .sort();
}

function diskText(disk: Disk): string {
  const { term, votedFor, snapshot, log, blobs, durableToken } = disk;
  const kept = `${disk.commitIndex ?? ''}/${disk.trailing.length}`;
  const files = blobs.size === 0 ? kept : `${kept}${canonicalState(blobs)}`;
  const durable = `${term} ${votedFor} ${canonicalState(snapshot)} ${logText(log)} ${files} ${durableToken}`;
  if (disk.pendingWrites === 0) return durable;
  // The completion time and the write count matter only in timed runs.
  const copy = disk.clone();
  copy.lastCompletionUs = 0;
  copy.writes = 0;
  copy.refusedToken = 0;
  return `${durable} ${canonical(copy)}`;
}

function logText({
  snapshotIndex,
  snapshotTerm,
  entries,
  lastIndex,
  sharedIndex,
}: LogImage): string {
  let text = `${snapshotIndex}/${snapshotTerm}`;
  if (sharedIndex < lastIndex) text += `<${sharedIndex}`;
  for (const entry of entries) text += canonicalState(entry);
  return text;
}

/**
 * Marks the node's held replies to `to` as addressed to a crashed incarnation. Returns whether
 * there were any.
 */
export function orphanHeldReplies(node: Node, to: PeerId): boolean {
  const isAnswer = (each: { readonly to: PeerId; readonly incarnation: number }): boolean =>
    each.to === to && each.incarnation === PRESENT;
  if (!node.held.some(isAnswer)) return false;
  node.held = node.held.map((each) => (isAnswer(each) ? { ...each, incarnation: GONE } : each));
  return true;
}

/** Whether a message can still be handled when it arrives. */
export function isDeliverable(incarnation: number): boolean {
  return incarnation === ANY_INCARNATION || incarnation === PRESENT;
}
