/**
 * The server side of the key/value tests: the sequential model, the history of operations, and the
 * built-in servers.
 */
import type { ClientRequest, Service } from '../../contract/index.ts';
import { register, type RegisterInput } from '../../linearizability/model/register.ts';
import { checkByZones } from '../../linearizability/model/zones.ts';
import { History } from '../../sim/check/history.ts';
import { withSessions, type WithSessions } from '../../sim/clients/sessions.ts';
import { commandOf } from '../../sim/node/clients.ts';
import { hashName, mix32 } from '../../sim/random/mix.ts';
import { plainIn } from '../acts/brief.ts';
import type { ApplyMsg, LabCommand } from '../api/api.ts';
import type { LabCluster } from '../api/cluster.ts';
import { ServiceLayer, formatLabCommand } from '../harness/services.ts';

export type Request = ClientRequest<RegisterInput>;

/** A list of pairs, because engines are slow to copy objects with numeric keys like the lab's. */
type Values = readonly (readonly [key: unknown, value: unknown])[];

/** The sequential model: strings by key, initially empty. */
const keyValueModel: Service = {
  ...register,
  name: 'key/value store',
  initial: [],
  apply(values: Values, input: RegisterInput) {
    const place = values.findIndex((pair) => pair[0] === input.key);
    const before = place < 0 ? '' : values[place]![1];
    const [after, output] = register.apply(before, input);
    if (after === before) return [values, output];
    const next = values.slice();
    next[place < 0 ? values.length : place] = [input.key, after];
    return [next, output];
  },
  judge: (operations: never) => checkByZones(operations, ''),
  request: () => null,
};

export abstract class KeyValueService extends ServiceLayer {
  private readonly inputs = new Map<unknown, RegisterInput>();
  /** The clients' operations and their results. */
  readonly history = new History(keyValueModel, (asked) => this.inputs.get(asked));

  /** Records the invocation of an operation. */
  begin(request: Request): void {
    this.inputs.set(requestId(request), request.input);
    this.history.begin(requestId(request));
  }

  /** Records the result of an operation. */
  end(request: Request, output: unknown): void {
    this.history.answer(requestId(request), output);
  }
}

export function requestId({ client, sequence }: Request): number {
  return commandOf(client, sequence);
}

/** Stands in for user-written servers, whose state is hidden. */
export class UserServers extends KeyValueService {
  override starting(): void {}

  override apply(_i: number, { commandIndex = 0 }: ApplyMsg): void {
    this.maxIndex = Math.max(this.maxIndex, commandIndex);
  }
}

/** Null if the server is not, or no longer, the leader. The request may still have been applied. */
export type Reply = { readonly output: unknown } | null;

/** How often a handler checks whether its request was applied. Gives about 50 replies/s. */
const POLL_MS = 15;

/** A handler gives up after this long, because its server may be isolated forever. */
const HANDLER_TIMEOUT_MS = 10_000;

const replica = withSessions(keyValueModel);

/**
 * Snapshots are taken at multiples of this index. With many clients the log is always over the
 * limit, and fixed indexes let the servers share the encoded snapshots.
 */
const SNAPSHOT_INTERVAL = 32;

/** How many encoded snapshots are cached for lagging servers. */
const CACHED_SNAPSHOTS = 8;

/** How many command results are cached, so that only the first server has to compute each. */
const CACHED_RESULTS = 256;

/** The result of a command, given that the earlier commands have the digest `before`. */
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
  /** A digest of all applied commands. */
  digest = 0;
  /** The commands applied since the server started and their outputs, by index. */
  readonly replies = new Map<number, Applied['reply']>();
}

/**
 * The built-in servers (Go: `kvraft.KVServer`). Each passes a request to its Raft and replies once
 * it is applied. Sessions deduplicate retries and are included in snapshots.
 */
export class KeyValueServers extends KeyValueService {
  /** The size of Raft state in bytes above which a server takes a snapshot; -1 for never. */
  private readonly maxRaftState: number;
  private readonly servers: Server[];
  /** The clients' requests, by their log command. */
  private readonly requests = new Map<unknown, Request>();
  /** The latest snapshots, by index and digest. Encoding them would dominate the run time. */
  private readonly written = new Map<string, Uint8Array>();
  /** A ring buffer of command results, by index. */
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
    const applied = this.execute(server, index, command);
    if (applied === null) {
      this.fail(
        `expected server ${i} to apply what a client asked for, found ${formatLabCommand(command)}`,
      );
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

  /** Returns null if no client issued the command. */
  private execute(server: Server, index: number, command: unknown): Applied | null {
    const before = server.digest;
    const known = this.shared[index % CACHED_RESULTS];
    if (known?.index === index && known.before === before && known.reply.command === command)
      return known;
    const request = this.requests.get(command);
    if (request === undefined) return null;
    this.history.apply(index, requestId(request));
    const [state, output] = replica.apply(server.state, request);
    const digest = mix32(before, hashName(String(command)));
    const applied = { index, before, digest, state, reply: { command, output } };
    this.shared[index % CACHED_RESULTS] = applied;
    return applied;
  }

  private capture({ state, applied: index, digest }: Server): Uint8Array {
    const name = `${index} ${digest}`;
    let data = this.written.get(name);
    if (data === undefined) {
      data = new TextEncoder().encode(JSON.stringify({ index, digest, state }));
      this.written.set(name, data);
      if (this.written.size > CACHED_SNAPSHOTS)
        this.written.delete(this.written.keys().next().value!);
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

  /** Handles a request at server `i`, which must be up. Undefined if the server is killed first. */
  async ask(i: number, request: Request): Promise<Reply | undefined> {
    const { cluster } = this;
    const command = commandFor(request);
    this.requests.set(command, request);
    const { index, term, isLeader } = cluster.start(i, command);
    if (!isLeader) return null;
    const server = this.servers[i]!;
    const sinceMs = cluster.nowMs();
    while (cluster.nowMs() - sinceMs < HANDLER_TIMEOUT_MS) {
      const reply = server.replies.get(index);
      // Another leader may have put a different command at this index.
      if (reply !== undefined) return reply.command === command ? reply : null;
      if (server !== this.servers[i] || !cluster.isUp(i)) return undefined;
      const now = cluster.getState(i);
      if (!now.isLeader || now.term !== term) return null;
      await cluster.sleep(POLL_MS);
    }
    return null;
  }
}

/** Encodes a request as `3.17 append 2 x 3 5 y`. Short, as every server and message hashes it. */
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
  const { index, digest, state } = (plainIn(data) ?? {}) as Partial<Snapshot>;
  const isWhole = index !== undefined && digest !== undefined && state !== undefined;
  return isWhole ? { index, digest, state } : null;
}
