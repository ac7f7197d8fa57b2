/** The replaceable rules of the {@link EXTENSIONS} and of membership changes. See rules.ts. */
import {
  majorityOf,
  type Clock,
  type Configuration,
  type PeerConfig,
  type PeerId,
  type Snapshot,
} from '../../contract/index.ts';
import { configurationAt, isVoter, type Effective } from '../log/configuration.ts';
import type { RaftLog } from '../log/log.ts';
import { extensionsOf, type Extensions } from './extensions.ts';

/** A set of servers in which a decision needs a majority. */
export type Group = readonly PeerId[];

export interface ModernRules {
  /** Returns the enabled extensions. */
  readonly extensionsOf: (config: PeerConfig) => Extensions;

  /**
   * The groups whose majorities elect a leader: the voters and, in a joint configuration, the old
   * voters (Dissertation §4.3).
   */
  readonly groupsToWin: (configuration: Configuration) => readonly Group[];
  /** The groups whose majorities commit an entry; normally the same as `groupsToWin`. */
  readonly groupsToCommit: (configuration: Configuration, leader: PeerId) => readonly Group[];
  /**
   * Whether a server may start an election: it must be a voter in one of `configurations`. Until
   * the newest configuration is known to be committed, the previous one is included, because a
   * server being removed may be the only one that can win (Dissertation §4.2.2).
   */
  readonly mayStand: (configurations: readonly Configuration[], id: PeerId) => boolean;

  /** Whether a pre-vote request from `requestTerm` is current, so that its sender could win. */
  readonly isPreVoteCurrent: (requestTerm: number, term: number) => boolean;
  /** Whether a server that hears from a leader ignores a candidate (Dissertation §4.2.3). */
  readonly ignoresCandidate: (hearsLeader: boolean, isTransfer: boolean) => boolean;
  /** Whether the target of a transfer holds the leader's whole log (Dissertation §3.10). */
  readonly isCaughtUp: (matchIndex: number, lastIndex: number) => boolean;

  /**
   * Whether a leader knows all that its predecessors committed. It does once `committedTerm`, the
   * term of the last committed entry, is its own (Dissertation §6.4).
   */
  readonly isReadable: (committedTerm: number, term: number) => boolean;
  /** How many of `peers` servers must confirm the leadership before a read (Dissertation §6.4). */
  readonly quorumToRead: (peers: number) => number;
  /**
   * The length of a lease that is based on promises of `promiseUs`. It allows for the leader's
   * clock being slow and a follower's being fast, each by `driftPpm` (Dissertation §6.4.1).
   */
  readonly leaseUs: (promiseUs: number, driftPpm: number) => number;
  /** Whether a server that restarts in `term` may have granted a lease before (tikv/tikv#15035). */
  readonly mayHavePromised: (term: number) => boolean;
  /** Whether a leader gives up its lease in a transfer, whose target ignores promises. */
  readonly forgoesLease: () => boolean;

  /** LeaseGuard: whether `untilUs` has certainly passed (arXiv 2512.15659). */
  readonly isLeaseOver: (clock: Clock, untilUs: number) => boolean;
  /** LeaseGuard: whether `untilUs` is certainly still in the future. */
  readonly isLeaseOn: (clock: Clock, untilUs: number) => boolean;
  /** LeaseGuard: the length of an inherited lease. The entry's value overrides this server's. */
  readonly inheritedLeaseUs: (entryUs: number, configuredUs: number) => number;
  /**
   * LeaseGuard: whether a new leader knows all that its predecessor may have committed. Entries
   * after `commitIndex` are in limbo.
   */
  readonly mayInherit: (commitIndex: number, inheritedIndex: number) => boolean;

  /** Whether the configuration at `index` is committed and may be replaced (Dissertation §4.1). */
  readonly isChangeOver: (index: number, commitIndex: number) => boolean;
  /**
   * Whether a leader may change the voters. It may once `committedTerm`, the term of the last
   * committed entry, is its own (D. Ongaro, raft-dev, 10 July 2015).
   */
  readonly mayReconfigure: (committedTerm: number, term: number) => boolean;
  /** Whether a leader completes a joint change from `jointTerm`. Any must (etcd-io/etcd#12136). */
  readonly mayLeaveJoint: (jointTerm: number, term: number) => boolean;
  /** Whether truncating the log after index `after` removes the configuration at `index`. */
  readonly revertsConfiguration: (index: number, after: number) => boolean;
  /** The configuration that a server starts with: the newest on its disk. */
  readonly configurationOnDisk: (
    log: RaftLog,
    snapshot: Snapshot | null,
    bootstrap: Configuration,
  ) => Effective;
  /** The configuration that a snapshot carries, given the one in effect at its index. */
  readonly configurationInSnapshot: (
    asOf: Configuration,
    previous: Snapshot | null,
  ) => Configuration | undefined;
}

function groupsOf({ voters, outgoing }: Configuration): readonly Group[] {
  return outgoing.length === 0 ? [voters] : [voters, outgoing];
}

export const modernRules: ModernRules = {
  extensionsOf,

  groupsToWin: groupsOf,
  groupsToCommit: groupsOf,
  mayStand: (configurations, id) => configurations.some((each) => isVoter(each, id)),

  isPreVoteCurrent: (requestTerm, term) => requestTerm === term,
  ignoresCandidate: (hearsLeader, isTransfer) => hearsLeader && !isTransfer,
  isCaughtUp: (matchIndex, lastIndex) => matchIndex === lastIndex,

  isReadable: (committedTerm, term) => committedTerm === term,
  quorumToRead: majorityOf,
  leaseUs: (promiseUs, driftPpm) =>
    Math.floor((promiseUs * (1_000_000 - driftPpm)) / (1_000_000 + driftPpm)),
  mayHavePromised: (term) => term > 0,
  forgoesLease: () => true,
  isLeaseOver: ({ earliestUs }, untilUs) => earliestUs > untilUs,
  isLeaseOn: ({ latestUs }, untilUs) => latestUs < untilUs,
  inheritedLeaseUs: (entryUs) => entryUs,
  mayInherit: (commitIndex, inheritedIndex) => commitIndex === inheritedIndex,

  isChangeOver: (index, commitIndex) => index <= commitIndex,
  mayReconfigure: (committedTerm, term) => committedTerm === term,
  mayLeaveJoint: () => true,
  revertsConfiguration: (index, after) => index > after,
  configurationOnDisk: (log, snapshot, bootstrap) =>
    configurationAt(log.lastIndex, log, snapshot, bootstrap),
  configurationInSnapshot: (asOf) => asOf,
};
