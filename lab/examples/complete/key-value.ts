/**
 * A key/value server and its clerk, built on the Raft in raft.ts. It passes parts 3A and 3B.
 *
 * The server passes each request to Raft and replies once it has applied the request. A clerk
 * retries when it gets no reply, so a request may appear in the log more than once. The server
 * therefore remembers each client's latest request and its result.
 */
import type {
  ApplyMsg,
  ClientEnd,
  LabEnv,
  ApplyChannel,
  LabClerk,
  LabKeyValue,
  LabServer,
} from '../../api/api.ts';
import type { Persister } from '../../api/persister.ts';
import { make, type Raft } from './raft.ts';

export interface Request {
  readonly do: 'get' | 'put' | 'append';
  readonly key: string;
  readonly value: string;
  readonly client: number;
  /** Numbers the client's requests, starting at 1. */
  readonly sequence: number;
}

export interface Reply {
  /** Whether the request was applied. If not, the clerk should try another server. */
  readonly isDone: boolean;
  readonly value: string;
}

/** How often a handler checks whether its request was applied. About 50 replies/s are enough. */
const POLL_MS = 15;

/** How long a clerk waits after it has tried every server without finding a leader. */
const PAUSE_MS = 50;

const NOT_DONE: Reply = { isDone: false, value: '' };

export class KeyValueServer implements LabServer {
  readonly raft: Raft;
  values: Record<string, string> = {};
  /** The latest request of each client, and its result. */
  answered: Record<number, { readonly sequence: number; readonly value: string }> = {};
  isKilled = false;
  private readonly persister: Persister;
  private readonly maxRaftState: number;
  protected readonly env: LabEnv;

  constructor(...args: Parameters<LabKeyValue['startServer']>) {
    const [servers, me, persister, maxRaftState, env] = args;
    this.persister = persister;
    this.maxRaftState = maxRaftState;
    this.env = env;
    this.restore(persister.readSnapshot());
    const applyCh = env.applyCh();
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- `make` returns a Raft
    this.raft = make(servers, me, persister, applyCh, env) as Raft;
    env.go(() => this.applyAll(applyCh));
  }

  /** The RPC handler for clerks. */
  async request(request: Request): Promise<Reply> {
    const { term, isLeader } = this.raft.start(JSON.stringify(request));
    if (!isLeader) return NOT_DONE;
    while (!this.isKilled) {
      const answer = this.answered[request.client];
      if (answer?.sequence === request.sequence) return { isDone: true, value: answer.value };
      const now = this.raft.getState();
      if (!now.isLeader || now.term !== term) break;
      await this.env.sleep(POLL_MS);
    }
    return NOT_DONE;
  }

  private async applyAll(applyCh: ApplyChannel): Promise<void> {
    while (!this.isKilled) {
      const message = await applyCh.receive();
      if (message.snapshotValid) this.install(message);
      else if (message.commandValid) this.apply(message);
    }
  }

  private apply({ command, commandIndex }: ApplyMsg): void {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- every command is a Request
    this.execute(JSON.parse(String(command)) as Request);
    const { maxRaftState, persister } = this;
    if (maxRaftState < 0 || persister.raftStateSize() < maxRaftState) return;
    this.raft.snapshot(commandIndex!, this.capture());
  }

  /** Executes a request, unless it is a duplicate. */
  execute({ do: what, key, value, client, sequence }: Request): void {
    if ((this.answered[client]?.sequence ?? 0) >= sequence) return;
    const before = this.values[key] ?? '';
    if (what !== 'get') this.values[key] = what === 'put' ? value : before + value;
    this.answered[client] = { sequence, value: what === 'get' ? before : '' };
  }

  private install({ snapshot }: ApplyMsg): void {
    if (this.raft.condInstallSnapshot()) {
      this.restore(snapshot!);
    }
  }

  /** The snapshot includes `answered`, or duplicates would go undetected after a restore. */
  capture(): Uint8Array {
    const { values, answered } = this;
    return new TextEncoder().encode(JSON.stringify({ values, answered }));
  }

  private restore(snapshot: Uint8Array): void {
    if (snapshot.length === 0) return;
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by `capture`
    const stored = JSON.parse(new TextDecoder().decode(snapshot)) as KeyValueServer;
    this.values = stored.values;
    this.answered = stored.answered;
  }

  kill(): void {
    this.isKilled = true;
    this.raft.kill();
  }
}

export class KeyValueClerk implements LabClerk {
  private readonly servers: readonly ClientEnd[];
  private readonly env: LabEnv;
  private readonly client: number;
  private sequence = 0;
  /** The server that replied last. The next request goes there first. */
  private leader = 0;

  constructor(servers: readonly ClientEnd[], env: LabEnv) {
    this.servers = servers;
    this.env = env;
    this.client = env.int(2 ** 31);
  }

  get(key: string): Promise<string> {
    return this.send('get', key, '');
  }

  async put(key: string, value: string): Promise<void> {
    await this.send('put', key, value);
  }

  async append(key: string, value: string): Promise<void> {
    await this.send('append', key, value);
  }

  private async send(what: Request['do'], key: string, value: string): Promise<string> {
    const { client, servers } = this;
    const request: Request = { do: what, key, value, client, sequence: ++this.sequence };
    for (let attempts = 1; ; attempts++) {
      const reply = await servers[this.leader]!.call<Reply>('request', request);
      if (reply?.isDone === true) return reply.value;
      this.leader = (this.leader + 1) % servers.length;
      if (attempts % servers.length === 0) await this.env.sleep(PAUSE_MS);
    }
  }
}

export const keyValue: LabKeyValue = {
  startServer: (...args) => new KeyValueServer(...args),
  makeClerk: (servers, env) => new KeyValueClerk(servers, env),
};

export default Object.assign(make, { keyValue });
