/** Messages of Raft's figure 2 as etcd/raft names and fills them. */
import { NONE, type PeerId, type PeerMessage } from '../../../contract/peer.ts';

/** `msg` of a line. Ids are decimal strings; "0" is nobody. */
export interface EtcdMessage {
  readonly type: 'MsgVote' | 'MsgVoteResp' | 'MsgApp' | 'MsgAppResp' | 'MsgSnap';
  readonly term: number;
  readonly from: string;
  readonly to: string;
  /** How many; of a snapshot, the index of its last one. */
  readonly entries: number;
  readonly logTerm: number;
  readonly index: number;
  readonly commit: number;
  readonly vote: string;
  readonly reject: boolean;
  readonly rejectHint: number;
}

/** What follows Send and Receive in the name of an event. */
export const EVENT_OF = {
  MsgVote: 'RequestVoteRequest',
  MsgVoteResp: 'RequestVoteResponse',
  MsgApp: 'AppendEntriesRequest',
  MsgAppResp: 'AppendEntriesResponse',
  MsgSnap: 'AppendEntriesRequest',
} as const satisfies Record<EtcdMessage['type'], string>;

type Fields = Pick<EtcdMessage, 'type'> & Partial<EtcdMessage>;

export function etcdMessage(from: PeerId, to: PeerId, { type, ...fields }: Fields): EtcdMessage {
  return {
    type,
    term: 0,
    from: String(from),
    to: String(to),
    entries: 0,
    logTerm: 0,
    index: 0,
    commit: 0,
    vote: String(NONE),
    reject: false,
    rejectHint: 0,
    ...fields,
  };
}

/**
 * A message of a peer whose messages have the fields of ours (raft/messages/messages.ts); null for any other. `commit` is
 * what its sender knows to be committed, by the lines so far.
 */
export function translated(
  from: PeerId,
  to: PeerId,
  message: PeerMessage,
  commit: number,
): EtcdMessage | null {
  const fields = fieldsOf(message as PeerMessage & Readonly<Record<string, unknown>>, commit);
  return fields === null ? null : etcdMessage(from, to, fields);
}

function fieldsOf(
  message: PeerMessage & Readonly<Record<string, unknown>>,
  commit: number,
): Fields | null {
  const number = (name: string): number => Number(message[name] ?? 0);
  const term = number('term');
  switch (message.type) {
    case 'RequestVote':
      return {
        type: 'MsgVote',
        term,
        index: number('lastLogIndex'),
        logTerm: number('lastLogTerm'),
      };
    case 'RequestVoteReply':
      return { type: 'MsgVoteResp', term, reject: message['voteGranted'] !== true };
    case 'AppendEntries': {
      const entries = (message['entries'] as readonly unknown[]).length;
      const index = number('prevLogIndex');
      // A heartbeat of ours vouches for a place in the log, which an empty MsgApp does and a MsgHeartbeat does not.
      return {
        type: 'MsgApp',
        term,
        entries,
        index,
        logTerm: number('prevLogTerm'),
        commit: Math.min(commit, index + entries),
      };
    }
    case 'AppendEntriesReply':
      return message['success'] === true
        ? { type: 'MsgAppResp', term, index: number('matchIndex') }
        : {
            type: 'MsgAppResp',
            term,
            index: number('rejectedIndex'),
            reject: true,
            rejectHint: number('conflictIndex'),
          };
    case 'InstallSnapshot':
      return {
        type: 'MsgSnap',
        term,
        entries: (message['snapshot'] as { readonly index: number }).index,
      };
    case 'InstallSnapshotReply':
      return { type: 'MsgAppResp', term, index: number('matchIndex') };
    default:
      return null;
  }
}
