/**
 * A recorded run on decisions, told by what each of them did. A decision and what follows at once (writes and services that
 * take no time) are one step; what follows the last decision by the clock is none.
 */
import {
  NONE,
  type Peer,
  type PeerId,
  type PeerMessage,
  type PeerView,
} from '../../contract/peer.ts';
import { isWrite } from '../../sim/node/disk.ts';
import type { Node } from '../../sim/node/node.ts';
import type { CompletePeer } from '../../sim/peer/complete-peer.ts';
import { placeOfDecision } from '../../sim/schedule/decision.ts';
import { STEP_US } from '../../sim/world/order.ts';
import { compactLog } from '../format/format.ts';
import type { RunEvent, RunMessage } from '../recorder/run-event.ts';
import { Recording } from '../recording.ts';
import type {
  RecordedStep,
  SentMessage,
  Stored,
  UnsentMessage,
  WriteGroup,
} from '../format/steps.ts';
import type { Settled } from './settle.ts';

/** What a server had under way. */
interface Look {
  readonly view: PeerView;
  readonly down: Stored | null;
  readonly held: readonly object[];
  readonly waiting: readonly UnsentMessage[];
  readonly writes: readonly WriteGroup[];
}

/**
 * Records the run of what was settled, and tells what each decision did. Nothing is frozen: the run has to come out as it
 * did when it was settled.
 */
export function recordRun<S, M extends PeerMessage>(
  given: Peer<S, M>,
  settled: Settled,
): RunRecord {
  const recording = new Recording(given, settled.schedule, { strict: false });
  const { peer } = recording;
  const events = decidedEvents(recording.events);
  const isHealed = events.length < recording.length;
  const last = settled.decisions.length - 1;
  /** The k-th decision happens k steps of time into the run. A run that never recovered broke in none of them. */
  const stepOf = (event: number): number => {
    if (event < 0) return -1;
    return event < events.length ? events[event]!.timeUs / STEP_US - 1 : last;
  };
  const messages = recording.messages
    .filter(({ sentIn }) => !isHealed || sentIn < events.length)
    .map((message): SentMessage => {
      const { from, to, kind, nth, sentIn, arrivals } = message;
      const arrivedIn = arrivals.filter((event) => event < events.length).map(stepOf);
      const told = tell(peer, from, to, message.message);
      return { ...told, kind, nth, sentIn: stepOf(sentIn), arrivedIn };
    });
  const sent: number[][] = settled.decisions.map(() => []);
  messages.forEach(({ sentIn }, place) => sent[sentIn]?.push(place));
  const groups = recording.worldAt(0).nodes.map(() => new Map<number, WriteGroup>());
  const looks = recording
    .worldAt(0)
    .nodes.map((node) => (node.id === NONE ? null : lookAt(peer, node, groups[node.id]!)));
  let position = 0;
  const steps = settled.decisions.map((decision, step): RecordedStep => {
    const start = position;
    while (position < events.length && stepOf(position) <= step) position++;
    const own = events.slice(start, position);
    const node = placeOfDecision(decision);
    const before = looks[node]!;
    for (const event of own) noteWrites(groups[node]!, event);
    const after = lookAt(peer, recording.worldAt(position).nodes[node]!, groups[node]!);
    looks[node] = after;
    const isCrash = decision.do === 'crash';
    const isLost = isCrash || decision.do === 'fail-write';
    // The next incarnation numbers its writes from 1 again.
    if (isCrash) groups[node]!.clear();
    return {
      decision,
      node,
      cause: stepOf(own.find(({ arrived }) => arrived !== null)?.arrived?.sentIn ?? -1),
      before: before.view,
      after: after.view,
      down: after.down,
      // Others may be told of a connection that broke.
      effects: own.flatMap((event) => (event.node === node ? event.effects : [])),
      sent: sent[step]!,
      waiting: after.waiting.filter((_, i) => !before.held.includes(after.held[i]!)),
      begun: after.writes.filter(({ token }) => !before.writes.some((old) => old.token === token)),
      ended: isLost ? before.writes : decision.do === 'persist' ? before.writes.slice(0, 1) : [],
      unsent: isLost ? before.waiting : [],
      discarded: own.findLast(({ discarded }) => discarded !== null)?.discarded ?? null,
    };
  });
  const late = recording.messages.filter(({ sentIn }) => isHealed && sentIn >= events.length);
  const aftermath = exchangesIn(late, (message) => peer.describe(message));
  return { settled, recording, stepOf, steps, messages, servers: recording.size, aftermath };
}

function exchangesIn<M extends PeerMessage>(
  messages: readonly RunMessage<M>[],
  describe: (message: M) => string,
): readonly Exchange[] {
  const exchanges = new Map<string, RunMessage<M>[]>();
  for (const message of messages.filter(({ arrivals }) => arrivals.length > 0)) {
    const name = `${message.from} ${message.kind}`;
    const alike = exchanges.get(name);
    if (alike === undefined) exchanges.set(name, [message]);
    else alike.push(message);
  }
  return [...exchanges.values()]
    .sort((a, b) => b.length - a.length)
    .map((alike) => {
      const { from, message } = alike.at(-1)!;
      const to = [...new Set(alike.map((each) => each.to))].toSorted((a, b) => a - b);
      return { from, to, says: describe(message), count: alike.length };
    });
}

/** Those before the faults stop: what follows goes by the clock. */
function decidedEvents<S, M extends PeerMessage>(
  events: readonly RunEvent<S, M>[],
): readonly RunEvent<S, M>[] {
  const healedAt = events.findIndex(({ name }) => name === 'heal');
  return healedAt < 0 ? events : events.slice(0, healedAt);
}

/** The writes of an event reach the disk together, under the number of the last one. */
function noteWrites(groups: Map<number, WriteGroup>, { effects }: RunEvent): void {
  const writes = effects.filter(isWrite);
  const newest = writes.at(-1);
  if (newest === undefined || !('token' in newest)) return;
  groups.set(newest.token, { token: newest.token, effects: writes });
}

/** What is under way at a server; what it wrote as it started is in no group. */
function lookAt<S, M extends PeerMessage>(
  peer: CompletePeer<S, M>,
  node: Node<S, M>,
  groups: ReadonlyMap<number, WriteGroup>,
): Look {
  const { view, up, disk, held } = node;
  const { term, votedFor, log } = disk;
  if (!up) {
    const down = { term, votedFor, log: compactLog(log) };
    return { view, down, held: [], waiting: [], writes: [] };
  }
  const waiting = held.map(({ to, message }) => tell(peer, node.id, to, message));
  const writes = disk.pendingTokens.map((token) => groups.get(token) ?? { token, effects: [] });
  return { view, down: null, held: held.slice(), waiting, writes };
}

/** What a message says, and what its sender claims by it. */
function tell<S, M extends PeerMessage>(
  peer: CompletePeer<S, M>,
  from: PeerId,
  to: PeerId,
  message: M,
): UnsentMessage {
  const { term = 0, vote = NONE, match = 0 } = peer.claims(message, from, to) ?? {};
  return { from, to, says: peer.describe(message), term, vote, match };
}

/** Messages of one kind from one server, which arrived. */
export interface Exchange {
  readonly from: PeerId;
  readonly to: readonly PeerId[];
  /** The last one. */
  readonly says: string;
  readonly count: number;
}

export interface RunRecord {
  /** What arrived after the faults had stopped, most first. */
  readonly aftermath: readonly Exchange[];
  readonly settled: Settled;
  readonly recording: Recording;
  /** The step that an event of the recording belongs to. */
  readonly stepOf: (event: number) => number;
  readonly steps: readonly RecordedStep[];
  readonly messages: readonly SentMessage[];
  /** Number of servers. */
  readonly servers: number;
}
