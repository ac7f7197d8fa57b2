/**
 * The random streams of messages. Each kind on each link has its own stream, and a message uses the
 * n-th word of it. Removing a message therefore shifts no draw of another kind or link.
 */
import type { PeerId } from '../../contract/peer.ts';
import { draw, streamsNamed, type Seed } from '../random/choose.ts';
import { hashName, mix32 } from '../random/mix.ts';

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
  /** Indexed by kind, then by link, so that a new kind extends the arrays at the end. */
  private keys: Int32Array = new Int32Array(0);
  private counts: Int32Array = new Int32Array(0);
  /** The undeclared kinds of this run. The peer knows those of all runs in this process. */
  private undeclared = new Set<number>();

  constructor(size: number, kinds: Kinds, seed: Seed) {
    this.stride = size + 1;
    this.links = this.stride * this.stride;
    this.kinds = kinds;
    this.seed = seed;
    this.grow();
  }

  /** Whether messages of this kind may be sent. */
  admits(kind: number): boolean {
    const { undeclared } = this;
    if (this.kinds.declaresKinds || undeclared.has(kind)) return true;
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
    return draw(this.keys[this.stream(from, to, kind)]!, nth - 1);
  }

  clone(): Streams {
    const copy = new Streams(this.stride - 1, this.kinds, this.seed);
    copy.counts.set(this.counts);
    copy.undeclared = new Set(this.undeclared);
    return copy;
  }

  private stream(from: PeerId, to: PeerId, kind: number): number {
    return kind * this.links + from * this.stride + to;
  }

  /** Extends the arrays to cover all kinds known so far. */
  private grow(): void {
    const { links, stride } = this;
    const { messageKinds, declaresKinds } = this.kinds;
    const counts = new Int32Array(messageKinds.length * links);
    counts.set(this.counts);
    this.counts = counts;
    this.keys = new Int32Array(counts.length);
    // These are the keys that streamKey would return, with the common prefix hashed once.
    const messages = streamsNamed(this.seed, 'message');
    messageKinds.forEach((name, kind) => {
      // The number of an undeclared kind depends on order of appearance, so hash its name.
      const word = declaresKinds ? kind : hashName(name);
      for (let from = 1; from < stride; from++) {
        const sender = mix32(messages, from);
        for (let to = 1; to < stride; to++) {
          this.keys[this.stream(from, to, kind)] = mix32(mix32(sender, to), word);
        }
      }
    });
  }
}
