/**
 * A run in the format of etcd/raft's traces (state_trace.go), which its TLA+ specification reads (tla/Traceetcdraft.tla).
 * The specification knows steps that our servers take at once: each event becomes the lines of its steps, in their order. It
 * knows no message that arrives twice, and no write that is lost although messages left behind it: runs with either are
 * told as they were, and do not fit it.
 */
import { NONE, type PeerId, type PeerView, type PeerMessage } from '../../contract/peer.ts';
import { jsonText } from '../../lib/errors.ts';
import type { RunEvent } from '../recorder/run-event.ts';
import {
  windowOf,
  type AnyRecording,
  type ExportFormat,
  type ExportOptions,
} from './format/options.ts';

export const etcdTrace: ExportFormat = {
  name: 'etcd-trace',
  description: "steps in the format of etcd/raft's traces, for its TLA+ specification",
  extension: 'ndjson',
  print: printEtcdTrace,
};

const ROLES = {
  follower: 'StateFollower',
  candidate: 'StateCandidate',
  leader: 'StateLeader',
} as const;

/** What a candidate or leader tells itself once a write is durable. */
interface OwnMessage {
  readonly write: number;
  readonly message: EtcdMessage;
}

/** What the specification remembers of a server and ours does not show. */
interface Memory {
  /** Survives a restart, as of the last Ready. */
  commit: number;
  readyCommit: number;
  incarnation: number;
  own: readonly OwnMessage[];
  /** Whether it has sent anything since the last Ready. */
  isPending: boolean;
}

/** One JSON text a line. Throws RaftSimError E_USAGE on a window that is none. */
export function printEtcdTrace(recording: AnyRecording, options: ExportOptions = {}): string {
  const { from, end } = windowOf(recording, options);
  const writer = new TraceWriter(recording);
  for (let number = 0; number < end; number++) {
    // Before the window only what its lines depend on is of interest.
    if (number === from) writer.forget();
    writer.add(recording.events[number]!);
  }
  return writer.text;
}

class TraceWriter {
  private readonly recording: AnyRecording;
  private readonly conf: readonly [readonly string[], readonly string[]];
  private readonly first: readonly string[];
  private readonly memories: readonly Memory[];
  /** What the sender of a message knew to be committed. */
  private readonly commits = new Map<object, number>();
  private lines: string[] = [];

  constructor(recording: AnyRecording) {
    this.recording = recording;
    const ids = Array.from({ length: recording.size }, (_, i) => i + 1);
    const voters = recording.schedule.config.bootstrap?.voters ?? ids;
    this.conf = [voters.map(String), []];
    this.memories = [0, ...ids].map(() => ({
      commit: 0,
      readyCommit: 0,
      incarnation: 1,
      own: [],
      isPending: false,
    }));
    for (const id of ids) this.line('InitState', id, recording.touchAt(id, 0).view);
    this.first = this.lines;
  }

  get text(): string {
    return this.lines.map((line) => `${line}\n`).join('');
  }

  /** Leaves only the lines about how the servers began. */
  forget(): void {
    this.lines = [...this.first];
  }

  add(event: RunEvent): void {
    for (const { node, up, incarnation, view } of event.touches) {
      const memory = this.memories[node]!;
      if (!up || incarnation === memory.incarnation) continue;
      Object.assign(memory, { incarnation, commit: memory.readyCommit, own: [], isPending: false });
      this.line('InitState', node, view);
    }
    const { node, number } = event;
    if (node === 0 || event.discarded !== null) return;
    const before = this.recording.viewAt(node, number);
    const after = this.recording.viewAt(node, number + 1);
    if (before === null || after === null) return;
    this.receive(event, before);
    this.change(event, before, after);
    this.send(event, after);
  }

  /** What comes in, with the state before it is handled. */
  private receive(event: RunEvent, before: PeerView): void {
    const { name, node, arrived, happened, sent } = event;
    const memory = this.memories[node]!;
    if (arrived !== null) {
      const known = this.commits.get(arrived.message) ?? 0;
      const message = translated(arrived.from, node, arrived.message, known);
      if (message === null) return;
      this.line(`Receive${EVENT_OF[message.type]}`, node, before, message);
      // As the specification's followers do, who may know more than ours after a restart.
      if (isAcknowledged(event)) memory.commit = Math.max(memory.commit, commitOf(message));
      return;
    }
    if (name !== 'persisted') return;
    const durable = memory.own.filter(({ write }) => write <= happened.ordinal);
    if (memory.isPending && durable.length + sent.length > 0) this.ready(node, before);
    memory.own = memory.own.filter(({ write }) => write > happened.ordinal);
    for (const { message } of durable) {
      this.line(`Receive${EVENT_OF[message.type]}`, node, before, message);
    }
  }

  /** What the server makes of it, step by step. */
  private change({ node, effects }: RunEvent, before: PeerView, after: PeerView): void {
    const memory = this.memories[node]!;
    const { term, role } = after;
    const { lastIndex } = after.log;
    const write = effects.reduce((last, effect) => ('token' in effect ? effect.token : last), 0);
    const tellItself = (message: EtcdMessage): void => {
      this.line(`Send${EVENT_OF[message.type]}`, node, after, message);
      memory.own = [...memory.own, { write, message }];
    };
    if (role === 'candidate' && term > before.term) {
      this.line('BecomeCandidate', node, after);
      tellItself(etcdMessage(node, node, { type: 'MsgVoteResp', term }));
    }
    if (role === 'leader') {
      const log = before.log.lastIndex;
      if (before.role !== 'leader') this.line('BecomeLeader', node, after, undefined, log);
      if (after.commitIndex > memory.commit) {
        memory.commit = after.commitIndex;
        this.line('Commit', node, after, undefined, log);
      }
      for (let index = log + 1; index <= lastIndex; index++) {
        this.line('Replicate', node, after, undefined, index);
      }
      if (lastIndex > log) {
        tellItself(etcdMessage(node, node, { type: 'MsgAppResp', term, index: lastIndex }));
      }
    }
    memory.commit = Math.max(memory.commit, after.commitIndex);
  }

  /** What it sends, which leaves with the next Ready. */
  private send({ node, effects, sent }: RunEvent, after: PeerView): void {
    let leaves = false;
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const { commit } = this.memories[node]!;
      const message = translated(node, effect.to, effect.message, commit);
      if (message === null) continue;
      this.commits.set(effect.message, commit);
      this.line(`Send${EVENT_OF[message.type]}`, node, after, message);
      leaves ||= sent.some((each) => each.message === effect.message);
    }
    if (leaves) this.ready(node, after);
  }

  private ready(node: PeerId, view: PeerView): void {
    const memory = this.memories[node]!;
    memory.readyCommit = memory.commit;
    memory.isPending = false;
    this.line('Ready', node, view);
  }

  private line(
    name: string,
    node: PeerId,
    { role, term, votedFor, log }: PeerView,
    msg?: EtcdMessage,
    lastIndex = log.lastIndex,
  ): void {
    const memory = this.memories[node]!;
    if (name.startsWith('Send')) memory.isPending = true;
    const event = {
      name,
      nid: String(node),
      state: { term, vote: String(votedFor), commit: memory.commit },
      role: ROLES[role],
      log: lastIndex,
      conf: this.conf,
      ...(msg === undefined ? {} : { msg }),
    };
    this.lines.push(jsonText({ tag: 'trace', event }));
  }
}

/** Whether a follower took over what came. */
function isAcknowledged({ effects }: RunEvent): boolean {
  return effects.some((effect) => {
    if (effect.type !== 'send') return false;
    const { type } = effect.message;
    if (type === 'InstallSnapshotReply') return true;
    return (
      type === 'AppendEntriesReply' &&
      'success' in effect.message &&
      effect.message.success === true
    );
  });
}

/** Up to where the receiver of a message may commit. */
function commitOf({ type, entries, commit }: EtcdMessage): number {
  return type === 'MsgSnap' ? entries : commit;
}

/** Messages of Raft's figure 2 as etcd/raft names and fills them. */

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
