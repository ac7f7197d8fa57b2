/**
 * Builds a read-only recording from the events in a trace, without running anything. The schedule
 * of another release's trace may give another run, and the trace can then only be exported this way.
 */
import type {
  Effect,
  LogEntry,
  LogView,
  Peer,
  Configuration,
  ProgressView,
  PeerMessage,
} from '../../../../contract/peer.ts';
import { RaftSimError } from '../../../../lib/errors.ts';
import { withMembers } from '../../../../lib/with-members.ts';
import type { Violation } from '../../../../sim/check/violation.ts';
import { Tally, type FaultName } from '../../../../sim/coverage/tally.ts';
import { commandOf } from '../../../../sim/node/clients.ts';
import { ANY_INCARNATION, SimEvent } from '../../../../sim/node/events.ts';
import { completePeer } from '../../../../sim/peer/complete-peer.ts';
import type { RunResult } from '../../../../sim/run.ts';
import type { Fault, Link } from '../../../../sim/schedule/fault.ts';
import { fieldOf } from '../../../../sim/schedule/file/errors.ts';
import { MAX_PEERS } from '../../../../sim/schedule/file/fields.ts';
import type { Discarded, Note } from '../../../../sim/world/observer.ts';
import { describeFault } from '../../../format/notes.ts';
import {
  RunEvent,
  RunMessage,
  KIND_OF_EVENT,
  type Touch,
  type Aside,
} from '../../../recorder/run-event.ts';
import { FullRecorder } from '../../../recorder/run-recorder.ts';
import { Recording } from '../../../recording.ts';
import { leavesOf } from '../consistency.ts';
import { decodeNote } from '../notes.ts';
import type { ServerState } from '../server-state.ts';
import type { Trace, TraceEffect, TraceEvent, TraceViolation, TraceSend } from '../trace.ts';

/** Bounds the arrays that are sized by a number in the file. */
const MAX_COUNT = 10_000_000;

/** Stands for an entry that an effect counts but that no stored state contains. */
const UNKNOWN_ENTRY: LogEntry = { term: 0, command: 'not in the trace' };

/**
 * `peer` only classifies timers and is never run. Events before `trace.header.from` are empty
 * placeholders, and the recording ends with the last stored event. Throws RaftSimError: E_TRUNCATED
 * if the trace has no keyframe, E_TOO_LARGE if it counts over 10 million messages or entries.
 */
export function recordingOfTrace(trace: Trace, peer: Peer, source: string): Recording {
  const { header } = trace;
  const [keyframe] = trace.keyframes;
  if (keyframe === undefined) {
    const expected = 'the initial state of the servers';
    throw new RaftSimError('E_TRUNCATED', {
      source,
      path: 'line 2',
      found: 'the end of the file',
      expected,
    });
  }
  checkCounts(trace, source);
  const messages = new StoredMessages();
  const asides = new StoredAsides(header.schedule.faults);
  const servers = keyframe.servers.map((state) => new StoredServer(state));
  const speaker = withMembers(peer, { describe: messages.describe });
  const keeper = new FullRecorder(completePeer(speaker));
  // Slot 0 belongs to no server and is never read.
  keeper.beginning = [servers[0]!, ...servers].map((server) => server.touch());
  for (const send of header.sent) messages.send(send);
  const placeholder = new RunEvent({
    ...identityOf({ number: 0, name: 'note', node: 0, timeUs: 0, what: '', hash: keyframe.hash }),
    arrived: null,
    effects: [],
    sent: [],
    touches: [],
    asides: [],
  });
  for (let i = 0; i < header.from; i++) keeper.events.push(placeholder);
  for (const event of trace.events) keeper.events.push(eventOf(event, servers, messages, asides));
  for (const message of messages.all()) keeper.messages.push(message);
  // A trace lacks the plan of a walk, but exports must still see that no clock drove the clients.
  const schedule = header.isWalk ? { ...header.schedule, decisions: [] } : header.schedule;
  return new Recording(speaker, schedule, {
    run: { keeper, result: resultOf(trace), travel: null },
  });
}

function checkCounts({ header, events }: Trace, source: string): void {
  const check = (count: number, path: string): void => {
    if (count <= MAX_COUNT) return;
    const expected = `at most ${MAX_COUNT} messages or entries`;
    throw new RaftSimError('E_TOO_LARGE', { source, path, found: String(count), expected });
  };
  for (const { message } of header.sent) check(message, 'line 1.sends');
  let entries = 0;
  for (const { number, message, sends, effects } of events) {
    for (const [type, ...values] of effects) {
      if (type === 'apply' || type === 'appendEntries') entries += Math.abs(Number(values.at(-1)));
    }
    check(Math.max(entries, message, sends.at(-1)?.message ?? 0), `event ${number}`);
  }
}

function eventOf(
  event: TraceEvent,
  servers: readonly StoredServer[],
  messages: StoredMessages,
  asides: StoredAsides,
): RunEvent {
  const own = servers[event.node - 1];
  const before = own?.touch().view.log;
  for (const [node, path, , value] of event.changes) servers[node - 1]!.set(path, value);
  const changed = new Set(event.changes.map(([node]) => node));
  const touches = [...changed].map((node) => servers[node - 1]!.touch());
  const logs = [own?.touch().view.log, before] as const;
  const arrived = messages.deliver(event);
  const effects = event.effects.map((effect) => effectOf(effect, event, logs, messages));
  const sent = event.sends.map((send) => messages.send(send, event));
  // A trace lists a send among the effects only if it waits for a write.
  for (const { from, to, message } of sent) {
    if (from !== event.node || messages.wasRequested(message)) continue;
    effects.push({ type: 'send', to, message, requires: 0 });
  }
  for (const { node } of event.crashes) messages.crash(node);
  return new RunEvent({
    ...identityOf(event),
    arrived,
    effects,
    sent,
    touches,
    asides: asides.of(event),
  });
}

type Identity = Pick<
  ConstructorParameters<typeof RunEvent>[0],
  'number' | 'name' | 'node' | 'happened' | 'about' | 'rolling'
>;

function identityOf(
  event: Pick<TraceEvent, 'number' | 'name' | 'node' | 'timeUs' | 'what' | 'hash'>,
): Identity {
  const { number, name, node, timeUs, what, hash } = event;
  const ordinal = Number(/^w?(\d+)$/.exec(what)?.[1] ?? 0);
  const happened = new SimEvent(
    KIND_OF_EVENT[name],
    timeUs,
    node,
    ANY_INCARNATION,
    ordinal,
    null,
    null,
  );
  const rolling = { first: parseInt(hash.slice(0, 8), 16), second: parseInt(hash.slice(8), 16) };
  return { number, name, node, happened, about: what, rolling };
}

function effectOf(
  [type, ...values]: TraceEffect,
  event: TraceEvent,
  [after, before]: readonly (LogView | undefined)[],
  messages: StoredMessages,
): Effect {
  const [a = 0, b = 0, c = 0] = values.map(Number);
  const entries = (first: number, length: number): LogEntry[] =>
    Array.from(
      { length },
      (_, i) => after?.entryAt(first + i) ?? before?.entryAt(first + i) ?? UNKNOWN_ENTRY,
    );
  // Request ids and the data of snapshots and blobs are not stored.
  const id = '?';
  switch (type) {
    case 'saveHardState':
      return { type, token: a, term: b, votedFor: c };
    case 'appendEntries':
      return { type, token: a, after: b, entries: entries(b + 1, c) };
    case 'saveSnapshot':
      return { type, token: a, snapshot: { index: b, term: c, data: null } };
    case 'saveBlob': {
      const data = '?'.repeat(Math.min(Math.max(c, 0), MAX_COUNT));
      const blob = { type, token: a, key: String(values[1]), data };
      return values[3] === 1 ? { ...blob, append: true } : blob;
    }
    case 'send':
      return { type, to: a, requires: b, message: messages.request(event, a, String(values[2])) };
    case 'setTimer':
      return { type, timer: String(values[0]), minUs: b, maxUs: c };
    case 'cancelTimer':
      return { type, timer: String(values[0]) };
    case 'apply':
      return { type, first: a, entries: entries(a, b) };
    case 'applySnapshot':
      return { type, snapshot: { index: a, term: b, data: null } };
    case 'proposalAccepted':
      return { type, id, index: a, term: b };
    case 'readReady':
      return { type, id, index: a };
    case 'requestDropped':
    case 'proposalForwarded':
      return { type, id, leader: a };
    case 'transferResult':
      return { type, to: a, succeeded: b === 1 };
    case 'requestSnapshot':
    case 'stop':
      return { type };
  }
}

function resultOf({ header, keyframes, events, violation, end }: Trace): RunResult {
  const last = end ?? events.at(-1);
  return {
    // A trace without an end does not show that the run passed.
    verdict: end?.verdict ?? (violation === null ? 'limit' : 'violation'),
    violation: violation && violationOf(violation),
    hash: last?.hash ?? keyframes[0]!.hash,
    events: header.from + events.length,
    simulatedUs: last?.timeUs ?? 0,
    unwatched: header.unwatched,
    answered: events.reduce((sum, { answers }) => sum + answers.length, 0),
    // A trace stores none of the following.
    expected: null,
    limit: null,
    recovery: null,
    recoveryReason: '',
    committed: 0,
    inapplicable: [],
    tally: new Tally().report(),
    evaluations: {},
  };
}

function violationOf({ at: _at, node, ...described }: TraceViolation): Violation {
  return { ...described, peer: node, code: 'stored', facts: {}, refersTo: [] };
}

/** Rebuilds the successive states of a server from a keyframe and the changes in a trace. */
class StoredServer {
  private scalars: Omit<ServerState, 'log' | 'progress'>;
  private progress: readonly (ProgressView | null)[] = [];
  /** Every entry that each index has held, so that all views can share one log without copies. */
  private readonly entries = new Map<number, [since: number, entry: LogEntry | undefined][]>();
  private length = 0;
  private revision = 0;

  constructor(state: ServerState) {
    this.scalars = state;
    for (const [path, value] of leavesOf(state)) this.set(path, value);
  }

  /** Applies one change. `path` is as in a trace: `term`, `log.6`, `progress.2`. */
  set(path: string, value: unknown): void {
    const [field, key] = path.split('.');
    const index = Number(key);
    const pair = Array.isArray(value) ? (value as readonly unknown[]) : null;
    if (field === 'log') {
      const history = this.entries.getOrInsert(index, []);
      this.length += Number(pair !== null) - Number(history.at(-1)?.[1] !== undefined);
      history.push([++this.revision, pair === null ? undefined : entryOf(pair)]);
    } else if (field === 'progress') {
      const next = pair && { matchIndex: Number(pair[0]), nextIndex: Number(pair[1]) };
      this.progress = Array.from({ length: MAX_PEERS + 1 }, (_, id) =>
        id === index ? next : (this.progress[id] ?? null),
      );
    } else {
      this.scalars = { ...this.scalars, [path]: value };
    }
  }

  /** The current state. Later changes do not affect it. */
  touch(): Touch<unknown> {
    const { revision, entries } = this;
    const { node, up, incarnation, snapshotIndex, snapshotTerm, ...shown } = this.scalars;
    const entryAt = (index: number): LogEntry | undefined =>
      entries.get(index)?.findLast(([since]) => since <= revision)?.[1];
    const lastIndex = snapshotIndex + this.length;
    const lastTerm = entryAt(lastIndex)?.term ?? snapshotTerm;
    const log = { snapshotIndex, snapshotTerm, lastIndex, lastTerm, entryAt };
    const progress = this.progress.some((each) => each !== null) ? this.progress : null;
    return { node, up, incarnation, view: { ...shown, log, progress }, state: null };
  }
}

function entryOf([stored, command]: readonly unknown[]): LogEntry {
  const term = Number(stored);
  if (command === null) return { term, kind: 'noop' };
  const configuration = fieldOf(command, 'config');
  return isConfiguration(configuration)
    ? { term, kind: 'config', configuration }
    : { term, command };
}

function isConfiguration(value: unknown): value is Configuration {
  return ['voters', 'learners', 'outgoing'].every((name) => Array.isArray(fieldOf(value, name)));
}

interface Waiting {
  readonly event: TraceEvent;
  readonly to: number;
  readonly message: PeerMessage;
}

/** Rebuilds the messages of a trace, and links each to the effect that requested it. */
class StoredMessages {
  private readonly known: (RunMessage | undefined)[] = [];
  private readonly descriptions = new Map<PeerMessage, string>();
  private readonly requested = new Set<PeerMessage>();
  private waiting: Waiting[] = [];

  /** The description that the trace has for a message. */
  readonly describe = (message: PeerMessage): string => this.descriptions.get(message) ?? '';

  /** A message that waits for a write. A trace has its body only if it is sent later. */
  request(event: TraceEvent, to: number, says: string): PeerMessage {
    const message = { type: '' };
    this.descriptions.set(message, says);
    this.requested.add(message);
    this.waiting.push({ event, to, message });
    return message;
  }

  /** Whether `message` came from {@link request}. */
  wasRequested(message: PeerMessage): boolean {
    return this.requested.has(message);
  }

  /** Drops the waiting messages of a server that has crashed. */
  crash(node: number): void {
    this.waiting = this.waiting.filter(({ event }) => event.node !== node);
  }

  /** Records a message sent in `event`, or before the first stored event if that is omitted. */
  send(send: TraceSend, event?: TraceEvent): RunMessage {
    const at = this.waiting.findIndex(
      (each) =>
        (each.event === event || event?.name === 'persisted') &&
        each.event.node === send.from &&
        each.to === send.to &&
        this.describe(each.message) === send.says,
    );
    const message = at < 0 ? { type: send.kind } : this.waiting.splice(at, 1)[0]!.message;
    Object.assign(message, send.body);
    this.descriptions.set(message, send.says);
    return (this.known[send.message] = this.build(send, message, event));
  }

  /** The message that `event` delivers; null if it is not a delivery. */
  deliver({ number, message, from, node: to, what: says, body }: TraceEvent): RunMessage | null {
    if (message < 0) return null;
    const arrived =
      this.known[message] ??
      this.send({ ...UNKNOWN, message, from, to, kind: says.split(' ')[0]!, says, body });
    arrived.arrivals = [...arrived.arrivals, number];
    return arrived;
  }

  /** All messages by number. A placeholder stands for each that lies outside the stored events. */
  all(): RunMessage[] {
    const placeholder = this.build(UNKNOWN, { type: '' });
    return Array.from(this.known, (each) => each ?? placeholder);
  }

  private build(send: TraceSend, message: PeerMessage, event?: TraceEvent): RunMessage {
    const { message: number, from, to, kind, nth, fate } = send;
    const speaker = { messageKinds: [kind], describe: this.describe };
    const envelope = { ...NOT_STORED, from, to, kind: 0, nth, number, message };
    return new RunMessage(speaker, envelope, fate, event?.number ?? -1, event?.timeUs ?? 0);
  }
}

const NOT_STORED = {
  fromIncarnation: ANY_INCARNATION,
  incarnation: ANY_INCARNATION,
  term: 0,
  vote: 0,
  match: 0,
};

const UNKNOWN: TraceSend = {
  message: 0,
  from: 0,
  to: 0,
  kind: '',
  nth: 0,
  says: '',
  fate: 'sent',
  body: null,
};

/** Rebuilds the faults, crashes and client requests of an event, which a trace stores as text. */
class StoredAsides {
  private readonly scheduled: ReadonlyMap<string, Fault>;
  private readonly active: Fault[] = [];

  constructor(faults: readonly Fault[]) {
    this.scheduled = new Map(faults.map((fault) => [describeFault(fault), fault]));
  }

  /** Must be called for the events in order, because it pairs each fault with its end. */
  of({ name, node, what, note, asides, crashes, answers, timeUs }: TraceEvent): Aside[] {
    const all = asides.map((text): Aside => ({
      kind: 'note',
      note: this.noteOf(text, node, timeUs),
    }));
    if (name === 'propose') all.push({ kind: 'offer', node, command: parseCommand(what) });
    for (const { node: crashed, cause, ...survival } of crashes) {
      all.push({ kind: 'crash', crash: { node: crashed, survival, cause: cause as FaultName } });
    }
    for (const [server, command] of answers) {
      all.push({ kind: 'answer', node: server, command });
    }
    if (note !== null) {
      const why: Discarded = note.includes('incarnation')
        ? 'answers-earlier-incarnation'
        : 'node-is-down';
      all.push({ kind: 'discarded', why });
    }
    return all;
  }

  private noteOf(text: string, node: number, atUs: number): Note {
    const [, phase, description = ''] = /^(fault|over): (.*)$/.exec(text) ?? [];
    if (phase === 'fault') {
      const known = this.scheduled.get(description) ?? parseStrike(description, atUs);
      if (known !== null && describeFault(known) === description) {
        const fault = { ...known, atUs };
        this.active.push(fault);
        return { kind: 'fault-begins', fault };
      }
    } else if (phase === 'over') {
      const at = this.active.findIndex((fault) => describeFault(fault) === description);
      if (at >= 0) return { kind: 'fault-ends', fault: this.active.splice(at, 1)[0]! };
    }
    return decodeNote(text, node);
  }
}

/** Parses a fault that an adversary caused, which the schedule does not list. */
function parseStrike(text: string, atUs: number): Fault | null {
  const [, kind, node, shape, pairs = '', ms] =
    /^(\w+) (?:n(\d+)|\(([\w-]+)\) (.*)) for (\d+) ms$/.exec(text) ?? [];
  const forUs = Number(ms) * 1_000;
  if (kind === 'crash' || kind === 'pause') return { kind, atUs, forUs, node: Number(node) };
  if (kind !== 'partition' && kind !== 'clog') return null;
  const links = [...pairs.matchAll(/n(\d+)([->])n(\d+)/g)].flatMap(([, a, sign, b]): Link[] => {
    const link: Link = [Number(a), Number(b)];
    return sign === '>' ? [link] : [link, [link[1], link[0]]];
  });
  return { kind, atUs, forUs, shape, links } as Fault;
}

function parseCommand(text: string): unknown {
  const numbered = /^c(\d+)\.(\d+)$/.exec(text);
  if (numbered !== null) return commandOf(Number(numbered[1]), Number(numbered[2]));
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
