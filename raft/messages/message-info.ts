/** Describes messages to the simulator: their kinds, their claims and their text in traces. */
import {
  NONE,
  type Claims,
  type LogEntry,
  type MessageMeaning,
  type PeerId,
  type Snapshot,
} from '../../contract/index.ts';
import { unreachable } from '../../lib/unreachable.ts';
import { REFUSED, type RaftMessage } from './messages.ts';

/** An AppendEntries without entries is a separate kind, because faults target it separately. */
export const kinds = {
  RequestVote: 'vote request',
  RequestVoteReply: 'vote reply',
  AppendEntries: 'append',
  Heartbeat: 'heartbeat',
  AppendEntriesReply: 'append reply',
  InstallSnapshot: 'snapshot',
  InstallSnapshotReply: 'snapshot reply',
} as const satisfies Record<string, MessageMeaning>;

/** The message kinds of the modern Raft. */
export const modernKinds = {
  ...kinds,
  PreVote: 'pre-vote request',
  PreVoteReply: 'pre-vote reply',
  TimeoutNow: null,
  ReadIndex: null,
  ReadIndexReply: null,
} as const satisfies Record<string, MessageMeaning | null>;

/** Which of {@link modernKinds} a message is. */
export function kind(message: RaftMessage): keyof typeof modernKinds {
  return message.type === 'AppendEntries' && message.entries.length === 0
    ? 'Heartbeat'
    : message.type;
}

/**
 * A message claims a vote if it grants one or requests one, since a candidate votes for itself.
 * Only acknowledgements claim a match index; a conflict hint proves nothing.
 */
export function claims(message: RaftMessage, from: PeerId, to: PeerId): Claims {
  const { term } = message;
  switch (message.type) {
    case 'RequestVote':
      return { term, vote: from, match: 0 };
    case 'RequestVoteReply':
      return { term, vote: message.voteGranted ? to : NONE, match: 0 };
    case 'AppendEntriesReply':
      return { term, vote: NONE, match: message.success ? message.matchIndex : 0 };
    case 'InstallSnapshotReply':
      return { term, vote: NONE, match: message.matchIndex };
    case 'AppendEntries':
    case 'InstallSnapshot':
    case 'PreVote':
    case 'PreVoteReply':
    case 'TimeoutNow':
    case 'ReadIndex':
    case 'ReadIndexReply':
      return { term, vote: NONE, match: 0 };
    default:
      return unreachable(message);
  }
}

/**
 * Formats a message as one line. Log positions are written as index/term, and entries of one term
 * are folded into a range: `AppendEntries t3 prev 5/2 [6-8/3] c4`.
 */
export function describe(message: RaftMessage): string {
  const head = `${kind(message)} t${message.term}`;
  switch (message.type) {
    case 'RequestVote': {
      const end = `${head} last ${message.lastLogIndex}/${message.lastLogTerm}`;
      return message.transfer ? `${end} for a transfer` : end;
    }
    case 'PreVote':
      return `${head} last ${message.lastLogIndex}/${message.lastLogTerm}`;
    case 'RequestVoteReply':
      return `${head} ${message.voteGranted ? 'granted' : 'denied'}`;
    case 'PreVoteReply':
      return `${head} ${message.granted ? 'granted' : 'denied'}`;
    case 'TimeoutNow':
      return head;
    case 'ReadIndex':
      return `${head} for ${message.id}`;
    case 'ReadIndexReply':
      return `${head} ${message.id} ${message.index === REFUSED ? 'refused' : `from ${message.index} on`}`;
    case 'AppendEntries': {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
      const runs = entries.length > 0 ? ` [${describeRuns(prevLogIndex + 1, entries)}]` : '';
      return `${head} prev ${prevLogIndex}/${prevLogTerm}${runs} c${leaderCommit}${roundOf(message)}`;
    }
    case 'AppendEntriesReply':
      if (message.success) {
        const promise = message.isPromise ? ', promises' : '';
        return `${head} match ${message.matchIndex}${roundOf(message)}${promise}`;
      }
      if (message.rejectedIndex === 0) return `${head} outdated`;
      return `${head} rejects ${message.rejectedIndex}, conflict ${message.conflictIndex}/${message.conflictTerm}${roundOf(message)}`;
    case 'InstallSnapshot':
      return `${head} last ${message.snapshot.index}/${message.snapshot.term}${describeVoters(message.snapshot)}`;
    case 'InstallSnapshotReply':
      return `${head} match ${message.matchIndex}`;
    default:
      return unreachable(message);
  }
}

function roundOf({ round = 0 }: { readonly round?: number }): string {
  return round === 0 ? '' : ` round ${round}`;
}

/** A snapshot carries a configuration only if that is not the cluster's initial one. */
function describeVoters({ configuration }: Snapshot): string {
  if (configuration === undefined) return '';
  return ` config ${configuration.voters.map((id) => `n${id}`).join(' ')}`;
}

function describeRuns(first: number, entries: readonly LogEntry[]): string {
  const runs: string[] = [];
  let start = 0;
  for (let end = 1; end <= entries.length; end++) {
    const term = entries[start]!.term;
    if (end < entries.length && entries[end]!.term === term) continue;
    const last = end - 1;
    runs.push(
      start === last ? `${first + start}/${term}` : `${first + start}-${first + last}/${term}`,
    );
    start = end;
  }
  return runs.join(' ');
}
