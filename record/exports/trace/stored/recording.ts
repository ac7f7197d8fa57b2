/**
 * Builds a read-only recording from the events in a trace, without running anything. A trace with
 * other engine semantics can only be exported this way, because its schedule now gives another run.
 */
import type { Effect, LogEntry, LogView, Peer } from '../../../../contract/peer.ts';
import { RaftSimError } from '../../../../lib/errors.ts';
import { withMembers } from '../../../../lib/with-members.ts';
import { Tally } from '../../../../sim/coverage/tally.ts';
import { completePeer } from '../../../../sim/peer/complete-peer.ts';
import type { Violation } from '../../../../sim/check/violation.ts';
import { ANY_INCARNATION, EventKind, SimEvent } from '../../../../sim/node/events.ts';
import type { RunResult } from '../../../../sim/run.ts';
import { Keeper } from '../../../recorder/keeper.ts';
import { RunEvent, type EventName } from '../../../recorder/run-event.ts';
import { Recording } from '../../../recording.ts';
import type { Trace, TraceEffect, TraceEvent, TraceViolation } from '../trace.ts';
import { StoredAsides } from './asides.ts';
import { StoredMessages } from './messages.ts';
import { StoredServer } from './server.ts';

/** Bounds the arrays that are sized by a number in the file. */
const MAX_COUNT = 10_000_000;

/** Stands for an entry that an effect counts but that no stored state contains. */
const UNKNOWN_ENTRY: LogEntry = { term: 0, command: 'not in the trace' };

const KINDS: Readonly<Record<EventName, EventKind>> = {
  deliver: EventKind.Deliver,
  timer: EventKind.Timer,
  persisted: EventKind.Persisted,
  refused: EventKind.WriteFailed,
  applied: EventKind.Applied,
  snapshot: EventKind.Compact,
  propose: EventKind.Client,
  ask: EventKind.Client,
  client: EventKind.Client,
  crash: EventKind.Fault,
  restart: EventKind.Fault,
  fault: EventKind.Fault,
  disconnect: EventKind.Disconnect,
  sendFailed: EventKind.SendFailed,
  heal: EventKind.Heal,
  note: EventKind.Intervention,
};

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
  const keeper = new Keeper(completePeer(speaker));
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
  const happened = new SimEvent(KINDS[name], timeUs, node, ANY_INCARNATION, ordinal, null, null);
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
      return { type, id, leader: a };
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
