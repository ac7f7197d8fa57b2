/** Whether a leader may read by itself, worked out from its timers, its followers' promises and the dates in its log. */
import {
  NONE,
  type LogEntry,
  type PeerId,
  type Snapshot,
  type RequestId,
  type Us,
} from '../../contract/index.ts';
import type { Dated, Written } from '../../raft/messages/written.ts';
import { isQuorum } from '../../sim/check/quorum.ts';
import { including, NOTHING, termAt, auditRule, type Seen, type Fail } from './step.ts';

export interface Leases {
  /** The timer of the lease that a majority has granted. */
  readonly held: string | null;
  readonly asked: {
    readonly timer: string;
    readonly round: number;
    readonly by: readonly PeerId[];
  } | null;
  readonly isForgone: boolean;
}

export const NO_LEASES: Leases = { held: null, asked: null, isForgone: false };

/** The leases after a step. `begun`: the timer of one that the step asks for, in `round`. */
export function leasesAfter(
  seen: Seen,
  leases: Leases,
  begun: string | undefined,
  round: number,
): Leases {
  if (seen.options.leaseReads !== true || leases.isForgone) return leases;
  if (seen.sent('TimeoutNow').length > 0) return { ...NO_LEASES, isForgone: true };
  const { timer, reply } = seen;
  const held = leases.held === timer || leases.held === begun ? null : leases.held;
  let asked = leases.asked?.timer === timer ? null : leases.asked;
  if (begun !== undefined) {
    asked = { timer: begun, round, by: NOTHING };
  } else if (
    asked !== null &&
    reply?.type === 'AppendEntriesReply' &&
    reply.isPromise &&
    reply.round >= asked.round
  ) {
    asked = { ...asked, by: including(asked.by, seen.from) };
  } else {
    return { held, asked, isForgone: false };
  }
  return seen.isQuorumWith(asked.by)
    ? { held: asked.timer, asked: null, isForgone: false }
    : { held, asked, isForgone: false };
}

/** LeaseGuard: whether the newest committed entry is young, and no entry of a predecessor is in limbo. */
export function isGuarded(seen: Seen): boolean {
  const { log, commitIndex, term } = seen.before;
  const { clock } = seen.config;
  const written = dateAt(seen, commitIndex);
  if (written === undefined || clock === undefined) return false;
  const isInLimbo = commitIndex < log.lastIndex && termAt(log, commitIndex + 1) < term;
  return !isInLimbo && clock.latestUs - written.earliestUs < written.leaseUs;
}

/** When the entry at `index`, or the snapshot that ends there, says that it was written. */
export function dateAt({ after, base }: Seen, index: number): Written | undefined {
  const holder: Dated<LogEntry | Snapshot> | undefined =
    index === base?.index ? base : after.log.entryAt(index);
  return holder?.written;
}

/** When a leader allows a read. One that is too early is rarely stale, and one that is too late never is. */

interface Read {
  readonly isOwn: boolean;
  /** The first round that begins after it, and who has answered that or a later one. */
  readonly round: number;
  readonly by: readonly PeerId[];
}

interface Notes {
  /** The newest round of heartbeats. */
  readonly round: number;
  readonly reads: readonly Read[];
  readonly leases: Leases;
  readonly isFlushDue: boolean;
}

const initial: Notes = { round: 0, reads: NOTHING, leases: NO_LEASES, isFlushDue: false };

const breaches = {
  early: 'allows a read without a lease, and before a majority has confirmed that it leads',
  late: 'leaves a read waiting that it could answer',
  'wrong-round': 'begins a round of heartbeats that no read waits for, or none where one does',
  'wrong-lease': 'does not renew its lease as `leaseReads` says',
  'lease-length': 'takes a lease of another length than the drift of clocks allows',
};

export const leaderReads = auditRule({
  name: 'Timely Reads',
  breaches,
  initial,
  judge(seen, notes, fail) {
    if (!seen.leads) {
      if (!seen.led) return initial;
      const ended = seen.did('requestDropped').length + seen.did('readReady').length;
      return ended < notes.reads.filter(({ isOwn }) => isOwn).length ? fail(seen, 'late') : initial;
    }
    const begun = begunLease(seen, notes.leases, fail);
    const reads = readsAfter(seen, notes, fail);
    const waits = (reads.at(-1)?.round ?? 0) > notes.round;
    const flushes = seen.timer === 'flush';
    const isFlushDue = (notes.isFlushDue && !flushes) || seen.sets('flush') !== undefined;
    if (flushes ? !isRoundRight(seen, waits) : waits && !isFlushDue) fail(seen, 'wrong-round');
    const round = notes.round + Number(begun !== undefined || (flushes && waits));
    return { round, reads, leases: leasesAfter(seen, notes.leases, begun, round), isFlushDue };
  },
});

function isRoundRight(seen: Seen, waits: boolean): boolean {
  if (!waits) return seen.sent('AppendEntries').every(({ entries }) => entries.length > 0);
  return seen.did('send').length > 0 || seen.isQuorumWith(NOTHING);
}

/** The timer of the lease that the step asks for. */
function begunLease(
  seen: Seen,
  { held, asked, isForgone }: Leases,
  fail: Fail<typeof breaches>,
): string | undefined {
  if (seen.led && seen.timer !== 'heartbeat') return undefined;
  const set = seen.did('setTimer').find(({ timer }) => timer.startsWith('lease'));
  const isDue = seen.options.leaseReads === true && asked === null && !isForgone;
  if (isDue !== (set !== undefined) || set?.timer === held) fail(seen, 'wrong-lease');
  if (set === undefined) return undefined;
  const { electionTimeoutMinUs, clockDriftPpm } = seen.config;
  const spareUs =
    (electionTimeoutMinUs * (1e6 - clockDriftPpm)) / (1e6 + clockDriftPpm) - set.maxUs;
  return spareUs >= 0 && spareUs < 1 ? set.timer : fail(seen, 'lease-length');
}

function readsAfter(
  seen: Seen,
  { reads: earlier, round, leases }: Notes,
  fail: Fail<typeof breaches>,
): readonly Read[] {
  const { before, reply } = seen;
  const isOwn = seen.input?.type === 'read';
  let reads = earlier;
  let due = 0;
  if (isOwn || seen.message?.type === 'ReadIndex') {
    const isReadable = termAt(before.log, before.commitIndex) === before.term;
    if (isGuarded(seen) || (isReadable && leases.held !== null)) due = 1;
    else if (isReadable) reads = [...reads, { isOwn, round: round + 1, by: NOTHING }];
    else if (seen.effects.length === 0) fail(seen, 'late');
  } else if (reads.length > 0 && reply?.type === 'AppendEntriesReply') {
    reads = reads.map((read) =>
      reply.round < read.round ? read : { ...read, by: including(read.by, seen.from) },
    );
  }
  const left = reads === earlier ? reads : reads.filter(({ by }) => !seen.isQuorumWith(by));
  due += reads.length - left.length;
  const allowed =
    seen.did('readReady').length +
    seen.sent('ReadIndexReply').filter(({ index }) => index >= 0).length;
  return allowed === due ? left : fail(seen, allowed > due ? 'early' : 'late');
}

/** Reads at servers that do not lead. The notes: those about which the leader was asked. */

export const forwardedReads = auditRule({
  name: 'Forwarded Reads',
  breaches: {
    'wrong-way': 'does not forward or refuse a read as `followerReads` says',
    'left-waiting': 'leaves a read waiting whose fate it knows',
    unfounded: 'ends a read otherwise than its leader has said',
  },
  initial: NOTHING,
  judge(seen, open: readonly RequestId[], fail) {
    const { input, message, before, after } = seen;
    if (seen.led) return NOTHING;
    if (input?.type === 'read') {
      const forwards = seen.options.followerReads === true && before.leader !== NONE;
      const done = forwards ? seen.sent('ReadIndex', before.leader) : seen.did('requestDropped');
      if (done.length !== 1 || seen.effects.length !== 1) fail(seen, 'wrong-way');
      return forwards ? including(open, input.id) : open;
    }
    if (message?.type === 'ReadIndex' && seen.sent('ReadIndexReply').length === 0)
      fail(seen, 'left-waiting');
    // A client that has waited too long for a read proposes it, under the same name.
    if (open.length === 0 || input?.type === 'propose') return open;
    const dropped = seen.did('requestDropped').filter(({ id }) => open.includes(id)).length;
    if (after.leader !== before.leader || after.term !== before.term) {
      if (dropped < open.length) fail(seen, 'left-waiting');
      return NOTHING;
    }
    const ready = seen.did('readReady').length;
    const isAnswer =
      message?.type === 'ReadIndexReply' &&
      seen.from === before.leader &&
      open.includes(message.id);
    if (!isAnswer) return dropped + ready === 0 ? open : fail(seen, 'unfounded');
    if (dropped + ready === 0) fail(seen, 'left-waiting');
    if (message.index < 0 !== dropped > 0) fail(seen, 'unfounded');
    return open.filter((id) => id !== message.id);
  },
});

/** How long a new leader with LeaseGuard holds back. The notes: until when a predecessor may read. */

export const leaseGuard = auditRule({
  name: 'Inherited Lease',
  breaches: {
    undated: 'writes an entry or a snapshot without the time',
    early: 'commits while a predecessor may still read',
    late: 'holds back commits after the lease, or sets no timer for its end',
  },
  initial: 0,
  judge(seen, earlier: Us, fail) {
    const {
      before,
      after,
      config: { clock },
      options: { leaseUs },
    } = seen;
    if (!seen.leads || clock === undefined || leaseUs === undefined) return earlier;
    const { lastIndex } = before.log;
    const isDated = (index: number): boolean => index === 0 || dateAt(seen, index) !== undefined;
    if (after.log.lastIndex > lastIndex && !isDated(lastIndex + 1)) fail(seen, 'undated');
    if (!isDated(before.log.snapshotIndex)) fail(seen, 'undated');
    const untilUs = seen.led ? earlier : endOfLeases(seen);
    const waits = clock.earliestUs <= untilUs;
    const commits = after.commitIndex > before.commitIndex;
    if (waits && commits) fail(seen, 'early');
    if (seen.led && seen.timer !== 'guard') return untilUs;
    if (waits !== (seen.sets('guard') !== undefined) || (!waits && !commits && couldCommit(seen)))
      fail(seen, 'late');
    return untilUs;
  },
});

function endOfLeases(seen: Seen): Us {
  const { commitIndex, log } = seen.before;
  let endUs = Number.MIN_SAFE_INTEGER;
  for (let index = log.lastIndex; index >= commitIndex; index--) {
    const date = dateAt(seen, index);
    if (date !== undefined) endUs = Math.max(endUs, date.latestUs + date.leaseUs);
  }
  return endUs;
}

function couldCommit({
  after: { progress, log, term, commitIndex },
  configuration,
}: Seen): boolean {
  return isQuorum(configuration, (id) => {
    const match = progress?.[id]?.matchIndex ?? 0;
    return match > commitIndex && termAt(log, match) === term;
  });
}
