/**
 * Runs a few servers without faults or delays, and records what their messages and timers do. Each
 * input is followed by the completion of its writes, so every message has a known cause.
 */
import {
  NONE,
  type AnyInput,
  type Configuration,
  type Durable,
  type PeerConfig,
  type PeerId,
  type PeerView,
} from '../../contract/index.ts';
import { commandOf, requestOf } from '../../sim/node/clients.ts';
import { StepRandom } from '../../sim/random/step-sources.ts';
import type { Realms } from '../realm/realm.ts';
import { ClassServer, type Conventions } from './class-server.ts';
import { leavesOf } from './fields.ts';
import { Form, REPLIES, type ClassMessage, type Kind } from './messages.ts';
import { FLUSH, type Timer } from './timers.ts';

/** A message, and what is known about it without reading it. */
export interface Sample {
  readonly from: PeerId;
  readonly to: PeerId;
  readonly message: ClassMessage;
  readonly kind: Kind;
  /** The message that it answers. */
  readonly request: Sample | null;
  /** The sender's state after it was sent. */
  readonly sender: Pick<PeerView, 'role' | 'term' | 'votedFor'> & { readonly lastIndex: number };
  /** Whether it answers an append that was delivered for the second time. */
  readonly isStale: boolean;
}

export interface TimerSample extends Pick<Timer, 'ms' | 'kind' | 'site'> {
  /** Whether the server sent a request when it set the timer. */
  readonly followsRequest: boolean;
  /** What its firing did. Null if it did not fire. */
  outcome: 'election' | 'heartbeat' | 'other' | null;
}

/** The servers of a run, and their initial configuration. */
export interface Members {
  readonly peers: readonly PeerId[];
  readonly bootstrap: Configuration;
}

const PEERS = [1, 2, 3];
const ALL_VOTE: Members = {
  peers: PEERS,
  bootstrap: { voters: PEERS, outgoing: [], learners: [] },
};
const EMPTY_DISK: Durable = { term: 0, votedFor: NONE, snapshot: null, entries: [] };
/** How many commands are proposed at once, at each heartbeat. */
const BURSTS = [0, 1, 0, 2, 0, 0, 1, 0, 0, 0];
export const COMMANDS = [1, 2, 3, 4].map((sequence) => commandOf(1, sequence));
const MAX_STEPS = 30_000;
/** A run without a leader ends once it has exceeded both of these. */
const LEADERLESS = { steps: 3_000, ms: 60_000 };

export class CalmRun {
  readonly messages: Sample[] = [];
  readonly timers = new Map<Timer, TimerSample>();
  /** By id, from 1. */
  readonly servers: ClassServer[] = [];
  readonly conventions: Conventions;
  /** When a timer first started an election, on the clock of the class. */
  firstElectionMs = Infinity;
  /** Why the run is incomplete, or null. */
  problem: string | null = 'it did not end';
  /** Whether the run gave up before any server had led. */
  hasNoLeader = false;
  private hasLed = false;
  private readonly realms: Realms;
  private readonly configs: PeerConfig[] = [];
  private readonly deadlines = new Map<Timer, { readonly id: PeerId; readonly atMs: number }>();
  private readonly network: Sample[] = [];
  private readonly sampleOf = new Map<string, Sample>();
  private nowMs = 0;
  private steps = 0;
  private isStale = false;

  constructor(realms: Realms, conventions: Conventions) {
    this.realms = realms;
    this.conventions = conventions;
  }

  get usesStorage(): boolean {
    return this.servers.some(({ usesStorage }) => usesStorage);
  }

  /** Never throws: a real run reports the same error, with a schedule. */
  play(members = ALL_VOTE): void {
    try {
      this.playScript(members);
      this.problem = null;
    } catch (error) {
      this.problem = String((error as Error | null)?.message ?? error);
    }
  }

  private playScript({ peers, bootstrap }: Members): void {
    const chance = new StepRandom();
    chance.begin(1);
    for (const id of peers) {
      this.configs[id] = { id, peers, bootstrap, chance } as unknown as PeerConfig;
      const server = new ClassServer(this.configs[id], EMPTY_DISK, this.conventions);
      server.realm = this.realms.create(server);
      this.servers[id] = server;
      this.act(id, null, null);
    }
    const commands = [...COMMANDS];
    for (const count of BURSTS) {
      const leader = this.awaitLeader();
      // For an adapter without typed storage, only the election timeouts are of use.
      for (const command of this.usesStorage ? commands.splice(0, count) : []) {
        this.act(leader, { type: 'propose', id: requestOf(command), command }, null);
      }
    }
    // The reply to an old append tells a match index from the length of the log.
    const old = this.messages.find(
      ({ kind, message }) =>
        kind === 'AppendEntries' && JSON.stringify(message.body).includes(String(COMMANDS[0])),
    );
    this.isStale = true;
    if (old !== undefined) this.deliver(old);
  }

  /** Delivers all messages and fires timers, until a timer of the leader has sent something. */
  private awaitLeader(): PeerId {
    for (;;) {
      while (this.network.length > 0) this.deliver(this.network.shift()!);
      const [timer, { id, atMs }] = this.nextTimer();
      const leads = this.servers[id]!.view().role === 'leader';
      this.nowMs = atMs;
      const kinds = this.act(id, { type: 'timer', timer: timer.queue!.name }, null);
      const isElection =
        !leads && kinds.some((kind) => kind === 'RequestVote' || kind === 'PreVote');
      const isHeartbeat = leads && kinds.length > 0;
      if (isElection) this.firstElectionMs = Math.min(this.firstElectionMs, atMs);
      this.timers.get(timer)!.outcome = isElection
        ? 'election'
        : isHeartbeat
          ? 'heartbeat'
          : 'other';
      if (!isHeartbeat) continue;
      while (this.network.length > 0) this.deliver(this.network.shift()!);
      return id;
    }
  }

  private nextTimer(): readonly [Timer, { readonly id: PeerId; readonly atMs: number }] {
    let next: ReturnType<CalmRun['nextTimer']> | null = null;
    for (const each of this.deadlines) {
      const [timer, { id, atMs }] = each;
      if (this.servers[id]!.timers.byId.get(timer.id) !== timer) this.deadlines.delete(timer);
      else if (timer.queue!.running === timer && atMs < (next?.[1].atMs ?? Infinity)) next = each;
    }
    if (next === null) throw this.giveUp('no timer was left, and no leader sent heartbeats');
    return next;
  }

  private giveUp(reason: string): Error {
    this.hasNoLeader = !this.hasLed;
    return new Error(reason);
  }

  private deliver(sample: Sample): void {
    const { from, to, message } = sample;
    if (message.call > 0) this.sampleOf.set(`${from} ${message.call}`, sample);
    this.act(to, { type: 'message', from, message }, sample);
  }

  /** Handles an input, or the start, and all that follows at once. Returns the kinds sent. */
  private act(id: PeerId, input: AnyInput<ClassMessage> | null, cause: Sample | null): Kind[] {
    const server = this.servers[id]!;
    const sent: { readonly to: PeerId; readonly message: ClassMessage }[] = [];
    const lastSetting = server.timers.settings;
    for (let next = input, isFirst = true; isFirst || next !== null; isFirst = false) {
      const isHopeless =
        !this.hasLed && this.steps > LEADERLESS.steps && this.nowMs > LEADERLESS.ms;
      if (++this.steps > MAX_STEPS || isHopeless) throw this.giveUp('no leader sent heartbeats');
      const effects =
        next === null
          ? server.start(EMPTY_DISK, { isTyped: true, callTimeoutMs: DEFAULT_CALL_MS })
          : server.step(this.configs[id]!, next);
      for (const effect of effects) if (effect.type === 'send') sent.push(effect);
      const token = effects.findLast((effect) => 'token' in effect)?.token;
      const flushes = (server.timers.queues.get(FLUSH)?.running ?? null) !== null;
      if (token !== undefined) next = { type: 'persisted', token };
      else next = flushes ? { type: 'timer', timer: FLUSH } : null;
    }
    const { role, term, votedFor, log } = server.view();
    this.hasLed ||= role === 'leader';
    const sender = { role, term, votedFor, lastIndex: log.lastIndex };
    const samples = sent.map(({ to, message }): Sample => {
      const request =
        message.call < 0
          ? this.sampleOf.get(`${to} ${-message.call}`)!
          : message.call === 0 && cause?.from === to && cause.kind in REPLIES
            ? cause
            : null;
      const given = this.conventions.vocabulary.kindGiven(
        message.body,
        message.call < 0 ? request!.message : null,
      );
      const kind =
        given ?? (request === null ? kindOf(message.body, sender) : REPLIES[request.kind]);
      const { isStale } = this;
      return { from: id, to, message, kind: kind ?? 'OtherReply', request, sender, isStale };
    });
    this.messages.push(...samples);
    this.network.push(...samples);
    const followsRequest = samples.some(({ kind }) => kind in REPLIES);
    for (const timer of server.timers.byId.values()) {
      if (timer.order < lastSetting) continue;
      const { ms, kind, site } = timer;
      this.timers.set(timer, { ms, kind, site, followsRequest, outcome: null });
      this.deadlines.set(timer, { id, atMs: this.nowMs + ms });
    }
    return samples.map(({ kind }) => kind);
  }
}

/** A timeout that no class chooses, so that calls without one can be recognised. */
export const DEFAULT_CALL_MS = 987_654_321;

export const TERM_NAME = /^_?(?:cur|current|candidate|leader|sender|my)?_?term$/i;

/** The kind of a message that answers no other, by the state of its sender. */
function kindOf(body: unknown, { role, term }: Sample['sender']): Kind {
  const { guess } = new Form(body);
  const leaves = leavesOf(body);
  const hasOwnTerm = leaves.some(({ name, value }) => TERM_NAME.test(name) && value === term);
  if (guess.endsWith('Reply') || guess === 'InstallSnapshot' || guess === 'PreVote') return guess;
  if (role === 'leader') {
    if (guess === 'AppendEntries') return guess;
    // A leader may still be asking for the votes that it no longer needs.
    if (guess === 'RequestVote') return guess;
    return hasOwnTerm ? 'Heartbeat' : 'Other';
  }
  if (role === 'candidate' && term > 0 && hasOwnTerm) return 'RequestVote';
  return guess === 'RequestVote' ? 'PreVote' : 'Other';
}
