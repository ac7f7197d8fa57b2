/** How leader and follower find the place where their logs agree. Any hint gets there in the end; a poor one costs messages. */
import type { LogView } from '../../../contract/index.ts';
import type { AppendEntries, AppendEntriesReply } from '../../../raft/messages/messages.ts';
import { auditRule } from '../steps/rule.ts';
import { termAt, type Seen } from '../steps/seen.ts';

export const backtracking = auditRule({
  name: 'Backtracking',
  breaches: {
    'needless-rejection': 'rejects entries that fit its log',
    'poor-hint': 'rejects entries with a hint that skips too much or too little',
    'hint-ignored': 'goes back to another place than a hint points to',
  },
  initial: null,
  judge(seen, _notes, fail) {
    const { message, reply, before, after, from } = seen;
    if (message?.type === 'AppendEntries' && seen.hearsLeader) {
      const answer = seen.sent('AppendEntriesReply')[0];
      if (answer?.success !== false) return null;
      const { prevLogIndex, prevLogTerm } = message;
      if (
        prevLogIndex < before.log.snapshotIndex ||
        termAt(before.log, prevLogIndex) === prevLogTerm
      ) {
        fail(seen, 'needless-rejection');
      }
      const [index, term] = hintFor(seen, message);
      if (answer.conflictIndex !== index || answer.conflictTerm !== term) fail(seen, 'poor-hint');
    } else if (reply?.type === 'AppendEntriesReply' && !reply.success) {
      const now = after.progress?.[from];
      if (now == null || now === before.progress?.[from]) return null;
      const best = Math.max(placeFor(seen, reply), now.matchIndex + 1);
      const isGone = best <= before.log.snapshotIndex;
      const sendsSnapshot = seen.sent('InstallSnapshot').length > 0;
      if (isGone !== sendsSnapshot || (!isGone && now.nextIndex !== best))
        fail(seen, 'hint-ignored');
    }
    return null;
  },
});

function hintFor(
  { before: { log }, options }: Seen,
  { prevLogIndex, prevLogTerm }: AppendEntries,
): [index: number, term: number] {
  if (options.fastBacktracking === true) {
    const last = lastUpTo(log, Math.min(prevLogIndex, log.lastIndex), prevLogTerm);
    return [last + 1, termAt(log, last)];
  }
  if (prevLogIndex > log.lastIndex) return [log.lastIndex + 1, 0];
  const term = termAt(log, prevLogIndex);
  return [lastUpTo(log, prevLogIndex, term - 1) + 1, term];
}

function placeFor(
  { before: { log }, options }: Seen,
  { rejectedIndex, conflictIndex, conflictTerm }: AppendEntriesReply,
): number {
  const hinted = Math.min(conflictIndex, rejectedIndex);
  if (conflictTerm === 0) return hinted;
  if (options.fastBacktracking === true) return lastUpTo(log, hinted - 1, conflictTerm) + 1;
  const last = lastUpTo(log, rejectedIndex - 1, conflictTerm);
  return termAt(log, last) === conflictTerm ? last + 1 : hinted;
}

/** Goes back from `start` over all entries of terms after `term`. */
function lastUpTo(log: LogView, start: number, term: number): number {
  let index = start;
  while (index > log.snapshotIndex && termAt(log, index) > term) index--;
  return index;
}
