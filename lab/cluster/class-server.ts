/**
 * One incarnation of a server in the lab's own style: the object that `make` built, with its ends, its storage and its
 * share of virtual time. A killed one is not stopped, no more than goroutines are: its tasks run on until they look, but
 * nothing that they do reaches anybody.
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import type { OpenCall } from '../acts/act.ts';
import type { ApplyMsg, ClientEnd, LabRaft, MakeRaft } from '../api/api.ts';
import type { LabRandom } from '../api/cluster.ts';
import type { Persister } from '../api/persister.ts';
import type { LabServer } from '../api/key-value.ts';
import { checkedServer } from './answers.ts';
import { Channel } from '../runtime/apply-channel.ts';
import { labEnv } from '../runtime/env.ts';
import { checkTurn } from '../runtime/host-wait.ts';

/** What a server needs of its cluster. */
export interface ServerWorld {
  nowMs(): number;
  sleep(ms: number, server?: PeerId): Promise<void>;
  /** Calls a method at another server; null if that fails. */
  call(from: ClassServer, to: PeerId, method: string, args: unknown): Promise<unknown>;
  /** The service takes a message. */
  apply(from: PeerId, message: ApplyMsg): void;
  /** The server's code has thrown. */
  failed(server: PeerId, error: unknown): void;
}

/** What the server's author has written. */
export interface Author {
  readonly make: MakeRaft;
  /** What the author's own key/value service is told; null: it does not run. */
  readonly maxRaftState: number | null;
}

export class ClassServer {
  readonly id: PeerId;
  readonly raft: LabRaft;
  dead = false;
  /** The key/value server above it, if that is its author's. */
  private readonly service: LabServer | null = null;
  private readonly world: ServerWorld;
  /** What is on the applyCh; the first one is being taken. */
  private readonly handed: { readonly message: ApplyMsg; readonly taken: () => void }[] = [];
  /** The service waits for `snapshot` to return, and takes nothing from the applyCh meanwhile. */
  private capture: { readonly done: Promise<void>; readonly sinceMs: number } | null = null;

  constructor(
    { make, maxRaftState }: Author,
    id: PeerId,
    servers: number,
    persister: Persister,
    random: LabRandom,
    world: ServerWorld,
  ) {
    this.id = id;
    this.world = world;
    const ends = Array.from({ length: servers }, (_, to) => this.end(to + 1));
    const env = labEnv(world, id, random, (task) => this.guard(task));
    const { keyValue } = make;
    if (keyValue === undefined || maxRaftState === null) {
      const applyCh = { send: (message: ApplyMsg) => this.send(message) };
      this.raft = make(ends, id - 1, persister, applyCh, env);
      return;
    }
    const applyCh = (): Channel => new Channel((message) => this.taken(message));
    const serverEnv = { ...env, applyCh };
    this.service = checkedServer(
      keyValue.startServer(ends, id - 1, persister, maxRaftState, serverEnv),
    );
    this.raft = this.service.raft;
  }

  /** Nothing that it does from here on reaches anybody. */
  kill(): void {
    this.dead = true;
    (this.service ?? this.raft).kill();
  }

  /** Its method of this name, to be called with the arguments; null: it has none. */
  handler(method: string): ((args: unknown) => unknown) | null {
    for (const object of [this.service, this.raft]) {
      const found = object === null ? undefined : (Reflect.get(object, method) as unknown);
      if (typeof found === 'function') return (args) => Reflect.apply(found, object, [args]);
    }
    return null;
  }

  private end(to: PeerId): ClientEnd {
    return {
      call: <Reply>(method: string, args: unknown) => {
        checkTurn();
        // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the other server's method says what it returns
        return this.world.call(this, to, method, args) as Promise<Reply | null>;
      },
    };
  }

  /** The service takes messages one by one and in order, at some later point of the same instant. */
  private send(message: ApplyMsg): Promise<void> {
    checkTurn();
    return new Promise((resolve) => {
      this.handed.push({ message, taken: resolve });
      if (this.handed.length === 1) void this.guard(() => this.serveApplyCh());
    });
  }

  private async serveApplyCh(): Promise<void> {
    while (this.handed.length > 0) {
      await this.world.sleep(0);
      const { message, taken } = this.handed[0]!;
      this.taken(message);
      taken();
      if (this.capture !== null) await this.capture.done;
      this.capture = null;
      this.handed.shift();
    }
  }

  private taken(message: ApplyMsg): void {
    if (!this.dead) this.world.apply(this.id, message);
  }

  /** The service has captured its state, while it takes a message. */
  snapshot(index: number, data: Uint8Array): void {
    const done = this.raft.snapshot(index, data);
    if (done instanceof Promise) this.capture = { done, sinceMs: this.world.nowMs() };
  }

  /** The call of `snapshot` that has not returned, if there is one. */
  openCalls(): readonly OpenCall[] {
    if (this.capture === null || this.dead) return [];
    const forMs = this.world.nowMs() - this.capture.sinceMs;
    return [{ server: this.id, from: NONE, method: 'snapshot', forMs }];
  }

  private async guard(task: () => Promise<void>): Promise<void> {
    try {
      await task();
    } catch (error) {
      if (!this.dead) this.world.failed(this.id, error);
    }
  }
}
