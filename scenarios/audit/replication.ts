/** What is on its way from a leader to one follower, worked out from what the leader sends and hears. */
import type { PeerId, ProgressView, LogView } from '../../contract/index.ts';
import type { AppendEntries, AppendEntriesReply } from '../../raft/messages/messages.ts';
import { electorateOf } from '../../sim/check/quorum.ts';
import { auditRule, NOTHING, termAt, type Seen, type Fail } from './step.ts';

export interface Link {
  /** Whether the leader has yet to learn where the logs agree. */
  readonly isProbing: boolean;
  /** Messages with entries. An acknowledgement of something new takes one away; that of everything, all. */
  readonly inflight: number;
  /** The index of a snapshot, or 0, and the heartbeats since it left. */
  readonly snapshot: number;
  readonly heartbeats: number;
  /** Where the next message has to begin; null: the leader has to guess. */
  readonly next: number | null;
}

export const PROBING: Link = {
  isProbing: true,
  inflight: 0,
  snapshot: 0,
  heartbeats: 0,
  next: null,
};

/** The link when the leader has taken in the input, and sent nothing yet. `known`: what it showed of the follower before. */
export function linkAfterInput(seen: Seen, to: PeerId, link: Link, known: ProgressView): Link {
  const { input, reply } = seen;
  const { matchIndex, nextIndex } = known;
  if (input?.type === 'sendFailed' && input.to === to && input.message.term === seen.before.term) {
    return link.isProbing ? link : { ...PROBING, next: matchIndex + 1 };
  }
  if (reply === null || seen.from !== to) return link;
  if (reply.type === 'AppendEntriesReply' && !reply.success) {
    const { rejectedIndex } = reply;
    const isOpen = link.isProbing ? rejectedIndex === nextIndex - 1 : rejectedIndex < nextIndex;
    return isOpen && link.snapshot === 0 && rejectedIndex > matchIndex ? PROBING : link;
  }
  if (!link.isProbing && reply.matchIndex <= matchIndex) return link;
  if (!link.isProbing && reply.matchIndex < nextIndex - 1)
    return { ...link, inflight: Math.max(0, link.inflight - 1) };
  return { ...PROBING, isProbing: false, next: Math.max(matchIndex, reply.matchIndex) + 1 };
}

/** How much a leader sends: in messages, entries, bytes and snapshots. The notes: its links, by follower. */

/** A snapshot is sent again in place of this heartbeat after it. */
const PATIENCE = 3;

const breaches = {
  overruns:
    'sends entries although as much is on its way as `maxInflight`, `maxInflightBytes`, a probe or a snapshot allow',
  idles: 'holds back what a follower lacks and has room for',
  'too-large': 'puts more into a message than `maxEntriesPerMessage` or `maxBytesPerMessage` allow',
  'too-small': 'leaves an entry out of a message that has room for it',
  'wrong-place': 'does not go on from where a follower is',
  'needless-snapshot': 'sends a snapshot where entries would do, or while one is on its way',
  'wrong-audience': 'does not assert its leadership to each member once, and to nobody else',
};

type Failing = Fail<typeof breaches>;

export const flowControl = auditRule({
  name: 'Flow Control',
  breaches,
  initial: NOTHING,
  judge(seen, earlier: readonly (Link | undefined)[], fail) {
    if (!seen.leads) return NOTHING;
    const { before, after, config } = seen;
    if (!seen.led || seen.timer === 'heartbeat') judgeAudience(seen, fail);
    const links: (Link | undefined)[] = [];
    for (const to of config.peers) {
      const now = after.progress?.[to];
      if (to === config.id || now == null) continue;
      const known = before.progress?.[to];
      // A new follower is tried from the end of the log on.
      const heard =
        known == null
          ? { ...PROBING, next: (seen.led ? after : before).log.lastIndex + 1 }
          : linkAfterInput(seen, to, earlier[to]!, known);
      const link = afterSending(seen, to, heard, fail);
      if (link.next !== null && link.next !== now.nextIndex) fail(seen, 'wrong-place');
      if (link.next === null && now.nextIndex >= known!.nextIndex) fail(seen, 'wrong-place');
      const hasNews = seen.reply !== null && heard !== earlier[to] && known != null;
      if ((hasNews || seen.timer === 'flush') && isIdle(seen, to, link, now.nextIndex))
        fail(seen, 'idles');
      links[to] = link.next === null ? { ...link, next: now.nextIndex } : link;
    }
    return links;
  },
});

function judgeAudience(seen: Seen, fail: Failing): void {
  const { configuration, config } = seen;
  const members = [...electorateOf(configuration), ...configuration.learners].filter(
    (id) => id !== config.id,
  );
  const told = seen.did('send').map(({ to }) => to);
  // With a bound on bytes, the first entry may have to wait.
  const mayWait = !seen.led && config.noopOnElection && (seen.options.maxInflightBytes ?? 0) > 0;
  if (told.length > members.length || !(mayWait || members.every((id) => told.includes(id))))
    fail(seen, 'wrong-audience');
}

function afterSending(seen: Seen, to: PeerId, heard: Link, fail: Failing): Link {
  let link = heard;
  for (const effect of seen.effects) {
    if (effect.type !== 'send' || effect.to !== to) continue;
    const { message } = effect;
    const isSnapshotDue =
      link.snapshot > 0
        ? link.heartbeats + 1 >= PATIENCE
        : (link.next ?? 0) <= seen.after.log.snapshotIndex;
    if (message.type === 'InstallSnapshot') {
      if (!isSnapshotDue) fail(seen, 'needless-snapshot');
      const { index } = message.snapshot;
      link = { ...PROBING, isProbing: false, snapshot: index, next: index + 1 };
    } else if (message.type === 'AppendEntries' && message.entries.length > 0) {
      link = afterEntries(seen, to, link, message, fail);
    } else if (message.type === 'AppendEntries') {
      if (isSnapshotDue && seen.options.checkQuorum !== true) fail(seen, 'idles');
      if (message.prevLogIndex !== Math.max((link.next ?? 0) - 1, seen.after.log.snapshotIndex))
        fail(seen, 'wrong-place');
      if (link.snapshot > 0) link = { ...link, heartbeats: link.heartbeats + 1 };
    }
  }
  return link;
}

function afterEntries(
  seen: Seen,
  to: PeerId,
  link: Link,
  { prevLogIndex, entries }: AppendEntries,
  fail: Failing,
): Link {
  const first = prevLogIndex + 1;
  const end = first + entries.length;
  if (first !== (link.next ?? first)) fail(seen, 'wrong-place');
  if (!hasRoom(seen, to, link, first)) fail(seen, 'overruns');
  if (entries.length > 1 && !fits(seen, first, end)) fail(seen, 'too-large');
  if (end <= seen.before.log.lastIndex && fits(seen, first, end + 1)) fail(seen, 'too-small');
  return { ...link, inflight: link.inflight + 1, next: link.isProbing ? link.next : end };
}

function isIdle(seen: Seen, to: PeerId, link: Link, next: number): boolean {
  const { snapshotIndex, lastIndex } = seen.before.log;
  const mayBeSilent = seen.options.checkQuorum === true && seen.from !== to;
  return (
    next <= lastIndex && !(next <= snapshotIndex && mayBeSilent) && hasRoom(seen, to, link, next)
  );
}

function hasRoom({ config, options, after }: Seen, to: PeerId, link: Link, next: number): boolean {
  if (link.snapshot > 0 || link.inflight >= (link.isProbing ? 1 : config.maxInflight)) return false;
  const { maxInflightBytes = 0 } = options;
  return (
    maxInflightBytes === 0 ||
    isWithin(maxInflightBytes - 1, after.log, after.progress![to]!.matchIndex + 1, next)
  );
}

function fits(
  { config, options: { maxBytesPerMessage = 0 }, after }: Seen,
  first: number,
  end: number,
): boolean {
  return (
    end - first <= config.maxEntriesPerMessage &&
    (maxBytesPerMessage === 0 || isWithin(maxBytesPerMessage, after.log, first, end))
  );
}

/** Whether the commands from `first` up to `end` take so many bytes at most. */
function isWithin(bytes: number, log: LogView, first: number, end: number): boolean {
  let left = bytes;
  for (let index = end - 1; index >= first && index > log.snapshotIndex && left >= 0; index--) {
    left -= JSON.stringify(log.entryAt(index)?.command)?.length ?? 0;
  }
  return left >= 0;
}

/** How leader and follower find the place where their logs agree. Any hint gets there in the end; a poor one costs messages. */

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
