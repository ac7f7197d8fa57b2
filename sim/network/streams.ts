/**
 * The random streams of messages. Each kind on each link has its own stream, and a message uses the
 * n-th word of it. Removing a message therefore shifts no draw of another kind or link.
 */
import type { PeerId } from '../../contract/peer.ts';
import { draw, streamsNamed, type Seed } from '../random/choose.ts';
import { hashName, mix32 } from '../random/mix.ts';
import { int32s } from '../../lib/typed-arrays.ts';

/** The kinds of message of a peer; see `CompletePeer`. */
export interface Kinds {
  readonly messageKinds: readonly string[];
  readonly declaresKinds: boolean;
}

/** More undeclared kinds than this in one run suggest that the peer generates their names. */
const MAX_UNDECLARED = 64;

export class Streams {
  private readonly stride: number;
  private readonly links: number;
  private readonly kinds: Kinds;
  private readonly seed: Seed;
  /** The prefix of all keys. */
  private readonly prefix: number;
  /**
   * Indexed by kind, then by link, so that a new kind extends the arrays at the end. A key is 0
   * until its first use: most streams of a run stay unused.
   */
  private keys: Int32Array;
  private counts: Int32Array;
  /** The undeclared kinds of this run. The peer knows those of all runs in this process. */
  private undeclared: Set<number> | null;

  constructor(size: number, kinds: Kinds, seed: Seed) {
    this.stride = size + 1;
    this.links = this.stride * this.stride;
    this.kinds = kinds;
    this.seed = seed;
    this.prefix = streamsNamed(seed, 'message');
    this.counts = int32s(kinds.messageKinds.length * this.links);
    this.keys = int32s(this.counts.length);
    this.undeclared = kinds.declaresKinds ? null : new Set();
  }

  /** Whether messages of this kind may be sent. */
  admits(kind: number): boolean {
    const { undeclared } = this;
    if (undeclared === null || undeclared.has(kind)) return true;
    if (undeclared.size === MAX_UNDECLARED) return false;
    undeclared.add(kind);
    return true;
  }

  /**
   * Returns the position, from 1, of the next message of this kind on this link. Call it once per
   * message.
   */
  next(from: PeerId, to: PeerId, kind: number): number {
    const stream = this.stream(from, to, kind);
    if (stream >= this.counts.length) this.grow();
    return ++this.counts[stream]!;
  }

  /** Returns the random word that decides a message's outcome. */
  word(from: PeerId, to: PeerId, kind: number, nth: number): number {
    const stream = this.stream(from, to, kind);
    if (this.keys[stream] === 0) this.keys[stream] = this.keyOf(from, to, kind);
    return draw(this.keys[stream]!, nth - 1);
  }

  /** The key that `streamKey` would return. */
  private keyOf(from: PeerId, to: PeerId, kind: number): number {
    const { messageKinds, declaresKinds } = this.kinds;
    // The number of an undeclared kind depends on order of appearance, so hash its name.
    const word = declaresKinds ? kind : hashName(messageKinds[kind]!);
    return mix32(mix32(mix32(this.prefix, from), to), word);
  }

  clone(): Streams {
    const copy = new Streams(this.stride - 1, this.kinds, this.seed);
    copy.counts.set(this.counts);
    copy.keys.set(this.keys);
    copy.undeclared = this.undeclared && new Set(this.undeclared);
    return copy;
  }

  private stream(from: PeerId, to: PeerId, kind: number): number {
    return kind * this.links + from * this.stride + to;
  }

  /** Extends the arrays to cover all kinds known so far. */
  private grow(): void {
    const counts = int32s(this.kinds.messageKinds.length * this.links);
    counts.set(this.counts);
    this.counts = counts;
    this.keys = int32s(counts.length);
  }
}
