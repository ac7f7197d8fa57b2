/**
 * Recognises a server that keeps receiving the same few messages, at a high rate, while its state does
 * not change. Such a run takes minutes to reach its end, because each heartbeat may start another
 * endless exchange.
 *
 * A message that was not seen before counts as progress, since a leader may be backing up through its
 * log or sending a snapshot in pieces. That does not hold just after its sender's log has grown.
 */
import { NONE, type PeerId, type PeerView, type Us } from '../../../contract/peer.ts';
import type { Envelope } from '../../node/envelope.ts';
import type { NodeFacts } from '../../node/node.ts';
import { membersOf } from '../quorum.ts';
import {
  findLeader,
  longestRoundUs,
  whyRecoveryIsImpossible,
  type Exchange,
  type RecoveringWorld,
} from './liveness.ts';
import { fieldsIn } from './message-fields.ts';

/** A server is busy if it receives this many messages within an election timeout. */
const WINDOW = 64;

/** Messages that a server has received without any progress. */
export interface Repetition {
  readonly server: PeerId;
  readonly count: number;
  readonly sinceUs: Us;
  /** The last message that it received, and its last answer to that sender, if any. */
  readonly request: Envelope;
  readonly reply: Envelope | null;
}

interface Watch {
  /** The messages of the current window, when that began, and the server's state then. */
  received: number;
  windowUs: Us;
  state: string;
  /** The keys of the messages so far. It is null unless the server is busy and unchanged. */
  seen: Set<string> | null;
  count: number;
  sinceUs: Us;
  /** By sender, its state at its last message, and when that was first seen. */
  senders: Readonly<Record<PeerId, readonly [state: string, sinceUs: Us]>>;
  /** The last message since it became busy that was no heartbeat. Those only accompany a livelock. */
  request: Envelope | null;
  /** The last message of each kind that it has sent, oldest first. */
  replies: readonly Envelope[];
}

function stateOf({ term, commitIndex, log }: PeerView): string {
  return `${term} ${commitIndex} ${log.lastIndex} ${log.lastTerm}`;
}

export class LivelockDetector {
  /** The list is indexed by server. */
  private readonly watches: (Watch | undefined)[] = [];

  /** Counts a message that `node` has handled. Returns what is repeating, or null if nothing is. */
  delivered(world: RecoveringWorld, node: NodeFacts, request: Envelope): Repetition | null {
    const { nowUs, config } = world;
    const watch = (this.watches[node.id] ??= createWatch());
    if (++watch.received === WINDOW) {
      const state = stateOf(node.view);
      const isBusy = nowUs - watch.windowUs < config.raft.electionTimeoutMaxUs;
      if (!isBusy || state !== watch.state || node.view.role === 'leader') watch.seen = null;
      else watch.seen ??= new Set();
      watch.received = 0;
      watch.windowUs = nowUs;
      watch.state = state;
    }
    if (watch.seen === null) return null;
    const { from } = request;
    const state = stateOf(world.nodes[from]!.view);
    if (watch.senders[from]?.[0] !== state) {
      watch.senders = { ...watch.senders, [from]: [state, nowUs] };
    }
    const key = keyOf(world, request);
    const isSenderSettled = nowUs - watch.senders[from]![1] > 2 * longestRoundUs(config);
    if (watch.seen.size === 0 || (isSenderSettled && !watch.seen.has(key))) {
      watch.count = 0;
      watch.sinceUs = nowUs;
    }
    if (watch.seen.size === 0) watch.request = null;
    if (world.peer!.meanings?.[request.kind] !== 'heartbeat') watch.request = request;
    watch.seen.add(key);
    const count = ++watch.count;
    // The server's state is compared at the end of a window, so only then is the count certain.
    if (watch.received !== 0) return null;
    const repeated = watch.request ?? request;
    const reply = replyTo(world, repeated, watch.replies);
    return { server: node.id, count, sinceUs: watch.sinceUs, request: repeated, reply };
  }

  sent(envelope: Envelope): void {
    const watch = this.watches[envelope.from];
    if (watch === undefined || watch.seen === null) return;
    watch.replies = [...watch.replies.filter(({ kind }) => kind !== envelope.kind), envelope];
  }

  clone(): LivelockDetector {
    const copy = new LivelockDetector();
    this.watches.forEach((watch, id) => {
      copy.watches[id] = watch && { ...watch, seen: watch.seen && new Set(watch.seen) };
    });
    return copy;
  }
}

/** Puts a repetition into words. */
export function exchangeOf({ nowUs, peer }: RecoveringWorld, found: Repetition): Exchange {
  const { server, count, sinceUs, request, reply } = found;
  return {
    server,
    from: request.from,
    request: peer!.describe!(request.message),
    reply: reply && peer!.describe!(reply.message),
    count,
    forMs: Math.round((nowUs - sinceUs) / 1000),
  };
}

/** Whether a cluster that should recover has no leader, or has `node` as a member that is behind. */
export function holdsUpRecovery(world: RecoveringWorld, { id, view }: NodeFacts): boolean {
  const leader = world.nodes[findLeader(world)]!;
  const isBehind =
    view.commitIndex < leader.view.commitIndex || view.log.lastIndex < leader.view.log.lastIndex;
  const isNeeded = leader.id === NONE || (isBehind && membersOf(leader.configuration).includes(id));
  return isNeeded && whyRecoveryIsImpossible(world, -Infinity) === null;
}

/** A server may answer only after a write, so its last message can belong to another request. */
function replyTo(
  { peer }: RecoveringWorld,
  { from, kind }: Envelope,
  sent: readonly Envelope[],
): Envelope | null {
  const replies = sent.filter(({ to }) => to === from);
  const expected = `${peer!.meanings?.[kind]?.replace(/ request$/, '')} reply`;
  const matching = replies.findLast((each) => peer!.meanings?.[each.kind] === expected);
  return matching ?? replies.at(-1) ?? null;
}

function createWatch(): Watch {
  const state = '';
  return {
    received: 0,
    windowUs: 0,
    state,
    seen: null,
    count: 0,
    sinceUs: 0,
    senders: {},
    request: null,
    replies: [],
  };
}

/**
 * Returns a key that a message shares with its retries. It omits ids and times, which are the numbers
 * beyond the sender's log and term. The offsets in a snapshot are large too, but they show progress.
 */
function keyOf(world: RecoveringWorld, { from, kind, message }: Envelope): string {
  const { term, log } = world.nodes[from]!.view;
  const isSnapshot = world.peer!.meanings?.[kind] === 'snapshot';
  const most = isSnapshot ? Infinity : Math.max(term, log.lastIndex) + 1;
  const values = fieldsIn(world, message).map(([, value]) =>
    typeof value === 'number' && Math.abs(value) > most ? '#' : String(value),
  );
  return `${kind} ${values.join()}`;
}
