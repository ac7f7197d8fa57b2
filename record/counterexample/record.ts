/**
 * Records a run of decisions and groups its events into steps. A step is one decision plus the
 * writes and applies that follow it in zero time. The timed heal phase has no steps.
 */
import { hasFreedom } from '../../contract/freedoms.ts';
import {
  NONE,
  type Peer,
  type PeerId,
  type PeerMessage,
  type PeerView,
} from '../../contract/peer.ts';
import { describeLogLine } from '../format/events.ts';
import { countBelow } from '../../lib/arrays.ts';
import { diskRequests } from '../../sim/engine/blocking-writes.ts';
import { isWrite } from '../../sim/node/disk.ts';
import type { Node } from '../../sim/node/node.ts';
import type { CompletePeer } from '../../sim/peer/complete-peer.ts';
import { decisionNode } from '../../sim/schedule/decision.ts';
import { STEP_US } from '../../sim/world/scheduler.ts';
import { compactLog } from '../format/format.ts';
import type { EventName, RunEvent } from '../recorder/run-event.ts';
import { Recording } from '../recording.ts';
import type {
  RecordedStep,
  SentMessage,
  Stored,
  UnsentMessage,
  WriteGroup,
} from '../format/steps.ts';
import type { NormalisedRun } from './settle.ts';

/** A server's view, with its unfinished writes and waiting messages. */
interface ServerProgress {
  readonly view: PeerView;
  readonly down: Stored | null;
  readonly held: readonly object[];
  readonly waiting: readonly UnsentMessage[];
  readonly writes: readonly WriteGroup[];
}

/**
 * Records a normalised run and collects what each decision did. Nothing is frozen, because the run
 * must behave exactly as it did during normalisation.
 */
export function recordSteps<S, M extends PeerMessage>(
  given: Peer<S, M>,
  settled: NormalisedRun,
): RunRecord {
  return stepsOf(new Recording(given, settled.schedule, { strict: false }), settled);
}

/** Like {@link recordSteps}, for a run that is already recorded. */
export function stepsOf(recording: Recording, settled: NormalisedRun): RunRecord {
  const { peer } = recording;
  const events = recording.events.slice(0, recording.healAt);
  const isHealed = events.length < recording.length;
  const last = settled.decisions.length - 1;
  const timesUs = settled.decisions.map(({ atUs }, at) => atUs ?? (at + 1) * STEP_US);
  /** Each decision has its own instant. Heal-phase events map to the last step. */
  const stepOf = (event: number): number => {
    if (event < 0) return -1;
    return event < events.length ? countBelow(timesUs, events[event]!.timeUs + 1) - 1 : last;
  };
  const messages = recording.messages
    .filter(({ sentIn }) => !isHealed || sentIn < events.length)
    .map((message): SentMessage => {
      const { from, to, kind, nth, sentIn, arrivals } = message;
      const arrivedIn = arrivals.filter((event) => event < events.length).map(stepOf);
      const summary = summariseMessage(peer, from, to, message.message);
      return { ...summary, kind, nth, sentIn: stepOf(sentIn), arrivedIn };
    });
  const sent: number[][] = settled.decisions.map(() => []);
  messages.forEach(({ sentIn }, place) => sent[sentIn]?.push(place));
  const groups = recording.worldAt(0).nodes.map(() => new Map<number, WriteGroup>());
  const captured = recording
    .worldAt(0)
    .nodes.map((node) => (node.id === NONE ? null : captureServer(peer, node, groups[node.id]!)));
  const isSingle = hasFreedom({ config: settled.schedule.config, peer }, 'single-writes');
  let position = 0;
  const steps = settled.decisions.map((decision, step): RecordedStep => {
    const start = position;
    while (position < events.length && stepOf(position) <= step) position++;
    const own = events.slice(start, position);
    const node = decisionNode(decision);
    const before = captured[node]!;
    const server = recording.worldAt(position).nodes[node]!;
    for (const event of own) noteWrites(groups[node]!, event, isSingle && server.blockedOn === 0);
    const after = captureServer(peer, server, groups[node]!);
    const ordinalOf = (name: EventName): number | undefined =>
      own.find((event) => event.name === name && event.node === node)?.happened.ordinal;
    const durable = decision.do === 'persist' ? (ordinalOf('persisted') ?? 0) : 0;
    captured[node] = after;
    const isCrash = decision.do === 'crash';
    const isLost = isCrash || decision.do === 'fail-write';
    // The next incarnation numbers its writes from 1 again.
    if (isCrash) groups[node]!.clear();
    return {
      // The writes of the servers' start precede the first decision.
      event: own.find(({ number }) => stepOf(number) === step)?.number ?? position,
      decision,
      node,
      cause: stepOf(own.find(({ arrived }) => arrived !== null)?.arrived?.sentIn ?? -1),
      before: before.view,
      after: after.view,
      down: after.down,
      // The other end of a broken connection may have effects too; they are excluded.
      effects: own.flatMap((event) => (event.node === node ? event.effects : [])),
      sent: sent[step]!,
      waiting: after.waiting.filter((_, i) => !before.held.includes(after.held[i]!)),
      begun: after.writes.filter(({ token }) => !before.writes.some((old) => old.token === token)),
      ended: isLost ? before.writes : before.writes.filter(({ token }) => token <= durable),
      ...(decision.do === 'snapshot' && { capturedIndex: ordinalOf('snapshot') }),
      unsent: isLost ? before.waiting : [],
      discarded: own.findLast(({ discarded }) => discarded !== null)?.discarded ?? null,
      printed: own.flatMap(({ logs }) =>
        logs.filter(({ printed }) => printed).map(describeLogLine),
      ),
    };
  });
  return { settled, recording, stepOf, steps, messages };
}

/** Unless `isSingle`, the writes of an event become durable together, under the token of the last one. */
function noteWrites(
  groups: Map<number, WriteGroup>,
  { effects }: RunEvent,
  isSingle: boolean,
): void {
  const writes = effects.filter(isWrite);
  if (isSingle) {
    for (const write of writes) groups.set(write.token, { token: write.token, effects: [write] });
    return;
  }
  if (writes.some((each) => each.type === 'saveBlob' && each.file !== undefined)) {
    for (const { token, writes: part } of diskRequests(effects))
      groups.set(token, { token, effects: part });
    return;
  }
  const newest = writes.at(-1);
  if (newest === undefined || !('token' in newest)) return;
  groups.set(newest.token, { token: newest.token, effects: writes });
}

/** Captures a server's state. The writes that it made at start-up belong to no group. */
function captureServer(
  peer: CompletePeer,
  node: Node,
  groups: ReadonlyMap<number, WriteGroup>,
): ServerProgress {
  const { view, up, disk, held } = node;
  const { term, votedFor, log } = disk;
  if (!up) {
    // What its own files hold is unknown until it restarts.
    const down = disk.hasFiles
      ? { term: 0, votedFor: NONE, log: '?' }
      : { term, votedFor, log: compactLog(log) };
    return { view, down, held: [], waiting: [], writes: [] };
  }
  const waiting = held.map(({ to, message }) => summariseMessage(peer, node.id, to, message));
  const writes = disk.pendingTokens.map((token) => groups.get(token) ?? { token, effects: [] });
  return { view, down: null, held: held.slice(), waiting, writes };
}

/** Returns a message's description and its sender's claims. */
function summariseMessage<S, M extends PeerMessage>(
  peer: CompletePeer<S, M>,
  from: PeerId,
  to: PeerId,
  message: M,
): UnsentMessage {
  const { term = 0, vote = NONE, match = 0 } = peer.claims(message, from, to) ?? {};
  return { from, to, says: peer.describe(message), term, vote, match };
}

export interface RunRecord {
  readonly settled: NormalisedRun;
  readonly recording: Recording;
  /** The step that an event of the recording belongs to. */
  readonly stepOf: (event: number) => number;
  readonly steps: readonly RecordedStep[];
  readonly messages: readonly SentMessage[];
}
