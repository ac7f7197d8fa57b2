/** The RPCs of lab-style servers as messages of the peer contract, and what they reveal. */
import type { Claims, MessageMeaning, PeerMessage } from '../../contract/index.ts';
import { structuralDigest } from '../../sim/node/commands.ts';
import { hashName, mix32 } from '../../sim/random/mix.ts';
import { brief } from '../acts/brief.ts';
import { bytesDigest, type Body, type Solution } from '../api/guest.ts';

export const KINDS = {
  RequestVote: 'vote request',
  RequestVoteReply: 'vote reply',
  PreVote: 'pre-vote request',
  PreVoteReply: 'pre-vote reply',
  AppendEntries: 'append',
  AppendEntriesReply: 'append reply',
  InstallSnapshot: 'snapshot',
  InstallSnapshotReply: 'snapshot reply',
} as const satisfies Readonly<Record<string, MessageMeaning>>;

export type RequestKind = 'RequestVote' | 'PreVote' | 'AppendEntries' | 'InstallSnapshot';

export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface CallMessage extends PeerMessage {
  readonly type: keyof typeof KINDS;
  readonly method: string;
  /** The caller's number for the call, and a random number that identifies its incarnation. */
  readonly call: number;
  readonly life: number;
  readonly body: Body;
  /** The term in which a request asks for a binding vote; otherwise 0. */
  readonly ballot: number;
  readonly claims: Claims | null;
  /** The end of a candidate's log when it asked, if that is certain. The digest omits it. */
  readonly logEnd?: LogEnd | undefined;
  /** The decoded body, in recorded runs. */
  readonly fields?: unknown;
}

const kinds = new Map<string, RequestKind>();

/** Tells a method's purpose from its name. That only guides the search. */
export function kindOfMethod(method: string): RequestKind {
  return kinds.getOrInsertComputed(method, () => {
    if (/pre_?(?:request_?)?(?:vote|elect)/i.test(method)) return 'PreVote';
    if (/vote|elect|ballot/i.test(method)) return 'RequestVote';
    return /snap/i.test(method) ? 'InstallSnapshot' : 'AppendEntries';
  });
}

export function fieldsOf(value: unknown): readonly (readonly [string, unknown])[] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : [];
}

/**
 * Whether these arguments ask for a binding vote in `term`, the sender's own. A pre-vote names the
 * next term, or has a flag. Any other term in a request is that of an entry, and so is lower.
 */
export function asksForVote(args: unknown, term: number): boolean {
  const fields = fieldsOf(args);
  const terms = fields.filter(([name]) => /term$/i.test(name) && !/log|last/i.test(name));
  const hasFlag = fields.some(
    ([name, value]) => typeof value === 'boolean' || /^(?:is_?)?pre(?!v(?!ote))/i.test(name),
  );
  const newest = terms.filter(([, value]) => !(Number(value) < term));
  return !hasFlag && newest.length === 1 && newest[0]![1] === term;
}

/** The term in the arguments or the reply of a recorded message, or 0 if no field is named like it. */
export function termIn({ fields }: Pick<CallMessage, 'fields'>): number {
  const [, term] = fieldsOf(fields).find(([name]) => /^(?:cur\w*|reply)?term$/i.test(name)) ?? [];
  return typeof term === 'number' ? term : 0;
}

/** Whether this reply to a vote request certainly grants the vote. */
export function grantsVote(reply: unknown): boolean {
  return voteFlag(reply) === true;
}

/** Whether it certainly refuses the vote. */
export function refusesVote(reply: unknown): boolean {
  return voteFlag(reply) === false;
}

function voteFlag(reply: unknown): unknown {
  const flags = fieldsOf(reply).filter(([, value]) => typeof value === 'boolean');
  const named = flags.filter(([name]) => /grant|^voted?$|^(?:ok|success|agreed?)$/i.test(name));
  return named.length === 1 ? named[0]![1] : null;
}

const KIND_DIGESTS = new Map(Object.keys(KINDS).map((kind) => [kind, hashName(kind)]));

export function callDigest({ type, call, life, body }: CallMessage): number {
  const content = body instanceof Uint8Array ? bytesDigest(body) : structuralDigest(body);
  return mix32(mix32(mix32(KIND_DIGESTS.get(type)!, call), life), content);
}

/** `AppendEntries {Term: 2, ...}`, or `AppendEntries returns {...}`. */
export function describeCall(solution: Solution, { type, method, body }: CallMessage): string {
  return `${method} ${type.endsWith('Reply') ? 'returns ' : ''}${brief(solution.decode(body))}`;
}
