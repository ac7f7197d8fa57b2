/** What the simulator needs to know about a message, whatever the protocol. */
import type { PeerId } from './log.ts';

/** A message between peers: immutable plain data with a `type` that names it in reports. */
export interface PeerMessage {
  readonly type: string;
}

/**
 * What a message asserts about its sender. The invariants check that these values are durable when
 * the message is sent, and that the sender never contradicts them.
 */
export interface Claims {
  /** The sender's term. A pre-vote for the next term claims the current one, or nothing. */
  readonly term: number;
  /** The sender's vote in `term`. If omitted or NONE, the message reveals no vote. */
  readonly vote?: PeerId;
  /**
   * The index up to which the sender holds the log of `term`'s leader. If omitted or 0, the message
   * acknowledges nothing.
   */
  readonly match?: number;
  /**
   * The term that the sender claims to lead, or 0 for none, as when a follower relays a snapshot.
   * Default: `term` for an append, a heartbeat, a snapshot or a kind named TimeoutNow, and otherwise 0.
   */
  readonly leads?: number;
}
