/** Represents the calls and replies of lab-style servers as simulator messages. */
import type { MessageMeaning, PeerMessage } from '../../contract/index.ts';
import { structuralDigest } from '../../sim/node/commands.ts';
import { mix32 } from '../../sim/random/mix.ts';
import { bytesDigest, WireStruct } from '../api/guest.ts';

export interface RpcMessage extends PeerMessage {
  readonly type: 'call' | 'reply';
  /** The call's number, which its reply also carries. */
  readonly call: number;
  readonly method: string;
  /** A private copy of the arguments or the reply. */
  readonly body: unknown;
}

/** The paper's methods. All others share one message kind, and so one random stream. */
const METHODS = ['requestVote', 'appendEntries', 'installSnapshot'];

export const rpcKinds: Readonly<Record<string, MessageMeaning | null>> = {
  requestVote: 'vote request',
  requestVoteReply: 'vote reply',
  appendEntries: 'append',
  appendEntriesReply: 'append reply',
  installSnapshot: 'snapshot',
  installSnapshotReply: 'snapshot reply',
  other: null,
  otherReply: null,
};

export function rpcKind({ type, method, body }: RpcMessage): string {
  const spelt = body instanceof WireStruct ? method[0]!.toLowerCase() + method.slice(1) : method;
  const name = METHODS.includes(spelt) ? spelt : 'other';
  return type === 'reply' ? `${name}Reply` : name;
}

export function rpcMessageDigest({ type, call, method, body }: RpcMessage): number {
  const bytes = WireStruct.bytesOf(body);
  return mix32(
    mix32(structuralDigest(method), call),
    (bytes === null ? structuralDigest(body) : bytesDigest(bytes)) ^ (type === 'call' ? 1 : 2),
  );
}

/** Formats a call as `requestVote(...) #12` and a reply as `requestVote #12 -> ...`. */
export function describeRpc({ type, call, method, body }: RpcMessage): string {
  const text = JSON.stringify(body, withoutBytes) ?? 'undefined';
  const short = text.length <= 120 ? text : `${text.slice(0, 117)}...`;
  return type === 'call' ? `${method}(${short}) #${call}` : `${method} #${call} -> ${short}`;
}

function withoutBytes(_key: string, value: unknown): unknown {
  return value instanceof Uint8Array ? `${value.length} bytes` : value;
}
