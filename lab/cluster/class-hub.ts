/**
 * All servers of a cluster in the lab's own style, and the calls between them. It stands on both sides of the simulator's
 * seam: called through it when something reaches a server, watching the run to learn what became of each call.
 */
import { NONE, type Command, type PeerId } from '../../contract/peer.ts';
import type { Seed } from '../../sim/random/choose.ts';
import { turnTo } from '../../sim/peer/purity-guard.ts';
import { EventKind } from '../../sim/node/events.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import type { Fate } from '../../sim/network/network.ts';
import type { Happening, Observer } from '../../sim/world/observer.ts';
import type {
  ApplyMsg,
  LabCommand,
  LabRaft,
  MakeRaft,
  StartResult,
  StateResult,
} from '../api/api.ts';
import type { Call, OpenCall } from '../acts/act.ts';
import { Calls } from '../network/calls.ts';
import { advised } from './advice.ts';
import { checkedState, isState, show } from './answers.ts';
import type { ClassServers } from './class-peer.ts';
import type { HubWorld } from './hub-world.ts';
import { ClassServer, type ServerWorld } from './class-server.ts';
import { Storage } from '../runtime/storage.ts';
import type { RpcMessage } from '../network/rpc-message.ts';

/** Nothing is shared between servers: what one gives another is cloned, as if it had been encoded. */
export class ClassHub implements ServerWorld, ClassServers, Observer<RpcMessage> {
  readonly calls: Calls;
  /** What the key/value service of the peers' author is told when a server starts; null: it does not run. */
  maxRaftState: number | null = null;
  private readonly make: MakeRaft;
  private world!: HubWorld;
  /** By peer id: the newest incarnation, dead or alive. */
  private readonly servers: ClassServer[] = [];
  readonly storage = new Storage();
  /** The calls that nobody has gone on from yet, by number. */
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

  /** Says where the servers live. To be called before any of them starts. */
  attach(world: HubWorld): void {
    this.world = world;
  }

  nowMs(): number {
    return this.world.nowMs();
  }

  sleep(ms: number, server?: PeerId): Promise<void> {
    return this.world.sleep(ms, server);
  }

  /** Kills a server. What it stores from now on is lost. */
  kill(id: PeerId): void {
    this.world.notice({ kind: 'kill', server: id });
    this.storage.takeFrom(id);
    this.attempt(id, () => this.servers[id]!.kill());
    this.calls.lookAround();
  }

  // What reaches the servers through the seam.

  boot(id: PeerId): void {
    const { world } = this;
    world.notice({ kind: 'start', server: id });
    const persister = this.storage.handTo(id, (state, snapshot) => {
      if (this.servers[id]?.dead !== true) {
        world.notice({ kind: 'store', server: id, state, snapshot });
      }
    });
    const random = world.random(`server ${id}`);
    const author = { make: this.make, maxRaftState: this.maxRaftState };
    this.servers[id] = new ClassServer(author, id, world.size, persister, random, this);
    world.interrupt();
  }

  getStateOf(id: PeerId): StateResult {
    return this.attempt(id, checkedState) ?? { term: 0, isLeader: false };
  }

  /** The term of a running server; null while `make` is still building it. */
  currentTerm(id: PeerId): number | null {
    return this.servers[id]?.dead === false ? this.getStateOf(id).term : null;
  }

  /** Asks a server for something at once. Returns undefined if it throws, which ends the run. */
  attempt<T>(id: PeerId, ask: (raft: LabRaft, server: ClassServer) => T): T | undefined {
    turnTo(id);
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
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the harness offers nothing else
    const offered = command as LabCommand;
    this.world.notice({ kind: 'offer', server: id, command: offered });
    const result = this.servers[id]!.raft.start(offered);
    if (isState(result) && Number.isInteger(result.index)) {
      this.world.notice({ kind: 'answer', server: id, result });
      return result;
    }
    throw new TypeError(`start returned ${show(result)}, not { index, term, isLeader }`);
  }

  take(id: PeerId, from: PeerId, message: RpcMessage): void {
    if (message.type === 'reply') this.calls.settle(message.call, message.body);
    else this.serve(this.servers[id]!, from, message);
    this.world.interrupt();
  }

  private serve(server: ClassServer, from: PeerId, message: RpcMessage): void {
    const { method, call, body: args } = message;
    const called: Call = { call, from, to: server.id, method, args };
    this.world.notice({ kind: 'handle', server: server.id, ...called });
    this.calls.served(call, () => server.dead);
    const handler = server.handler(method);
    if (handler === null) {
      this.world.blame(server.id, { code: 'lacks-method', facts: { method, caller: from } });
      return;
    }
    const reply = (returned: unknown): void => {
      // The call is bound to this object: what a dead one answers reaches nobody.
      if (server.dead) {
        this.calls.settle(call, null);
        return;
      }
      this.world.notice({ kind: 'return', server: server.id, ...called, reply: returned });
      const body: unknown = structuredClone(returned);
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

  /** A client calls a server that is up. */
  ask(to: PeerId, method: string, args: unknown): Promise<unknown> {
    return new Promise((resolve) => {
      const call = this.calls.begin(NONE, to, resolve);
      const message: RpcMessage = { type: 'call', call, method, body: structuredClone(args) };
      this.attempt(to, (_raft, server) => this.serve(server, NONE, message));
    });
  }

  // What the servers do.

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
      const message: RpcMessage = { type: 'call', call, method, body: structuredClone(args) };
      const made: Call = { call, from: server.id, to, method, args: message.body };
      this.pending.set(call, made);
      this.world.notice({ kind: 'call', server: server.id, ...made });
      if (to === server.id) void this.callItself(server, message);
      else this.world.transmit(server.id, to, message);
    });
  }

  /** No network comes between a server and itself, but its end to itself may be disabled. */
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
    const error = advised(thrown);
    const what = error instanceof Error ? `${error.name}: ${error.message}` : show(error);
    const code = id === NONE ? 'threw-outside-tasks' : 'threw-in-task';
    this.world.blame(id, { code, facts: { error: what } }, error);
  }

  // What becomes of the calls.

  /** What is at work now: handlers, those that began first before the others, and calls of services. */
  openCalls(): readonly OpenCall[] {
    const handlers = this.calls.underWork().flatMap(({ number, sinceMs }) => {
      const made = this.pending.get(number);
      if (made === undefined) return [];
      const { from, to: server, method } = made;
      return [{ server, from, method, forMs: this.nowMs() - sinceMs }];
    });
    return [...handlers, ...this.servers.flatMap((server) => server.openCalls())];
  }

  onSend({ from, message: { type, call } }: Envelope<RpcMessage>, fate: Fate): void {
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
    // The other side has been replaced meanwhile: a server that cannot answer, or a caller that is no more.
    if (event.kind !== EventKind.Deliver || discarded === null) return;
    this.calls.settle(event.envelope!.message.call, null);
  }
}
