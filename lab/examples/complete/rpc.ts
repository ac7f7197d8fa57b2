/** The RPC arguments and results of figures 2 and 13, with the paper's field names. */
import type { Entry } from './log.ts';

export interface RequestVoteArgs {
  readonly term: number;
  readonly candidateId: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

export interface RequestVoteReply {
  readonly term: number;
  readonly voteGranted: boolean;
}

export interface AppendEntriesArgs {
  readonly term: number;
  readonly leaderId: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  readonly leaderCommit: number;
}

export interface AppendEntriesReply {
  readonly term: number;
  readonly success: boolean;
  /** After a mismatch, the index to retry from. It skips a whole term at once (end of §5.3). */
  readonly conflictIndex: number;
}

/** The snapshot is sent in one piece, so `offset` and `done` of figure 13 are not needed. */
export interface InstallSnapshotArgs {
  readonly term: number;
  readonly leaderId: number;
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  readonly data: Uint8Array;
}

export interface InstallSnapshotReply {
  readonly term: number;
}
