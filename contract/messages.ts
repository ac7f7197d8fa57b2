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
}
