/** Audit rules for reads and leases, and the model of a leader's leases that they use. */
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
import { including, NOTHING, termAt, auditRule, type AuditedStep, type Fail } from './step.ts';

interface Leases {
  /** The timer of the lease that a majority has granted. */
  readonly held: string | null;
  readonly asked: {
    readonly timer: string;
    readonly round: number;
    readonly by: readonly PeerId[];
  } | null;
  readonly isForgone: boolean;
}

const NO_LEASES: Leases = { held: null, asked: null, isForgone: false };

/**
 * Returns the leases after a step. `begun` is the timer of a lease that the step requests in
 * `round`.
 */
function leasesAfter(
  step: AuditedStep,
  leases: Leases,
  begun: string | undefined,
  round: number,
): Leases {
  if (step.options.leaseReads !== true || leases.isForgone) return leases;
  if (step.sent('TimeoutNow').length > 0) return { ...NO_LEASES, isForgone: true };
  const { timer, reply } = step;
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
    asked = { ...asked, by: including(asked.by, step.from) };
  } else {
    return { held, asked, isForgone: false };
  }
  return step.isQuorumWith(asked.by)
    ? { held: asked.timer, asked: null, isForgone: false }
    : { held, asked, isForgone: false };
}

/**
 * LeaseGuard: whether the newest committed entry's lease is valid and no inherited entry is in
 * limbo.
 */
function isGuarded(step: AuditedStep): boolean {
  const { log, commitIndex, term } = step.before;
  const { clock } = step.config;
  const written = dateAt(step, commitIndex);
  if (written === undefined || clock === undefined) return false;
  const isInLimbo = commitIndex < log.lastIndex && termAt(log, commitIndex + 1) < term;
  return !isInLimbo && clock.latestUs - written.earliestUs < written.leaseUs;
}

/** Returns the timestamp of the entry at `index`, or of the snapshot that ends there. */
function dateAt({ after, base }: AuditedStep, index: number): Written | undefined {
  const holder: Dated<LogEntry | Snapshot> | undefined =
    index === base?.index ? base : after.log.entryAt(index);
  return holder?.written;
}

interface Read {
  readonly isOwn: boolean;
  /**
   * The first heartbeat round after the read arrived. `by` lists the servers that answered it or a
   * later one.
   */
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

/**
 * Checks when a leader allows a read. Fresh Reads cannot check this: an early read is rarely stale,
 * and a late one never is.
 */
export const leaderReads = auditRule({
  name: 'Timely Reads',
  breaches,
  initial,
  check(step, notes, fail) {
    if (!step.leads) {
      if (!step.led) return initial;
      const ended = step.emitted('requestDropped').length + step.emitted('readReady').length;
      return ended < notes.reads.filter(({ isOwn }) => isOwn).length ? fail(step, 'late') : initial;
    }
    const begun = begunLease(step, notes.leases, fail);
    const reads = readsAfter(step, notes, fail);
    const waits = (reads.at(-1)?.round ?? 0) > notes.round;
    const flushes = step.timer === 'flush';
    const isFlushDue = (notes.isFlushDue && !flushes) || step.sets('flush') !== undefined;
    if (flushes ? !isRoundRight(step, waits) : waits && !isFlushDue) fail(step, 'wrong-round');
    const round = notes.round + Number(begun !== undefined || (flushes && waits));
    return { round, reads, leases: leasesAfter(step, notes.leases, begun, round), isFlushDue };
  },
});

function isRoundRight(step: AuditedStep, waits: boolean): boolean {
  if (!waits) return step.sent('AppendEntries').every(({ entries }) => entries.length > 0);
  return step.emitted('send').length > 0 || step.isQuorumWith(NOTHING);
}

/** Returns the timer of the lease that the step requests, if any. */
function begunLease(
  step: AuditedStep,
  { held, asked, isForgone }: Leases,
  fail: Fail<typeof breaches>,
): string | undefined {
  if (step.led && step.timer !== 'heartbeat') return undefined;
  const set = step.emitted('setTimer').find(({ timer }) => timer.startsWith('lease'));
  const isDue = step.options.leaseReads === true && asked === null && !isForgone;
  if (isDue !== (set !== undefined) || set?.timer === held) fail(step, 'wrong-lease');
  if (set === undefined) return undefined;
  const { electionTimeoutMinUs, clockDriftPpm } = step.config;
  const spareUs =
    (electionTimeoutMinUs * (1e6 - clockDriftPpm)) / (1e6 + clockDriftPpm) - set.maxUs;
  return spareUs >= 0 && spareUs < 1 ? set.timer : fail(step, 'lease-length');
}

function readsAfter(
  step: AuditedStep,
  { reads: earlier, round, leases }: Notes,
  fail: Fail<typeof breaches>,
): readonly Read[] {
  const { before, reply } = step;
  const isOwn = step.input?.type === 'read';
  let reads = earlier;
  let due = 0;
  if (isOwn || step.message?.type === 'ReadIndex') {
    const isReadable = termAt(before.log, before.commitIndex) === before.term;
    if (isGuarded(step) || (isReadable && leases.held !== null)) due = 1;
    else if (isReadable) reads = [...reads, { isOwn, round: round + 1, by: NOTHING }];
    else if (step.effects.length === 0) fail(step, 'late');
  } else if (reads.length > 0 && reply?.type === 'AppendEntriesReply') {
    reads = reads.map((read) =>
      reply.round < read.round ? read : { ...read, by: including(read.by, step.from) },
    );
  }
  const left = reads === earlier ? reads : reads.filter(({ by }) => !step.isQuorumWith(by));
  due += reads.length - left.length;
  const allowed =
    step.emitted('readReady').length +
    step.sent('ReadIndexReply').filter(({ index }) => index >= 0).length;
  return allowed === due ? left : fail(step, allowed > due ? 'early' : 'late');
}

/** Checks reads at non-leaders. The notes list the reads that were forwarded to the leader. */
export const forwardedReads = auditRule({
  name: 'Forwarded Reads',
  breaches: {
    'wrong-way': 'does not forward or refuse a read as `followerReads` says',
    'left-waiting': 'leaves a read waiting although it knows the outcome',
    unfounded: "completes a read without or against its leader's reply",
  },
  initial: NOTHING,
  check(step, open: readonly RequestId[], fail) {
    const { input, message, before, after } = step;
    if (step.led) return NOTHING;
    if (input?.type === 'read') {
      const forwards = step.options.followerReads === true && before.leader !== NONE;
      const done = forwards
        ? step.sent('ReadIndex', before.leader)
        : step.emitted('requestDropped');
      if (done.length !== 1 || step.effects.length !== 1) fail(step, 'wrong-way');
      return forwards ? including(open, input.id) : open;
    }
    if (message?.type === 'ReadIndex' && step.sent('ReadIndexReply').length === 0)
      fail(step, 'left-waiting');
    // A client whose read timed out proposes it as a command, with the same id.
    if (open.length === 0 || input?.type === 'propose') return open;
    const dropped = step.emitted('requestDropped').filter(({ id }) => open.includes(id)).length;
    if (after.leader !== before.leader || after.term !== before.term) {
      if (dropped < open.length) fail(step, 'left-waiting');
      return NOTHING;
    }
    const ready = step.emitted('readReady').length;
    const isAnswer =
      message?.type === 'ReadIndexReply' &&
      step.from === before.leader &&
      open.includes(message.id);
    if (!isAnswer) return dropped + ready === 0 ? open : fail(step, 'unfounded');
    if (dropped + ready === 0) fail(step, 'left-waiting');
    if (message.index < 0 !== dropped > 0) fail(step, 'unfounded');
    return open.filter((id) => id !== message.id);
  },
});

/**
 * Checks how long a new LeaseGuard leader delays commits. The notes hold the time until which a
 * predecessor may read.
 */
export const leaseGuard = auditRule({
  name: 'Inherited Lease',
  breaches: {
    undated: 'writes an entry or a snapshot without the time',
    early: 'commits while a predecessor may still read',
    late: 'holds back commits after the lease, or sets no timer for its end',
  },
  initial: 0,
  check(step, earlier: Us, fail) {
    const {
      before,
      after,
      config: { clock },
      options: { leaseUs },
    } = step;
    if (!step.leads || clock === undefined || leaseUs === undefined) return earlier;
    const { lastIndex } = before.log;
    const isDated = (index: number): boolean => index === 0 || dateAt(step, index) !== undefined;
    if (after.log.lastIndex > lastIndex && !isDated(lastIndex + 1)) fail(step, 'undated');
    if (!isDated(before.log.snapshotIndex)) fail(step, 'undated');
    const untilUs = step.led ? earlier : endOfLeases(step);
    const waits = clock.earliestUs <= untilUs;
    const commits = after.commitIndex > before.commitIndex;
    if (waits && commits) fail(step, 'early');
    if (step.led && step.timer !== 'guard') return untilUs;
    if (waits !== (step.sets('guard') !== undefined) || (!waits && !commits && couldCommit(step)))
      fail(step, 'late');
    return untilUs;
  },
});

function endOfLeases(step: AuditedStep): Us {
  const { commitIndex, log } = step.before;
  let endUs = Number.MIN_SAFE_INTEGER;
  for (let index = log.lastIndex; index >= commitIndex; index--) {
    const date = dateAt(step, index);
    if (date !== undefined) endUs = Math.max(endUs, date.latestUs + date.leaseUs);
  }
  return endUs;
}

function couldCommit({
  after: { progress, log, term, commitIndex },
  configuration,
}: AuditedStep): boolean {
  return isQuorum(configuration, (id) => {
    const match = progress?.[id]?.matchIndex ?? 0;
    return match > commitIndex && termAt(log, match) === term;
  });
}
