/**
 * Reads the snapshots that a class sends, and the replies to them. No trial run has a snapshot, so each
 * such message is verified by itself, against what its server has stored. One that cannot be verified
 * claims nothing.
 */
import { NONE, type PeerId } from '../../contract/index.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import { isObject, leavesOf, type Leaf } from './fields.ts';
import {
  isLike,
  numberOf,
  sumIn,
  type ClassMessage,
  type Outgoing,
  type Vocabulary,
} from './messages.ts';
import type { Storage } from './storage.ts';

/** A transport may wrap the data of a snapshot in this many objects. */
const MAX_DEPTH = 4;

export class SnapshotMessages {
  private readonly vocabulary: Vocabulary;
  private readonly storage: Storage;
  /** The last snapshot that this incarnation has received from each server. */
  private readonly latest = new Map<PeerId, ClassMessage>();
  /** The indices at which all received snapshots end. */
  private readonly offered = new Set<number>();
  /** For each received snapshot, the index of the one that was stored when it arrived. */
  private readonly storedBefore = new WeakMap<ClassMessage, number>();

  constructor(vocabulary: Vocabulary, storage: Storage) {
    this.vocabulary = vocabulary;
    this.storage = storage;
  }

  received(from: PeerId, message: ClassMessage): void {
    this.latest.set(from, message);
    if (message.snapshot !== undefined) this.offered.add(message.snapshot.index);
    this.storedBefore.set(message, this.storage.log.snapshotIndex);
  }

  hasReceivedFrom(server: PeerId): boolean {
    return this.latest.has(server);
  }

  /**
   * If a message names the index and the term of the stored snapshot, its remaining field that is named like
   * the term of an append is the term that its sender claims to lead.
   */
  readRequest(message: ClassMessage): ClassMessage {
    const { vocabulary, storage } = this;
    const { snapshotIndex, snapshotTerm } = storage.log;
    const leaves = leavesOf(message.body);
    const appends = vocabulary.readingsOf('AppendEntries');
    const field = leaves.find((leaf) => appends.some(({ term }) => isLike(leaf, term)));
    const others = leaves.filter((leaf) => leaf !== field);
    const leads = numberOf(field?.value);
    const isStored =
      snapshotIndex > 0 && mentions(others, snapshotIndex) && mentions(others, snapshotTerm);
    if (!isStored || !Number.isSafeInteger(leads) || leads <= 0) return message;
    // A flag that is false, such as `done`, may announce further parts.
    const isWhole = holds(message.body, storage.snapshot?.data) && !leaves.some(isFalse);
    const snapshot = { index: snapshotIndex, term: snapshotTerm, isWhole };
    return { ...message, claims: { term: 0, leads }, snapshot };
  }

  /** `term` is that of the replying server. A reply in another term than its request's acknowledges nothing. */
  readReply(message: ClassMessage, { to, request }: Outgoing, term: number): ClassMessage {
    const offer = request ?? this.latest.get(to);
    if (offer?.claims?.leads !== term) return message;
    const leaves = leavesOf(message.body);
    const match = this.acknowledgedBy(message.body, offer, term);
    if (match === 0 || (request === null && !this.namesOnly(leaves, match))) return message;
    return { ...message, claims: { term, vote: NONE, match } };
  }

  /**
   * Returns the index that the reply `body` acknowledges, or 0. The paper's reply has only a
   * term, and the same reply may confirm one part of many. Unless it accepts a whole snapshot, it
   * therefore acknowledges only one that its server has written since the request arrived.
   */
  private acknowledgedBy(body: unknown, offer: ClassMessage, term: number): number {
    const reply = leavesOf(body);
    const readings = this.vocabulary.readingsOf('AppendEntriesReply');
    const verdicts = readings.flatMap(({ consent }) =>
      reply
        .filter((leaf) => isLike(leaf, consent?.path))
        .map(({ value }) => value === consent!.value),
    );
    const consents = verdicts.length > 0 && verdicts.every(Boolean);
    if (consents && offer.snapshot?.isWhole) return offer.snapshot.index;
    // Without a flag, a reply may name the index in the field with which it acknowledges an append.
    const namesIndex = readings.some(
      ({ index }) => index !== null && sumIn(body, index) === offer.snapshot?.index,
    );
    const isPlain = verdicts.length === 0 && mentions(reply, term) && !reply.some(isFalse);
    if (isPlain && namesIndex && offer.snapshot?.isWhole) return offer.snapshot.index;
    const { snapshotIndex } = this.storage.log;
    const isWritten =
      snapshotIndex > (this.storedBefore.get(offer) ?? Infinity) &&
      mentions(leavesOf(offer.body), snapshotIndex);
    return (consents || isPlain) && isWritten ? snapshotIndex : 0;
  }

  /** A one-way reply may answer an earlier snapshot, and any of its numbers may equal `index` by chance. */
  private namesOnly(reply: readonly Leaf[], index: number): boolean {
    const isEarlier = (each: number): boolean => each < index && mentions(reply, each);
    return mentions(reply, index) && ![...this.offered].some(isEarlier);
  }
}

function mentions(leaves: readonly Leaf[], number: number): boolean {
  return leaves.some(({ value }) => numberOf(value) === number);
}

function isFalse({ value }: Leaf): boolean {
  return value === false;
}

/** Whether `data` is a field of `body`, at any depth up to the limit. Absent data is in no message. */
function holds(body: unknown, data: unknown, depth = MAX_DEPTH): boolean {
  if (!isObject(body) || depth === 0 || data === null || data === undefined) return false;
  const fields = Object.values(body);
  return (
    fields.some((field) => sameCommand(field, data)) ||
    fields.some((field) => holds(field, data, depth - 1))
  );
}
