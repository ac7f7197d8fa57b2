/** When a leader allows a read. One that is too early is rarely stale, and one that is too late never is. */
import type { PeerId } from '../../../contract/index.ts';
import { isGuarded, leasesAfter, NO_LEASES, type Leases } from '../steps/leases.ts';
import { auditRule, type Fail } from '../steps/rule.ts';
import { including, NOTHING, termAt, type Seen } from '../steps/seen.ts';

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
