/**
 * Owns the lab-style servers of a cluster and routes the calls between them. The simulator calls
 * the hub through the peer interface when something reaches a server. The hub also observes the
 * run, to learn the outcome of each message.
 */
import { NONE, type Command, type PeerId } from '../../contract/peer.ts';
import type { ContractFinding } from '../../sim/check/contract.ts';
import type { SendOutcome } from '../../sim/network/network.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import { EventKind } from '../../sim/node/events.ts';
import { setCurrentPeer } from '../../sim/peer/purity-guard.ts';
import type { Seed } from '../../sim/random/choose.ts';
import type { Happening, Observer } from '../../sim/world/observer.ts';
import type { Call, OpenCall, LabEvent } from '../acts/act.ts';
import type {
  ApplyMsg,
  LabCommand,
  LabRaft,
  MakeRaft,
  StartResult,
  StateResult,
} from '../api/api.ts';
import type { LabRandom } from '../api/cluster.ts';
import { WireStruct } from '../api/guest.ts';
import { Persister, type OnStore } from '../api/persister.ts';
import { Calls } from '../network/calls.ts';
import type { RpcMessage } from '../network/rpc-message.ts';
import { ClassServer, type ServerWorld } from './class-server.ts';
import { addEnvHint, checkedStart, checkedState, describeUserValue } from './guards.ts';
import { GuestRaft } from './guest-raft.ts';

/** Servers share no objects: arguments and replies are cloned, as if they had been serialised. */
export class ClassHub implements ServerWorld, Observer<RpcMessage> {
  readonly calls: Calls;
  /** Passed to the user's key/value service when a server starts. Null if that is not in use. */
  maxRaftState: number | null = null;
  private readonly make: MakeRaft;
  private world!: HubWorld;
  /** The latest incarnation of each server, dead or alive, by peer id. */
  private readonly servers: ClassServer[] = [];
  readonly storage = new Storage();
  /** An object for each server that outlives its incarnations, by peer id. */
  private readonly owners: object[] = [];
  /** The calls whose callers are still waiting, by call number. */
  private readonly pending = new Map<number, Call>();

  constructor(make: MakeRaft, seed: Seed) {
    this.make = make;
    this.calls = new Calls(
      {
        nowMs: () => this.nowMs(),
        sleep: (ms) => this.sleep(ms),
        interrupt: () => this.world.interrupt(),
        reaches: (from, to) => from === NONE || this.world.reaches(from, to),
      },
      seed,
    );
  }

  /** Connects the hub to its cluster. Must be called before any server starts. */
  attach(world: HubWorld): void {
    this.world = world;
  }

  nowMs(): number {
    return this.world.nowMs();
  }

  sleep(ms: number, server?: PeerId): Promise<void> {
    return this.world.sleep(ms, server);
  }

  guestWorld(server: PeerId): ReturnType<ServerWorld['guestWorld']> {
    const { world } = this;
    return {
      owner: (this.owners[server] ??= {}),
      me: server - 1,
      nowUs: () => Math.round(world.nowMs() * 1000),
      after: (us, wake) => world.after(us, server, wake),
      failed: (error) => this.failed(server, error),
      warn: (text) => world.warn(text),
      print: world.wants.prints ? (text) => world.notice({ kind: 'print', server, text }) : null,
      show: world.wants.fields
        ? (fields) => world.notice({ kind: 'fields', server, fields })
        : null,
      trace: world.wants.fields
        ? (notes) => notes.length > 0 && world.notice({ kind: 'sources', server, notes })
        : null,
    };
  }

  /** Describes where the goroutines of each stuck server wait, as `n2: 1 goroutine in ...`. */
  waits(): readonly string[] {
    return this.servers.flatMap(({ id, raft }) =>
      raft instanceof GuestRaft ? raft.waits().map((text) => `n${id}: ${text}`) : [],
    );
  }

  /** Kills a server. Its later writes are lost. */
  kill(id: PeerId): void {
    const raft = this.servers[id]?.raft;
    if (raft instanceof GuestRaft) raft.flush();
    this.world.notice({ kind: 'kill', server: id });
    this.storage.detach(id);
    this.attempt(id, () => this.servers[id]!.kill());
    this.calls.failDisconnected();
  }

  // Inputs from the simulator.

  /** Builds a new incarnation of a server. */
  boot(id: PeerId): void {
    const { world } = this;
    world.notice({ kind: 'start', server: id });
    const persister = this.storage.attach(id, (state, snapshot) => {
      if (this.servers[id]?.dead !== true) {
        world.notice({ kind: 'store', server: id, state, snapshot });
        this.servers[id]?.stored();
      }
    });
    const random = world.random(`server ${id}`);
    this.servers[id] = new ClassServer(this.make, id, world.size, persister, random, this);
    world.interrupt();
  }

  getStateOf(id: PeerId): StateResult {
    return this.attempt(id, checkedState) ?? { term: 0, isLeader: false };
  }

  /** The term of a running server; null while `make` is still building it. */
  currentTerm(id: PeerId): number | null {
    return this.servers[id]?.dead === false ? this.getStateOf(id).term : null;
  }

  /** Calls into a server synchronously. If that throws, ends the run and returns undefined. */
  attempt<T>(id: PeerId, ask: (raft: LabRaft, server: ClassServer) => T): T | undefined {
    setCurrentPeer(id);
    try {
      const server = this.servers[id]!;
      return ask(server.raft, server);
    } catch (error) {
      this.failed(id, error);
      return undefined;
    }
  }

  startAt(id: PeerId, command: Command): StartResult {
    this.world.interrupt();
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the harness proposes only these
    const offered = command as LabCommand;
    this.world.notice({ kind: 'offer', server: id, command: offered });
    const result = checkedStart(this.servers[id]!.raft.start(offered));
    this.world.notice({ kind: 'answer', server: id, result });
    return result;
  }

  /** Delivers a call to its handler, or a reply to the waiting caller. */
  deliver(id: PeerId, from: PeerId, message: RpcMessage): void {
    if (message.type === 'reply') this.calls.settle(message.call, message.body);
    else this.serve(this.servers[id]!, from, message);
    this.world.interrupt();
  }

  private serve(server: ClassServer, from: PeerId, message: RpcMessage): void {
    const { method, call, body: args } = message;
    const called: Call = { call, from, to: server.id, method, args };
    this.world.notice({ kind: 'handle', server: server.id, ...called });
    this.calls.served(call, () => server.dead);
    const handler = server.handler(method, from);
    if (handler === null) {
      this.world.blame(server.id, { code: 'lacks-method', facts: { method, caller: from } });
      return;
    }
    const reply = (returned: unknown): void => {
      // The call is bound to this incarnation, so the reply of a killed server is dropped.
      if (server.dead) {
        this.calls.settle(call, null);
        return;
      }
      this.world.notice({ kind: 'return', server: server.id, ...called, reply: returned });
      const body: unknown = copyOf(returned);
      if (from === server.id || from === NONE) this.calls.settle(call, body);
      else this.world.transmit(server.id, from, { ...message, type: 'reply', body });
    };
    const result = handler(message.body);
    if (!(result instanceof Promise)) {
      reply(result);
      return;
    }
    result.then(reply).catch((error: unknown) => {
      if (!server.dead) this.failed(server.id, error);
    });
  }

  /** Makes a client's call to a server, which must be up. */
  callFromClient(to: PeerId, method: string, args: unknown): Promise<unknown> {
    return new Promise((resolve) => {
      const call = this.calls.begin(NONE, to, resolve);
      const message: RpcMessage = { type: 'call', call, method, body: structuredClone(args) };
      this.attempt(to, (_raft, server) => this.serve(server, NONE, message));
    });
  }

  // Outputs of the servers.

  call(server: ClassServer, to: PeerId, method: string, args: unknown): Promise<unknown> {
    return new Promise((resolve) => {
      const call = this.calls.begin(server.id, to, (reply) => {
        const made = this.pending.get(call);
        this.pending.delete(call);
        if (made !== undefined && !server.dead) {
          this.world.notice({ kind: 'resume', server: server.id, ...made, reply });
        }
        resolve(reply);
      });
      if (server.dead) {
        this.calls.unreachable(call);
        return;
      }
      const message: RpcMessage = { type: 'call', call, method, body: copyOf(args) };
      const made: Call = { call, from: server.id, to, method, args: message.body };
      this.pending.set(call, made);
      this.world.notice({ kind: 'call', server: server.id, ...made });
      if (to === server.id) void this.callItself(server, message);
      else this.world.transmit(server.id, to, message);
    });
  }

  /** A call to oneself bypasses the network, but still fails if that endpoint is disabled. */
  private async callItself(server: ClassServer, message: RpcMessage): Promise<void> {
    await this.sleep(0);
    if (server.dead || !this.world.reaches(server.id, server.id)) {
      this.calls.unreachable(message.call);
      return;
    }
    try {
      this.serve(server, server.id, message);
    } catch (error) {
      this.failed(server.id, error);
    }
  }

  apply(from: PeerId, message: ApplyMsg): void {
    this.world.notice({ kind: 'apply', server: from, message, isOwn: this.maxRaftState !== null });
    this.world.apply(from, message);
  }

  failed(id: PeerId, thrown: unknown): void {
    const error = addEnvHint(thrown);
    const what =
      error instanceof Error ? `${error.name}: ${error.message}` : describeUserValue(error);
    const code = id === NONE ? 'threw-outside-tasks' : 'threw-in-task';
    this.world.blame(id, { code, facts: { error: what } }, error);
  }

  // Outcomes of calls.

  /** Returns the running RPC handlers, oldest first, and then the running `snapshot` calls. */
  openCalls(): readonly OpenCall[] {
    const handlers = this.calls.running().flatMap(({ number, sinceMs }) => {
      const made = this.pending.get(number);
      if (made === undefined) return [];
      const { from, to: server, method } = made;
      return [{ server, from, method, forMs: this.nowMs() - sinceMs }];
    });
    return [...handlers, ...this.servers.flatMap((server) => server.openCalls())];
  }

  onSend({ from, message: { type, call } }: Envelope<RpcMessage>, fate: SendOutcome): void {
    if (fate === 'sent') {
      if (type === 'reply') this.calls.replied(call);
      return;
    }
    this.world.notice({ kind: 'lose', server: from, call, part: type, fate });
    if (type === 'reply') this.calls.settle(call, null);
    else if (fate === 'lost') this.calls.requestLost(call);
    else this.calls.unreachable(call);
  }

  onEvent({ event, discarded }: Happening<RpcMessage>): void {
    // The message was discarded because its recipient has crashed or restarted, so the call fails.
    if (event.kind !== EventKind.Deliver || discarded === null) return;
    this.calls.settle(event.envelope!.message.call, null);
  }
}

/** A decoded Go value is already a copy, and nothing changes it. */
function copyOf(body: unknown): unknown {
  return body instanceof WireStruct ? body : structuredClone(body);
}

/** What the hub needs from its cluster. */
export interface HubWorld {
  readonly size: number;
  nowMs(): number;
  /** `server` identifies the sleeper, if that is a server. */
  sleep(ms: number, server?: PeerId): Promise<void>;
  /** Calls `wake` after a delay in microseconds. That returns whether the server did anything. */
  after(us: number, server: PeerId, wake: () => boolean): void;
  /** Which of a guest's diagnostics anybody reads. */
  readonly wants: { readonly prints: boolean; readonly fields: boolean };
  warn(text: string): void;
  random(name: string): LabRandom;
  interrupt(): void;
  reaches(from: PeerId, to: PeerId): boolean;
  transmit(from: PeerId, to: PeerId, message: RpcMessage): void;
  apply(peer: PeerId, message: ApplyMsg): void;
  /** Reports an observable action of a server. */
  notice(act: LabEvent): void;
  /** Reports a contract violation. `thrown` is the peer's exception, if any. */
  blame(peer: PeerId, finding: ContractFinding, thrown?: unknown): void;
}

/** The persisted state of all servers. It survives crashes and ignores killed servers' writes. */
export class Storage {
  /** What each server would read if it started now, by peer id. */
  private readonly stored: Persister[] = [];

  of(id: PeerId): Persister {
    return (this.stored[id] ??= new Persister());
  }

  /** Returns the persister for a new incarnation. */
  attach(id: PeerId, onStore: OnStore): Persister {
    return (this.stored[id] = this.of(id).copy(onStore));
  }

  /** Detaches a killed server from its state. */
  detach(id: PeerId): void {
    this.stored[id] = this.of(id).copy();
  }
}
