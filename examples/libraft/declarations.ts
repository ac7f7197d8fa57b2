/** What the simulator needs to know about libraft behind adapter.c. */
import type { Declarations } from 'raft-sim/host';

export interface Message {
  readonly type: string;
  readonly term: number;
  readonly vote_granted?: 0 | 1;
  readonly rejected?: number;
  readonly last_log_index?: number;
}

export const declarations: Declarations<Message> = {
  inputs: ['transfer'],
  design: ['pre-candidates', 'requested-snapshots', 'trailing-entries'],
  options: {
    preVote: { default: false, tries: [false, true] },
    snapshotThreshold: { default: 1_024, tries: [3, 16, 1_024] },
    snapshotTrailing: { default: 2_048, tries: [1, 4, 2_048] },
  },
  kinds: {
    RequestVote: 'vote request',
    RequestVoteResult: 'vote reply',
    PreVote: 'pre-vote request',
    PreVoteResult: 'pre-vote reply',
    AppendEntries: 'append',
    AppendEntriesResult: 'append reply',
    InstallSnapshot: 'snapshot',
    TimeoutNow: null,
  },
  claims({ type, term, vote_granted, rejected, last_log_index = 0 }, from, to) {
    if (type.startsWith('PreVote')) return null;
    return {
      term,
      vote: type === 'RequestVote' ? from : vote_granted === 1 ? to : 0,
      // The library's indices are one higher than the simulator's.
      match: rejected === 0 ? Math.max(0, last_log_index - 1) : 0,
    };
  },
};
