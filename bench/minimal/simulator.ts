/**
 * The simulator that an author of a Raft might write instead of using raft-sim, of which it imports only
 * types. It has loss, duplicates, delays, partitions, crashes and slow disks. It does not shrink or explain.
 */
import type * as Template from '../../cli/templates/pure/raft.ts';
import type { Durable, Effect, Input, PeerConfig } from '../../contract/index.ts';
import { check, Invariants, Violation } from './invariants.ts';

type Raft = Pick<typeof Template, 'init' | 'step'>;
type Output = Effect<Template.Message>;
type Send = Extract<Output, { type: 'send' }>;
type Write = Extract<Output, { type: 'appendEntries' | 'saveHardState' }>;

const MS = 1_000;
const FAULTS_END_US = 5_000 * MS;
const RECOVERY_END_US = 25_000 * MS;
const MAX_EVENTS = 200_000;

interface Server {
  readonly config: PeerConfig;
  disk: Pick<Durable, 'term' | 'votedFor' | 'entries'>;
  /** Messages pass only between servers on the same side. */
  side: number;
  /** This is null while the server is down. */
  process: Process | null;
}

/** What a crash destroys. */
interface Process {
  state: Template.State;
  applied: number;
  durableToken: number;
  diskIdleAtUs: number;
  /** The messages that wait for a write. */
  readonly held: Send[];
  readonly timers: Map<string, Output>;
}

class Run {
  /** The number of inputs that servers have handled. */
  events = 0;
  private readonly raft: Raft;
  private readonly servers: readonly Server[];
  private readonly invariants = new Invariants();
  /** The next action is last. The queue is short, so it needs no heap. */
  private readonly queue: { readonly atUs: number; readonly act: () => void }[] = [];
  private conditions: Record<'loss' | 'duplicates' | 'late' | 'latencyUs' | 'writeUs', number>;
  private randomState: number;
  private nowUs = 0;
  private commands = 0;

  /** Each seed draws its own rates and settings, as in swarm testing. */
  constructor(raft: Raft, seed: number) {
    this.raft = raft;
    this.randomState = Math.imul(seed, 0x9e3779b1);
    this.conditions = {
      loss: this.pick([0, 0.05, 0.2, 0.4]),
      duplicates: this.pick([0, 0.05, 0.2]),
      late: this.pick([0, 0.05, 0.25]),
      latencyUs: this.pick([2, 20, 60]) * MS,
      writeUs: this.pick([1, 10, 60]) * MS,
    };
    const settings = {
      peers: [1, 2, 3, 4, 5].slice(0, this.pick([3, 3, 3, 4, 5])),
      electionTimeoutMinUs: 150 * MS,
      electionTimeoutMaxUs: this.pick([180, 300]) * MS,
      heartbeatUs: 70 * MS,
      noopOnElection: this.pick([false, true]),
      maxEntriesPerMessage: this.pick([1, 3, 64]),
    };
    this.servers = settings.peers.map((id) => ({
      // The template reads no other settings.
      config: { id, ...settings } as Partial<PeerConfig> as PeerConfig,
      disk: { term: 0, votedFor: 0, entries: [] },
      side: 0,
      process: null,
    }));
  }

  /** Returns the name of the violated property, or null if the run passes. */
  execute(): string | null {
    try {
      const downUs = this.pick([5, 100, 800]) * MS;
      for (const server of this.servers) this.start(server);
      this.duringFaults(this.pick([60, 300, 1_000]) * MS, () => this.propose());
      this.duringFaults(this.pick([100, 300, 1_000]) * MS, () => this.injectFault(downUs));
      this.runUntil(FAULTS_END_US);
      this.recover();
      return null;
    } catch (error) {
      // A bug may also make the Raft throw.
      return error instanceof Violation ? error.message : `No Exceptions (${String(error)})`;
    }
  }

  /** Ends all faults. Every server must then apply a new command. */
  private recover(): void {
    this.conditions = { loss: 0, duplicates: 0, late: 0, latencyUs: 2 * MS, writeUs: 2 * MS };
    for (const server of this.servers) {
      server.side = 0;
      this.start(server);
    }
    const { commands, invariants } = this;
    const hasRecovered = ({ process }: Server): boolean =>
      Number(invariants.committed[process!.applied - 1]?.entry.command) > commands;
    while (!this.servers.every(hasRecovered)) {
      check(this.nowUs < RECOVERY_END_US, 'Liveness');
      this.propose();
      this.runUntil(this.nowUs + 300 * MS);
    }
  }

  // --- Chance and time ---

  /** Returns a number from 0 up to 1, from Marsaglia's xorshift32. */
  private random(): number {
    this.randomState ^= this.randomState << 13;
    this.randomState ^= this.randomState >>> 17;
    this.randomState ^= this.randomState << 5;
    return (this.randomState >>> 0) / 0x1_0000_0000;
  }

  private between(min: number, max: number): number {
    return min + Math.floor(this.random() * (max - min + 1));
  }

  private pick<T>(choices: readonly T[]): T {
    return choices[this.between(0, choices.length - 1)]!;
  }

  private after(delayUs: number, act: () => void): void {
    const { queue } = this;
    const atUs = this.nowUs + delayUs;
    let at = queue.length;
    for (; at > 0 && queue[at - 1]!.atUs <= atUs; at--) queue[at] = queue[at - 1]!;
    queue[at] = { atUs, act };
  }

  private duringFaults(maxGapUs: number, act: () => void): void {
    this.after(this.between(1, maxGapUs), () => {
      if (this.nowUs >= FAULTS_END_US) return;
      act();
      this.duringFaults(maxGapUs, act);
    });
  }

  private runUntil(endUs: number): void {
    while ((this.queue.at(-1)?.atUs ?? Infinity) <= endUs) {
      const { atUs, act } = this.queue.pop()!;
      this.nowUs = atUs;
      act();
    }
    this.nowUs = endUs;
  }

  // --- Clients and faults ---

  private leaders(): Server[] {
    return this.servers.filter(({ process }) => process?.state.role === 'leader');
  }

  private propose(): void {
    for (const leader of this.leaders())
      this.step(leader, { type: 'propose', id: 'client', command: ++this.commands });
  }

  private injectFault(maxDownUs: number): void {
    const victim = this.pick([this.leaders()[0], undefined]) ?? this.pick(this.servers);
    const fault = this.pick(['split', 'isolate', 'join', 'join', 'crash', 'crash'] as const);
    if (fault === 'crash') {
      victim.process = null;
      return this.after(this.between(1, maxDownUs), () => this.start(victim));
    }
    for (const server of this.servers) server.side = fault === 'split' ? this.between(0, 1) : 0;
    if (fault === 'isolate') victim.side = 1;
  }

  // --- Servers ---

  private start(server: Server): void {
    if (server.process !== null) return;
    const { state, effects } = this.raft.init(server.config, server.disk as Durable);
    server.process = {
      state,
      applied: 0,
      durableToken: 0,
      diskIdleAtUs: 0,
      held: [],
      timers: new Map(),
    };
    for (const effect of effects) this.perform(server, server.process, effect);
  }

  private step(server: Server, input: Input<Template.Message>): void {
    const { config, process } = server;
    if (process === null) return;
    check(++this.events < MAX_EVENTS, 'Liveness');
    const { state, effects } = this.raft.step(config, process.state, input);
    this.invariants.stepped(config.id, process.state, state);
    process.state = state;
    for (const effect of effects) this.perform(server, process, effect);
  }

  private perform(server: Server, process: Process, effect: Output): void {
    if (effect.type === 'send') {
      if ((effect.requires ?? 0) > process.durableToken) process.held.push(effect);
      else this.transmit(server, effect);
    } else if (effect.type === 'setTimer') {
      const { timer, minUs, maxUs } = effect;
      process.timers.set(timer, effect);
      this.after(this.between(minUs, maxUs), () => {
        if (server.process?.timers.get(timer) === effect)
          this.step(server, { type: 'timer', timer });
      });
    } else if (effect.type === 'cancelTimer') {
      process.timers.delete(effect.timer);
    } else if (effect.type === 'apply') {
      check(effect.first === process.applied + 1, 'State Machine Safety');
      for (const entry of effect.entries)
        this.invariants.applied(process.state, ++process.applied, entry);
      const index = process.applied;
      this.after(1, () => {
        if (server.process === process) this.step(server, { type: 'applied', index });
      });
    } else if (effect.type === 'appendEntries' || effect.type === 'saveHardState') {
      this.write(server, process, effect);
    }
  }

  /** Writes become durable in order, and a crash loses the unfinished ones. */
  private write(server: Server, process: Process, write: Write): void {
    if (write.type === 'appendEntries') this.invariants.appended(process.state, write.after);
    const doneAtUs = this.nowUs + this.between(50, this.conditions.writeUs);
    process.diskIdleAtUs = Math.max(process.diskIdleAtUs, doneAtUs);
    this.after(process.diskIdleAtUs - this.nowUs, () => {
      if (server.process !== process) return;
      const { term, votedFor, entries } = server.disk;
      server.disk =
        write.type === 'saveHardState'
          ? { term: write.term, votedFor: write.votedFor, entries }
          : { term, votedFor, entries: entries.slice(0, write.after).concat(write.entries) };
      process.durableToken = write.token;
      for (const send of process.held.splice(0)) this.perform(server, process, send);
      this.step(server, { type: 'persisted', token: write.token });
    });
  }

  private transmit({ config, side }: Server, { to, message }: Send): void {
    const { loss, duplicates, late, latencyUs } = this.conditions;
    const receiver = this.servers[to - 1]!;
    if (receiver.side !== side || this.random() < loss) return;
    for (let copies = this.random() < duplicates ? 2 : 1; copies > 0; copies--) {
      const delayUs = this.between(100, this.random() < late ? 1_000 * MS : latencyUs);
      this.after(delayUs, () => this.step(receiver, { type: 'message', from: config.id, message }));
    }
  }
}

/** Runs the seeds from 1 to `seeds`, and stops at the first violation. */
export function search(raft: Raft, seeds: number): { violation: string | null; events: number } {
  let events = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const run = new Run(raft, seed);
    const property = run.execute();
    events += run.events;
    if (property !== null) return { violation: `VIOLATION of ${property} in seed ${seed}`, events };
  }
  return { violation: null, events };
}
