/**
 * One incarnation of a lab-style server: the object that `make` returned, with its endpoints,
 * persister and environment. Like goroutines, its tasks keep running after a kill until they check
 * for it, but they no longer have any effect.
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import type { OpenCall } from '../acts/act.ts';
import type { ApplyMsg, ClientEnd, LabRaft, MakeRaft, LabServer } from '../api/api.ts';
import type { LabRandom } from '../api/cluster.ts';
import { solutionOf } from '../api/guest.ts';
import type { Persister } from '../api/persister.ts';
import { ClassTracer } from './class-tracer.ts';
import { checkedServer } from './guards.ts';
import { GuestRaft, type GuestWorld } from './guest-raft.ts';
import { Channel, createLabEnv, checkResumedBySimulator } from './runtime.ts';

/** What a server needs of its cluster. */
export interface ServerWorld {
  /** Passed to the user's key/value service. Null if that is not in use. */
  readonly maxRaftState: number | null;
  nowMs(): number;
  sleep(ms: number, server?: PeerId): Promise<void>;
  /** Calls a method of another server. Resolves to null if the call fails. */
  call(from: ClassServer, to: PeerId, method: string, args: unknown): Promise<unknown>;
  /** Delivers a message to the service. */
  apply(from: PeerId, message: ApplyMsg): void;
  /** Reports an exception from the server's code. */
  failed(server: PeerId, error: unknown): void;
  /** Returns the part of a guest's world that outlives its incarnations. */
  guestWorld(
    server: PeerId,
  ): Omit<GuestWorld, 'servers' | 'persister' | 'random' | 'call' | 'apply'>;
}

export class ClassServer {
  readonly id: PeerId;
  readonly raft: LabRaft;
  dead = false;
  /** The user's key/value server, if any. */
  private readonly service: LabServer | null = null;
  private readonly world: ServerWorld;
  /** Null for a guest, and if nobody reads the run. */
  private readonly tracer: ClassTracer | null = null;
  /** The messages queued on `applyCh`. The first one is being delivered. */
  private readonly applyQueue: { readonly message: ApplyMsg; readonly taken: () => void }[] = [];
  /** A running `snapshot` call. The service reads nothing from `applyCh` until it returns. */
  private capture: { readonly done: Promise<void>; readonly sinceMs: number } | null = null;

  constructor(
    make: MakeRaft,
    id: PeerId,
    servers: number,
    persister: Persister,
    random: LabRandom,
    world: ServerWorld,
  ) {
    this.id = id;
    this.world = world;
    const solution = solutionOf(make);
    if (solution !== null) {
      this.raft = new GuestRaft(solution, {
        ...world.guestWorld(id),
        servers,
        persister,
        random,
        call: (to, method, args) => world.call(this, to + 1, method, args),
        apply: (message) => this.taken(message),
      });
      return;
    }
    const { trace } = world.guestWorld(id);
    const tracer = (this.tracer = trace && new ClassTracer(trace));
    const ends = Array.from({ length: servers }, (_, to) => this.end(to + 1));
    const env = createLabEnv(world, id, random, (task) => this.runTask(task));
    const { keyValue } = make;
    const { maxRaftState } = world;
    if (keyValue === undefined || maxRaftState === null) {
      const applyCh = { send: (message: ApplyMsg) => this.send(message) };
      this.raft = make(ends, id - 1, persister, applyCh, env);
      tracer?.watch(this.raft);
      return;
    }
    const applyCh = (): Channel => new Channel((message) => this.taken(message));
    const serverEnv = { ...env, applyCh };
    this.service = checkedServer(
      keyValue.startServer(ends, id - 1, persister, maxRaftState, serverEnv),
    );
    this.raft = this.service.raft;
    tracer?.watch(this.raft);
  }

  /** After this, the server's actions have no effect. */
  kill(): void {
    this.dead = true;
    (this.service ?? this.raft).kill();
  }

  /** Returns the bound method of this name, or null if there is none. */
  handler(method: string, from: PeerId): ((args: unknown) => unknown) | null {
    const { raft } = this;
    if (raft instanceof GuestRaft) return (args) => raft.serve(method, args, from - 1);
    for (const object of [this.service, this.raft]) {
      const found = object === null ? undefined : (Reflect.get(object, method) as unknown);
      if (typeof found !== 'function') continue;
      const call = (args: unknown): unknown => Reflect.apply(found, object, [args]);
      const { tracer } = this;
      return tracer === null ? call : (args) => tracer.handle(() => call(args));
    }
    return null;
  }

  /** Called when it has written to its persister. */
  stored(): void {
    this.tracer?.note('write');
  }

  private end(to: PeerId): ClientEnd {
    return {
      call: <Reply>(method: string, args: unknown) => {
        checkResumedBySimulator();
        this.tracer?.note('send', { to });
        // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the caller knows the reply type
        return this.world.call(this, to, method, args) as Promise<Reply | null>;
      },
    };
  }

  /** The service receives messages one at a time and in order, later in the same instant. */
  private send(message: ApplyMsg): Promise<void> {
    checkResumedBySimulator();
    this.tracer?.note('apply');
    return new Promise((resolve) => {
      this.applyQueue.push({ message, taken: resolve });
      if (this.applyQueue.length === 1) void this.runTask(() => this.serveApplyCh());
    });
  }

  private async serveApplyCh(): Promise<void> {
    while (this.applyQueue.length > 0) {
      await this.world.sleep(0);
      const { message, taken } = this.applyQueue[0]!;
      this.taken(message);
      taken();
      if (this.capture !== null) await this.capture.done;
      this.capture = null;
      this.applyQueue.shift();
    }
  }

  private taken(message: ApplyMsg): void {
    if (!this.dead) this.world.apply(this.id, message);
  }

  /** Called by the service while it processes an apply message. */
  snapshot(index: number, data: Uint8Array): void {
    const done = this.raft.snapshot(index, data);
    if (done instanceof Promise) this.capture = { done, sinceMs: this.world.nowMs() };
  }

  /** Returns the running `snapshot` call, if any. */
  openCalls(): readonly OpenCall[] {
    if (this.capture === null || this.dead) return [];
    const forMs = this.world.nowMs() - this.capture.sinceMs;
    return [{ server: this.id, from: NONE, method: 'snapshot', forMs }];
  }

  private async runTask(task: () => Promise<void>): Promise<void> {
    try {
      await task();
    } catch (error) {
      if (!this.dead) this.world.failed(this.id, error);
    }
  }
}
