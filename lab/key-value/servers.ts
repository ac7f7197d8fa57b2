/**
 * Key/value servers above the peers (Go: `kvraft.KVServer`): each offers what a clerk asks for to its Raft, and answers when it
 * has applied that. Sessions keep a repeated request from taking effect twice, also behind a snapshot.
 */
import { hashName, mix32 } from '../../sim/random/mix.ts';
import { withSessions, type WithSessions } from '../../sim/clients/sessions.ts';
import type { ApplyMsg, LabCommand } from '../api/api.ts';
import type { LabCluster } from '../api/cluster.ts';
import { show } from '../harness/applier.ts';
import { keyValue, KeyValueService, nameOf, type Request } from './service.ts';

/** The answer; null: this server does not lead, or no longer, and the request may have been applied or not. */
export type Reply = { readonly output: unknown } | null;

/** A server looks so often whether a request is applied: clients of the lab's servers get some fifty answers a second. */
const POLL_MS = 15;

/** A handler gives up then: its leader may be cut off for ever. */
const PATIENCE_MS = 10_000;

/** A clerk asks for one thing at a time. */
const replica = withSessions(keyValue, { remembered: 1 });

/** Snapshots end at multiples of this: with many clients the log is never short, and servers that agree write the same ones. */
const SNAPSHOT_INTERVAL = 32;

/** So many are kept for servers that are behind. */
const KEPT = 8;

/** Servers that are no more than so many entries behind the first take over what it has worked out. */
const SHARED = 256;

/** What a command came to, behind those whose digest is `before`. */
interface Applied {
  readonly index: number;
  readonly before: number;
  readonly digest: number;
  readonly state: WithSessions;
  readonly reply: { readonly command: unknown; readonly output: unknown };
}

class Server {
  state: WithSessions = replica.initial;
  applied = 0;
  /** Of all commands up to there. */
  digest = 0;
  /** What was applied since it started, with its answer, by index. */
  readonly replies = new Map<number, Applied['reply']>();
}

export class KeyValueServers extends KeyValueService {
  /** Bytes of Raft state above which a server takes a snapshot; -1: none ever. */
  private readonly maxRaftState: number;
  private readonly servers: Server[];
  /** What clients have asked for, by the command that says so in the log. */
  private readonly requests = new Map<unknown, Request>();
  /** The newest snapshots, by index and digest: to write one takes longer than all else. */
  private readonly written = new Map<string, Uint8Array>();
  /** By index, in a ring. */
  private readonly shared: (Applied | undefined)[] = [];

  constructor(cluster: LabCluster, maxRaftState: number) {
    super(cluster);
    this.maxRaftState = maxRaftState;
    this.servers = Array.from({ length: cluster.size }, () => new Server());
  }

  override starting(i: number): void {
    this.servers[i] = new Server();
    const stored = this.cluster.storedSnapshot(i);
    if (stored !== null && stored.length > 0) this.install(i, stored);
  }

  override apply(i: number, message: ApplyMsg): void {
    if (message.snapshotValid) {
      const snapshot = this.snapshotFor(i, message);
      if (snapshot !== null) this.install(i, snapshot);
    } else if (message.commandValid) {
      this.applyCommand(i, message.commandIndex!, message.command);
    }
  }

  private applyCommand(i: number, index: number, command: LabCommand | undefined): void {
    const server = this.servers[i]!;
    if (index !== server.applied + 1) {
      this.fail(`expected server ${i} to apply index ${server.applied + 1}, found ${index}`);
      return;
    }
    const applied = this.outcomeOf(server, index, command);
    if (applied === null) {
      this.fail(`expected server ${i} to apply what a client asked for, found ${show(command)}`);
      return;
    }
    server.state = applied.state;
    server.applied = index;
    server.digest = applied.digest;
    server.replies.set(index, applied.reply);
    this.maxIndex = Math.max(this.maxIndex, index);
    const { cluster, maxRaftState } = this;
    if (maxRaftState < 0 || index % SNAPSHOT_INTERVAL > 0) return;
    if (cluster.raftStateSize(i) > maxRaftState) cluster.snapshot(i, index, this.capture(server));
  }

  /** null: no client has asked for that. */
  private outcomeOf(server: Server, index: number, command: unknown): Applied | null {
    const before = server.digest;
    const known = this.shared[index % SHARED];
    if (known?.index === index && known.before === before && known.reply.command === command)
      return known;
    const request = this.requests.get(command);
    if (request === undefined) return null;
    this.history.apply(index, nameOf(request));
    const [state, output] = replica.apply(server.state, request);
    const digest = mix32(before, hashName(String(command)));
    const applied = { index, before, digest, state, reply: { command, output } };
    this.shared[index % SHARED] = applied;
    return applied;
  }

  private capture({ state, applied: index, digest }: Server): Uint8Array {
    const name = `${index} ${digest}`;
    let data = this.written.get(name);
    if (data === undefined) {
      data = new TextEncoder().encode(JSON.stringify({ index, digest, state }));
      this.written.set(name, data);
      if (this.written.size > KEPT) this.written.delete(this.written.keys().next().value!);
    }
    return data;
  }

  private install(i: number, data: Uint8Array): void {
    const server = this.servers[i]!;
    const content = decode(data);
    if (content === null) {
      this.fail(`expected a snapshot that its service wrote, found other bytes at server ${i}`);
      return;
    }
    server.state = content.state;
    server.applied = content.index;
    server.digest = content.digest;
  }

  /** A clerk asks server `i`, which must be up. Undefined: the server was killed before it could answer. */
  async ask(i: number, request: Request): Promise<Reply | undefined> {
    const { cluster } = this;
    const command = commandFor(request);
    this.requests.set(command, request);
    const { index, term, isLeader } = cluster.start(i, command);
    if (!isLeader) return null;
    const server = this.servers[i]!;
    const sinceMs = cluster.nowMs();
    while (cluster.nowMs() - sinceMs < PATIENCE_MS) {
      const reply = server.replies.get(index);
      // Another leader may have put something else there.
      if (reply !== undefined) return reply.command === command ? reply : null;
      if (server !== this.servers[i] || !cluster.isUp(i)) return undefined;
      const now = cluster.getState(i);
      if (!now.isLeader || now.term !== term) return null;
      await cluster.sleep(POLL_MS);
    }
    return null;
  }
}

/** `3.17 append 2 x 3 5 y`: short, since each server and each message digests it. */
function commandFor({ client, sequence, input }: Request): string {
  const value = 'value' in input ? ` ${String(input.value)}` : '';
  return `${client}.${sequence} ${input.f} ${String(input.key)}${value}`;
}

interface Snapshot {
  readonly index: number;
  readonly digest: number;
  readonly state: WithSessions;
}

function decode(data: Uint8Array): Snapshot | null {
  try {
    const { index, digest, state } = JSON.parse(
      new TextDecoder().decode(data),
    ) as Partial<Snapshot>;
    const isWhole = index !== undefined && digest !== undefined && state !== undefined;
    return isWhole ? { index, digest, state } : null;
  } catch {
    return null;
  }
}
