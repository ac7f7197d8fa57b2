/** Runs a guest, such as a Go server, as one server of the lab. */
import type { SourceNote, Us } from '../../contract/peer.ts';
import type { ApplyMsg, LabCommand, LabRaft, StartResult, StateResult } from '../api/api.ts';
import { ApplyChannel } from '../api/apply-channel.ts';
import type { LabRandom } from '../api/cluster.ts';
import { Deadlock, DEADLOCK_US, DeadlockTimer } from '../api/deadlock.ts';
import {
  sourcesOf,
  WireStruct,
  type Body,
  type Guest,
  type GuestInput,
  type GuestOutput,
  type Solution,
} from '../api/guest.ts';
import type { Persister } from '../api/persister.ts';

/** What a guest needs of its server. Servers are numbered from 0. */
export interface GuestWorld {
  /** Identifies the server across its incarnations. */
  readonly owner: object;
  readonly me: number;
  readonly servers: number;
  readonly persister: Persister;
  readonly random: LabRandom;
  nowUs(): Us;
  /** Calls `wake` after a delay. That returns whether the server did anything. */
  after(us: Us, wake: () => boolean): void;
  call(to: number, method: string, args: unknown): Promise<unknown>;
  apply(message: ApplyMsg): void;
  failed(error: unknown): void;
  warn(text: string): void;
  /** These are null if nobody reads the run. */
  readonly print: ((text: string) => void) | null;
  readonly show: ((fields: unknown) => void) | null;
  readonly trace: ((notes: readonly SourceNote[]) => void) | null;
}

/**
 * A reliable network takes no time, so a server that calls in a loop would stop the clock. After
 * this many replies in one instant have led to new calls, further replies wait. That gives about the
 * rate of the course's network.
 */
const MAX_ROUNDS = 50;
const ROUNDS_US = 5_000;

/** How far the guest's clock may run ahead for a blocked `Start`, before its open calls fail. */
const AHEAD_US = 100_000;

/** No test distinguishes sizes above this. */
const LONG_STATE_BYTES = 4_096;

export class GuestRaft implements LabRaft {
  private readonly solution: Solution;
  private readonly guest: Guest;
  private readonly world: GuestWorld;
  private readonly deadlock = new DeadlockTimer();
  /** Whether it has crashed or been killed, and whether it has stopped for any reason. */
  private isGone = false;
  private isDead = false;
  private hasBooted = false;
  /** Whether timers have run since the last `GetState`. */
  private isStale = false;
  /** The times at which a wake-up is scheduled, latest first. */
  private readonly alarms: Us[] = [];
  /** Whether tasks or the service have work to do in this instant. */
  private hasWork = false;
  private readonly openCalls = new Set<number>();
  private readonly handlers = new Map<number, (reply: unknown) => void>();
  private requests = 0;
  private started: StartResult | null = null;
  private rounds = { atUs: 0, count: 0 };
  /** The service's next steps. It calls the guest only when all outputs have been dealt with. */
  private readonly chores: (() => void)[] = [];
  private readonly applyCh = new ApplyChannel(
    (input) => this.run(input),
    (message, agrees) => {
      [this.agrees, this.capture] = [agrees, null];
      this.world.apply(message);
      return this.capture;
    },
  );
  /** The first `buffered` bytes are a Raft state that the persister does not have yet. */
  private buffer = new Uint8Array();
  private buffered = 0;
  private agrees = true;
  private capture: GuestInput | null = null;

  constructor(solution: Solution, world: GuestWorld) {
    this.solution = solution;
    this.world = world;
    this.guest = solution.create(world.owner, world.trace !== null);
    const { me, servers, persister } = world;
    const [state, snapshot] = [persister.readRaftState(), persister.readSnapshot()];
    this.run({ kind: 'boot', me, servers, state, snapshot, pausesPerMille: 0, watch: null });
  }

  /** Returns the last known state. See {@link refresh}. */
  getState(): StateResult {
    return this.guest.status;
  }

  /** Makes the next `getState` show what the guest's timers have changed. */
  refresh(): void {
    if (this.isStale && !this.hasWork) this.run({ kind: 'observe' });
  }

  /**
   * As under `go test`, the test can propose several commands before any goroutine reacts. It needs
   * the result at once, so if `Start` waits for the lock, this server alone moves on until it is free.
   */
  start(command: LabCommand): StartResult {
    const { guest, world } = this;
    this.started = null;
    this.hasWork = true;
    this.run({ kind: 'start', command, isAlone: true });
    const sinceUs = Math.max(guest.nowUs, world.nowUs());
    for (;;) {
      if (this.started !== null) return this.started;
      const [open] = this.openCalls;
      if (this.chores.length > 0) this.chores.shift()!();
      else if (open !== undefined && guest.nextUs > sinceUs + AHEAD_US) this.resume(open, null);
      else if (guest.nextUs > sinceUs + DEADLOCK_US) throw new Deadlock('Start', guest);
      else this.run({ kind: 'advance' }, guest.nextUs);
    }
  }

  /** The service calls this while it handles an apply message, and then waits for `captured`. */
  snapshot(index: number, data: Uint8Array): void {
    this.capture = { kind: 'snapshot', index, data };
  }

  /** The guest was asked before the service got the message. */
  condInstallSnapshot(): boolean {
    return this.agrees;
  }

  /** A crash needs no cooperation, so the solution's `Kill` is never called. */
  kill(): void {
    this.isDead = this.isGone = true;
  }

  /** Returns the reply, or a promise of it if the handler blocks. */
  serve(method: string, args: unknown, from: number): unknown {
    const id = this.requests++;
    let result: unknown = null;
    this.handlers.set(id, (reply) => (result = reply));
    this.run({ kind: 'request', id, method, body: WireStruct.bytesOf(args), from });
    return result ?? new Promise((resolve) => this.handlers.set(id, resolve));
  }

  /** Describes where the goroutines wait, if the server seems stuck. */
  waits(): readonly string[] {
    const isStuck = this.guest.isBlocked || this.handlers.size > 0 || this.applyCh.isBusy;
    return this.isGone || !isStuck ? [] : this.guest.waits();
  }

  /** Returns whether the guest did anything. */
  private run(input: GuestInput, nowUs = this.world.nowUs()): boolean {
    if (this.isDead) return false;
    const { guest, world } = this;
    const { status } = guest;
    let outputs: readonly GuestOutput[];
    try {
      outputs = guest.run(input, nowUs, world.random.int(2 ** 31));
    } catch (error) {
      this.isDead = this.isGone = true;
      world.trace?.(sourcesOf(error));
      throw error;
    }
    this.isStale = input.kind === 'start' || (input.kind === 'advance' && outputs.length === 0);
    if (world.print !== null)
      for (const line of guest.takePrinted().split('\n')) if (line.trim() !== '') world.print(line);
    for (const output of outputs) this.carryOut(output);
    world.trace?.(guest.sources?.(input) ?? []);
    const hasActed = outputs.length > 0 || status !== guest.status;
    if (world.show !== null && (hasActed || input.kind !== 'advance')) world.show(guest.fields());
    this.deadlock.check(guest, world.nowUs(), this.hasBooted, this.openCalls.size);
    this.setAlarm();
    return hasActed;
  }

  private carryOut(output: GuestOutput): void {
    const { world } = this;
    switch (output.kind) {
      case 'call':
        this.openCalls.add(output.id);
        void world
          .call(output.to, output.method, this.toStruct(output.body))
          .then((reply) => this.guarded(() => this.replied(output.id, WireStruct.bytesOf(reply))));
        break;
      case 'reply':
        this.handlers.get(output.id)!(this.toStruct(output.body));
        this.handlers.delete(output.id);
        break;
      case 'store':
        this.store(output.state, output.snapshot);
        break;
      case 'apply':
      case 'installed':
      case 'captured':
        this.chores.push(() => this.applyCh.handle(output));
        this.hasWork = true;
        break;
      case 'booted':
        this.hasBooted = true;
        break;
      case 'started':
        // The course's skeleton claims to lead, with index -1. Its tests take that as a refusal.
        this.started =
          output.result.index < 0 ? { ...output.result, isLeader: false } : output.result;
        break;
      case 'warning':
        world.warn(output.text);
        break;
      case 'killed':
        // Only `fuzz` waits for `Kill` to return.
        break;
    }
  }

  /** Allocating a copy of a long log for each write would take most of the time. */
  private store(state: Uint8Array | null, snapshot: Uint8Array | null): void {
    const { persister, print } = this.world;
    const isLong = Math.min(state?.length ?? 0, persister.raftStateSize()) > LONG_STATE_BYTES;
    if (isLong && snapshot === null && print === null) {
      if (this.buffer.length < state!.length) this.buffer = new Uint8Array(2 * state!.length);
      this.buffer.set(state!);
      this.buffered = state!.length;
      return;
    }
    if (state === null) this.flush();
    this.buffered = 0;
    if (snapshot === null) persister.saveRaftState(state!);
    else persister.saveStateAndSnapshot(state ?? persister.readRaftState(), snapshot);
  }

  /** Brings the persister up to date. Call it before the server is killed. */
  flush(): void {
    if (this.buffered > 0)
      this.world.persister.saveRaftState(this.buffer.subarray(0, this.buffered));
    this.buffered = 0;
  }

  private toStruct(body: Body): WireStruct {
    return WireStruct.of(this.solution.decode(body), body as Uint8Array);
  }

  private replied(id: number, body: Body): boolean {
    const nowUs = this.world.nowUs();
    if (this.rounds.atUs !== nowUs) this.rounds = { atUs: nowUs, count: 0 };
    if (this.rounds.count >= MAX_ROUNDS) {
      this.world.after(ROUNDS_US, () => this.guarded(() => this.replied(id, body)));
      return false;
    }
    const open = this.openCalls.size;
    this.resume(id, body);
    if (this.openCalls.size >= open) this.rounds.count++;
    return true;
  }

  private resume(id: number, body: Body): void {
    if (this.openCalls.delete(id)) this.run({ kind: 'reply', id, body });
  }

  /** A scheduled wake-up cannot be cancelled, so one is added only if it is the earliest. */
  private setAlarm(): void {
    const { alarms, world } = this;
    const nowUs = world.nowUs();
    const dueUs = this.hasWork ? nowUs : Math.min(this.guest.nextUs, this.deadlock.dueUs);
    const atUs = Math.max(nowUs, dueUs);
    if (atUs >= (alarms.at(-1) ?? Infinity)) return;
    alarms.push(atUs);
    world.after(atUs - nowUs, this.wake);
  }

  private readonly wake = (): boolean => this.guarded(this.doWork);

  private readonly doWork = (): boolean => {
    const { guest, chores, hasWork } = this;
    if (hasWork && chores.length === 0) this.run({ kind: 'observe' });
    while (chores.length > 0 && !this.isDead) chores.shift()!();
    const isDue = Math.min(guest.nextUs, this.deadlock.dueUs) <= this.world.nowUs();
    this.hasWork = false;
    const hasActed = isDue && this.run({ kind: 'advance' });
    this.alarms.pop();
    this.setAlarm();
    return hasWork || hasActed;
  };

  /** Runs code that no step of the simulator surrounds. */
  private guarded(code: () => boolean): boolean {
    if (this.isDead) return false;
    try {
      return code();
    } catch (error) {
      this.isDead = true;
      this.world.failed(error);
      return true;
    }
  }
}
