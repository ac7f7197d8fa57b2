/**
 * Common extensions to figure 2 of the Raft paper, each enabled by a peer option. With all of them
 * off, a peer behaves exactly as the figure specifies.
 */
import type { OptionSpecs, PeerConfig } from '../../contract/index.ts';

/** The options of the modern Raft, in the form that `Peer.options` expects. */
export const EXTENSIONS = {
  /** A server asks whether it would win before it raises its term (Dissertation §9.6). */
  preVote: { default: true, tries: [true, false] },
  /**
   * A leader that hears from no majority steps down, and servers that hear from a leader ignore candidates (Dissertation
   * §6.2, §4.2.3).
   */
  checkQuorum: { default: true, tries: [true, false] },
  /** Every change of voters uses a joint configuration, even for one voter (Dissertation §4.3). */
  alwaysJoint: { default: false, tries: [false, true] },
  /** Leader and follower both skip the terms in which they cannot agree (etcd-io/etcd#11964). */
  fastBacktracking: { default: true, tries: [true, false] },
  /** A server that is the only voter starts an election as soon as it starts. */
  electsItself: { default: true, tries: [true, false] },
  /** Followers serve reads after getting a read index from the leader (Dissertation §6.4). */
  followerReads: { default: true, tries: [true, false] },
  /** A leader that holds a lease answers reads without a round of heartbeats (Dissertation §6.4.1). */
  leaseReads: { default: false, tries: [false, true] },
  /**
   * The maximum size of the commands in one AppendEntries, which may always hold one entry
   * (MaxSizePerMsg in etcd/raft). 0 means no limit.
   */
  maxBytesPerMessage: { default: 0, tries: [0, 0, 20, 100] },
  /**
   * A leader pauses sending to a follower while this many bytes of commands are in flight
   * (MaxInflightBytes in etcd/raft). 0 means no limit.
   */
  maxInflightBytes: { default: 0, tries: [0, 0, 20, 100] },
} as const satisfies OptionSpecs;

type Specs = typeof EXTENSIONS;

export type Extensions = {
  readonly [Name in keyof Specs]: Specs[Name]['default'] extends boolean ? boolean : number;
};

/** Raft as in figure 2. */
export const FIGURE_2: Extensions = {
  preVote: false,
  checkQuorum: false,
  alwaysJoint: false,
  fastBacktracking: false,
  electsItself: false,
  followerReads: false,
  leaseReads: false,
  maxBytesPerMessage: 0,
  maxInflightBytes: 0,
};

/** Returns a server's extensions. The simulator sets either all options or none. */
export function extensionsOf({ options }: PeerConfig): Extensions {
  return options === undefined ? FIGURE_2 : (options as Extensions);
}
