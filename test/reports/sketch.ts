/**
 * Builds a recording event by event, without a peer and without checks. A test of a report can then state
 * the few steps that it is about, instead of searching for a seed that has them.
 */
import type { Effect, LogEntry, LogView, PeerId, PeerView } from '../../contract/peer.ts';
import { Steps, type Request } from '../../record/cause/steps.ts';
import { decided } from '../../record/counterexample/testing.ts';
import { hiddenFields } from '../../record/hidden-fields.ts';
import { Recording } from '../../record/recording.ts';

/** The members of the view that an event changes, and its effects. */
type Outcome = Partial<PeerView> & { readonly does?: readonly Effect[] };
type Send = Extract<Effect, { type: 'send' }>;
type Message = Send & { readonly from: PeerId; readonly arrivals: number[] };

interface Server {
  view: PeerView;
  up: boolean;
  incarnation: number;
  /** The messages that wait for a write. */
  held: Send[];
  readonly timers: Set<string>;
}

const MEANINGS = {
  Vote: 'vote request',
  Voted: 'vote reply',
  Append: 'append',
  Ack: 'append reply',
};

const PEER = {
  inputs: [],
  messageKinds: Object.keys(MEANINGS),
  meanings: Object.values(MEANINGS),
  messageKind: ({ type }: Send['message']) => type,
  describe: ({ type, text }: { type: string; text?: string }) => (text ? `${type} ${text}` : type),
  timer: (name: string) => name,
};

/** A number in `items` stands for a no-op of that term. They follow a snapshot of term 1, if there is one. */
export function logOf(items: readonly (number | LogEntry)[], snapshotIndex = 0): LogView {
  const entries = items.map((it): LogEntry =>
    typeof it === 'number' ? { kind: 'noop', term: it } : it,
  );
  const snapshotTerm = Math.min(snapshotIndex, 1);
  return {
    snapshotIndex,
    snapshotTerm,
    lastIndex: snapshotIndex + entries.length,
    lastTerm: entries.at(-1)?.term ?? snapshotTerm,
    entryAt: (index) => entries[index - snapshotIndex - 1],
  };
}

/** A leader's progress, from the match index of each server. */
export function matches(...indices: readonly number[]): PeerView['progress'] {
  return [null, ...indices.map((matchIndex) => ({ matchIndex, nextIndex: matchIndex + 1 }))];
}

export function votersOf(...voters: PeerId[]): PeerView['configuration'] {
  return { voters, outgoing: [], learners: [] };
}

/** The members `term`, `vote` and `match` are the claims of the message, and `text` describes it. */
export function send(to: PeerId, type: string, members: object = {}, requires = 0): Send {
  return { type: 'send', to, message: { type, ...members }, requires };
}

export function setTimer(timer: string): Effect {
  return { type: 'setTimer', timer, minUs: 1, maxUs: 1 };
}

/** Prints each row in a line, below its heading if it has one. */
export function linesOf(rows: readonly { event: number; node: PeerId; text: string }[]): string[] {
  return rows.map(({ event, node, text }) => `#${event} n${node} ${text}`);
}

const BLANK: PeerView = {
  role: 'follower',
  term: 0,
  votedFor: 0,
  leader: 0,
  commitIndex: 0,
  lastApplied: 0,
  log: logOf([]),
  progress: null,
};

/** A run of three servers, in which event N happens at N ms. */
export class Sketch {
  private readonly peer: object;
  private readonly servers: Server[];
  private readonly beginning: object[];
  private readonly events: object[] = [];
  private readonly messages: Message[] = [];

  /** `views` has what n1, n2 and n3 show at first, and `peer` replaces members of the peer. */
  constructor(views: readonly Partial<PeerView>[] = [], peer: object = {}) {
    this.peer = { ...PEER, ...peer };
    this.servers = [0, 1, 2, 3].map((id) => ({
      view: { ...BLANK, ...views[id - 1] },
      up: true,
      incarnation: 1,
      held: [],
      timers: new Set(),
    }));
    this.beginning = this.servers.map((_, id) => this.touchOf(id));
  }

  /** Fires a timer. */
  fire(node: PeerId, outcome: Outcome = {}, what = 'main'): this {
    this.servers[node]!.timers.delete(what);
    return this.add(node, outcome, { name: 'timer', what });
  }

  /** Delivers the newest message of a link. */
  deliver(from: PeerId, to: PeerId, outcome: Outcome = {}): this {
    const arrived = this.messages.findLast((each) => each.from === from && each.to === to)!;
    arrived.arrivals.push(this.events.length);
    return this.add(to, outcome, { name: 'deliver', from, arrived, what: arrived.message.type });
  }

  persist(node: PeerId, token: number, outcome: Outcome = {}): this {
    return this.add(
      node,
      outcome,
      { name: 'persisted', what: `w${token}`, happened: { ordinal: token } },
      token,
    );
  }

  ask(node: PeerId, request: Request, outcome: Outcome = {}): this {
    return this.add(node, outcome, {
      name: 'ask',
      what: request.type,
      asides: [{ kind: 'ask', node, request }],
    });
  }

  crash(node: PeerId, survival: object = {}): this {
    Object.assign(this.servers[node]!, { up: false, held: [], timers: new Set() });
    return this.add(node, {}, { name: 'crash', crashes: [{ node, survival }] });
  }

  restart(node: PeerId, outcome: Outcome = {}, empty = false): this {
    this.servers[node]!.up = true;
    this.servers[node]!.incarnation++;
    return this.add(node, outcome, { name: 'restart', asides: [{ kind: 'restart', node, empty }] });
  }

  heal(): this {
    return this.add(0, {}, { name: 'heal' });
  }

  repeat(times: number, add: (run: this) => void): this {
    for (let done = 0; done < times; done++) add(this);
    return this;
  }

  /** Ends the run with a violation of n1 in its last event. `members` replaces those of the violation. */
  fail(members: object = {}): Steps {
    const { peer, events, messages, beginning } = this;
    const violation = {
      kind: 'local',
      property: 'Liveness',
      code: '',
      message: '',
      peer: 1,
      facts: {},
      refersTo: [],
      ...members,
    };
    const nodes = this.servers.map(({ timers, view }) => ({
      timers: { names: [...timers], deadline: () => 1 },
      disk: { blobs: [], log: { clone: () => view.log } },
      service: { appliedIndex: view.lastApplied },
      held: [],
    }));
    const recording = Object.create(Recording.prototype) as Recording;
    Object.assign(recording, {
      peer,
      hiddenFields: hiddenFields(peer),
      events,
      messages,
      size: 3,
      schedule: decided([]),
      result: { violation },
      keeper: { beginning, starts: new Map() },
      travel: { at: () => ({ nodes }) },
      known: {},
    });
    return new Steps(recording);
  }

  /** Ends the run with a violation of a liveness check. */
  stall(code: string, facts: object = {}): Steps {
    return this.fail({ kind: 'liveness', code, facts });
  }

  private add(
    node: PeerId,
    { does: effects = [], ...changes }: Outcome,
    members: object,
    durable = 0,
  ): this {
    const server = this.servers[node]!;
    server.view = { ...server.view, ...changes };
    for (const effect of effects) {
      if (effect.type === 'send') server.held.push(effect);
      if (effect.type === 'setTimer') server.timers.add(effect.timer);
      if (effect.type === 'cancelTimer') server.timers.delete(effect.timer);
    }
    const sent = server.held
      .filter(({ requires }) => requires <= durable)
      .map((effect) => this.post(node, effect));
    server.held = server.held.filter(({ requires }) => requires > durable);
    const number = this.events.length;
    const blank = { arrived: null, discarded: null, asides: [], crashes: [], notes: [] };
    const touches = [this.touchOf(node)];
    this.events.push({
      ...blank,
      number,
      timeUs: 1000 * number,
      node,
      effects,
      sent,
      touches,
      ...members,
    });
    return this;
  }

  private post(from: PeerId, effect: Send): Message {
    const { message } = effect;
    const claims = { term: 0, vote: 0, match: 0, ...message };
    const names = {
      number: this.messages.length,
      kind: message.type,
      says: PEER.describe(message),
    };
    this.messages.push({ ...claims, ...names, ...effect, from, arrivals: [] });
    return this.messages.at(-1)!;
  }

  private touchOf(node: PeerId): object {
    const { up, incarnation, view } = this.servers[node]!;
    return { node, up, incarnation, view, state: view };
  }
}
