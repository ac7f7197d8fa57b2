/** The decisions behind the {@link EXTENSIONS} and behind membership changes, for the same use as those of figure 2. */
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

/** Servers of which a decision needs a majority. */
export type Group = readonly PeerId[];

export interface ModernRules {
  /** Which extensions are on. */
  readonly extensionsOf: (config: PeerConfig) => Extensions;

  /** The groups whose majorities elect a leader: the voters, and during a joint change the old voters as well (Dissertation §4.3). */
  readonly groupsToWin: (configuration: Configuration) => readonly Group[];
  /** The groups whose majorities commit an entry; the same. */
  readonly groupsToCommit: (configuration: Configuration, leader: PeerId) => readonly Group[];
  /**
   * Whether a server may stand for election: if it votes by one of the configurations that may count. While the newest is
   * not known to be committed, the one before it may: whoever the change removes can be the only one that can win
   * (Dissertation §4.2.2).
   */
  readonly mayStand: (configurations: readonly Configuration[], id: PeerId) => boolean;

  /** Whether a server takes part in a pre-vote of `requestTerm`: whoever it hears from has a chance to lead. */
  readonly isPreVoteCurrent: (requestTerm: number, term: number) => boolean;
  /** Whether a server that hears from a leader ignores a candidate (Dissertation §4.2.3). */
  readonly ignoresCandidate: (hearsLeader: boolean, isTransfer: boolean) => boolean;
  /** Whether the target of a transfer has all that the leader has (Dissertation §3.10). */
  readonly isCaughtUp: (matchIndex: number, lastIndex: number) => boolean;

  /**
   * Whether a leader knows what its predecessors committed: once an entry of its own term is committed, and `committedTerm` is
   * that of the newest one (Dissertation §6.4).
   */
  readonly isReadable: (committedTerm: number, term: number) => boolean;
  /** How many of `peers` servers must confirm that a leader leads before it lets clients read (Dissertation §6.4). */
  readonly quorumToRead: (peers: number) => number;
  /**
   * How long a lease lasts that rests on promises of `promiseUs`. The leader's clock may be the slowest that there is, and a
   * follower's the fastest: both stray by `driftPpm` at most (Dissertation §6.4.1).
   */
  readonly leaseUs: (promiseUs: number, driftPpm: number) => number;
  /** Whether a server that starts in `term` may have promised something before it crashed (tikv/tikv#15035). */
  readonly mayHavePromised: (term: number) => boolean;
  /** Whether a leader that hands over gives up its lease: its successor needs no majority that waits. */
  readonly forgoesLease: () => boolean;

  /** LeaseGuard: whether `untilUs` has passed, for sure (arXiv 2512.15659). */
  readonly isLeaseOver: (clock: Clock, untilUs: number) => boolean;
  /** The same: whether it has not, for sure. */
  readonly isLeaseOn: (clock: Clock, untilUs: number) => boolean;
  /** The same: how long a predecessor may read by an entry. The entry says so, whatever this server is configured with. */
  readonly inheritedLeaseUs: (entryUs: number, configuredUs: number) => number;
  /** The same: whether a new leader knows all that its predecessor may have committed. What is behind `commitIndex` is in limbo. */
  readonly mayInherit: (commitIndex: number, inheritedIndex: number) => boolean;

  /** Whether the newest configuration, that of `index`, may be replaced: it is committed (Dissertation §4.1). */
  readonly isChangeOver: (index: number, commitIndex: number) => boolean;
  /**
   * Whether a leader may change the voters: once an entry of its own term is committed, and `committedTerm` is that of the
   * newest one (D. Ongaro, raft-dev, 10 July 2015).
   */
  readonly mayReconfigure: (committedTerm: number, term: number) => boolean;
  /** Whether a leader ends a joint change that began in `jointTerm`: any leader does (etcd-io/etcd#12136). */
  readonly mayLeaveJoint: (jointTerm: number, term: number) => boolean;
  /** Whether the configuration of `index` is gone with the entries behind `after`. */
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
