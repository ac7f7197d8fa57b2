/**
 * The purposes of messages and timers, independent of their names. Coverage, search strategies and
 * diagrams rely on these meanings, so they also work for a Raft with different names, extra message
 * kinds, or one timer per lease round.
 */

/** The purposes that `Peer.kinds` can assign to a message kind. */
export const MESSAGE_MEANINGS = [
  /** A candidate asks for a vote in its term (Raft §5.2). */
  'vote request',
  'vote reply',
  /** A server asks whether it would win a vote, without raising its term (Ongaro's dissertation, §9.6). */
  'pre-vote request',
  'pre-vote reply',
  /** A leader sends entries (Raft §5.3). */
  'append',
  /** A leader asserts its leadership without sending entries. */
  'heartbeat',
  /** Answers an append or a heartbeat. */
  'append reply',
  /** A leader sends a snapshot (Raft §7). */
  'snapshot',
  'snapshot reply',
] as const;

export type MessageMeaning = (typeof MESSAGE_MEANINGS)[number];

/** The purposes that `Peer.timer` can assign to a timer. */
export const TIMER_MEANINGS = [
  /** The server has not heard from a leader for too long and starts an election. */
  'election',
  /** The leader is due to send heartbeats. */
  'heartbeat',
  /** The current instant has ended, and the peer sends what it batched during it. */
  'flush',
  /**
   * A lease expires, such as a leader's right to answer reads locally. This models a server that
   * reads its clock before it acts: an expired lease timer fires before any other event at that
   * server, even after a pause. Each lease round may use its own timer name.
   */
  'lease',
  /**
   * A periodic timer whose firings the peer counts, as with `Tick()` in etcd/raft. The peer sets it
   * again each time it fires. It replaces the election and heartbeat timers: untimed runs tick a
   * server until something happens, and that is one decision.
   */
  'tick',
] as const;

export type TimerMeaning = (typeof TIMER_MEANINGS)[number];

/** Returns a timer's default meaning: its name if that is in TIMER_MEANINGS, otherwise null. */
export function plainMeaning(timer: string): TimerMeaning | null {
  return TIMER_MEANINGS.find((meaning) => meaning === timer) ?? null;
}
