/** What the messages of etcd/raft mean, claim and look like in reports. */
import { NONE, type Claims, type MessageMeaning, type PeerId } from '../../contract/index.ts';

/** A `raftpb.Message`. Fields that are zero or false are absent. */
export interface EtcdMessage {
  /** The name of its `MessageType`, such as `MsgApp`. */
  readonly type: string;
  /** 0 in a forwarded proposal or read. */
  readonly term: number;
  readonly index?: number;
  readonly logTerm?: number;
  readonly commit?: number;
  readonly reject?: true;
  /** The number of entries. */
  readonly entries?: number;
  readonly snapshotIndex?: number;
  readonly snapshotTerm?: number;
  /** The sender has not stored `term`, and need not have. */
  readonly unsynced?: true;
  /** The context of a read, or `CampaignTransfer`. */
  readonly context?: string;
  /** The whole message as a protocol buffer in base64. The receiver reads only this. */
  readonly wire: string;
}

export const KINDS: Readonly<Record<string, MessageMeaning | null>> = {
  MsgVote: 'vote request',
  MsgVoteResp: 'vote reply',
  MsgPreVote: 'pre-vote request',
  MsgPreVoteResp: 'pre-vote reply',
  MsgApp: 'append',
  MsgAppResp: 'append reply',
  MsgHeartbeat: 'heartbeat',
  MsgHeartbeatResp: 'append reply',
  MsgSnap: 'snapshot',
  MsgProp: null,
  MsgReadIndex: null,
  MsgReadIndexResp: null,
  MsgTransferLeader: null,
  MsgTimeoutNow: null,
};

export function claims(message: EtcdMessage, from: PeerId, to: PeerId): Claims | null {
  const { type, term, reject = false, index = 0 } = message;
  // A pre-vote and its grant carry a term that the sender has not entered.
  if (term === 0 || type === 'MsgPreVote' || (type === 'MsgPreVoteResp' && !reject)) return null;
  if (message.unsynced) return null;
  const vote = type === 'MsgVote' ? from : type === 'MsgVoteResp' && !reject ? to : NONE;
  return { term, vote, match: type === 'MsgAppResp' && !reject ? index : 0 };
}

/** Omits the encoded form, which repeats the other fields. */
export function contentOf(message: object): object {
  return { ...message, wire: null };
}

export function describe(message: EtcdMessage): string {
  const { type, term, context } = message;
  // Of the part that makes a read's context unique, only the number of the attempt is of interest.
  const words = [
    type,
    term === 0 ? '' : `t${term}`,
    describeFields(message),
    context?.replace(/#.*\./, '#') ?? '',
  ];
  return words.filter((word) => word !== '').join(' ');
}

function describeFields(message: EtcdMessage): string {
  const { index = 0, logTerm = 0, commit = 0, entries = 0, reject = false } = message;
  switch (message.type) {
    case 'MsgVote':
    case 'MsgPreVote':
      return `last ${index}/${logTerm}`;
    case 'MsgVoteResp':
    case 'MsgPreVoteResp':
      return reject ? 'refused' : 'granted';
    case 'MsgApp': {
      const range = entries < 2 ? `${index + 1}` : `${index + 1}..${index + entries}`;
      return `prev ${index}/${logTerm} [${entries === 0 ? '' : range}] c${commit}`;
    }
    case 'MsgAppResp':
      return `${reject ? 'rejected' : 'match'} ${index}`;
    case 'MsgHeartbeat':
      return `c${commit}`;
    case 'MsgSnap':
      return `${message.snapshotIndex}/${message.snapshotTerm}`;
    case 'MsgReadIndexResp':
      return `index ${index}`;
    default:
      return '';
  }
}

/** FNV-1a over the encoded message, from which all other fields derive. */
export function digest({ wire }: EtcdMessage): number {
  let hash = 0x81_1c_9d_c5;
  for (let i = 0; i < wire.length; i++) hash = Math.imul(hash ^ wire.charCodeAt(i), 0x01_00_01_93);
  return hash;
}
