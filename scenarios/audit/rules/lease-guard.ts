/** How long a new leader with LeaseGuard holds back. The notes: until when a predecessor may read. */
import type { Us } from '../../../contract/index.ts';
import { isQuorum } from '../../../sim/check/quorum.ts';
import { dateAt } from '../steps/leases.ts';
import { auditRule } from '../steps/rule.ts';
import { termAt, type Seen } from '../steps/seen.ts';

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
