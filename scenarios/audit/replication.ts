/** Audit rules for replication: flow control and backtracking. */
import type { PeerId, ProgressView, LogView } from '../../contract/index.ts';
import type { AppendEntries, AppendEntriesReply } from '../../raft/messages/messages.ts';
import { electorateOf } from '../../sim/check/quorum.ts';
import { auditRule, NOTHING, termAt, type AuditedStep, type Fail } from './step.ts';

/** What is in flight from a leader to one follower, inferred from the leader's messages. */
interface Link {
  /** Whether the leader does not yet know where the logs match. */
  readonly isProbing: boolean;
  /**
   * The number of in-flight messages with entries. A partial acknowledgement removes one, and a
   * full one removes all.
   */
  readonly inflight: number;
  /** The index of the snapshot in flight, or 0. `heartbeats` counts those sent since. */
  readonly snapshot: number;
  readonly heartbeats: number;
  /** The index at which the next message must start, or null if the leader has to guess. */
  readonly next: number | null;
}

const PROBING: Link = {
  isProbing: true,
  inflight: 0,
  snapshot: 0,
  heartbeats: 0,
  next: null,
};

/**
 * Returns the link after the leader has handled the input but before it sends anything. `known` is
 * the follower's progress before the step.
 */
function linkAfterInput(step: AuditedStep, to: PeerId, link: Link, known: ProgressView): Link {
  const { input, reply } = step;
  const { matchIndex, nextIndex } = known;
  if (input?.type === 'sendFailed' && input.to === to && input.message.term === step.before.term) {
    return link.isProbing ? link : { ...PROBING, next: matchIndex + 1 };
  }
  if (reply === null || step.from !== to) return link;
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

/** The leader resends a snapshot in place of the nth heartbeat after it. */
const RESEND_AFTER_HEARTBEATS = 3;

const breaches = {
  overruns:
    'sends more entries than `maxInflight`, `maxInflightBytes`, a probe or a snapshot in flight allow',
  idles: 'holds back what a follower lacks and has room for',
  'too-large': 'puts more into a message than `maxEntriesPerMessage` or `maxBytesPerMessage` allow',
  'too-small': 'leaves an entry out of a message that has room for it',
  'wrong-place': "does not continue from a follower's next index",
  'needless-snapshot': 'sends a snapshot where entries would do, or while one is in flight',
  'wrong-audience': 'does not send exactly one heartbeat to each member and none to other servers',
};

type Failing = Fail<typeof breaches>;

/**
 * Checks how many messages, entries, bytes and snapshots a leader sends. The notes hold its links,
 * indexed by follower.
 */
export const flowControl = auditRule({
  name: 'Flow Control',
  breaches,
  initial: NOTHING,
  check(step, earlier: readonly (Link | undefined)[], fail) {
    if (!step.leads) return NOTHING;
    const { before, after, config } = step;
    if (!step.led || step.timer === 'heartbeat') checkAudience(step, fail);
    const links: (Link | undefined)[] = [];
    for (const to of config.peers) {
      const now = after.progress?.[to];
      if (to === config.id || now == null) continue;
      const known = before.progress?.[to];
      // A new follower is probed from the end of the log.
      const heard =
        known == null
          ? { ...PROBING, next: (step.led ? after : before).log.lastIndex + 1 }
          : linkAfterInput(step, to, earlier[to]!, known);
      const link = afterSending(step, to, heard, fail);
      if (link.next !== null && link.next !== now.nextIndex) fail(step, 'wrong-place');
      if (link.next === null && now.nextIndex >= known!.nextIndex) fail(step, 'wrong-place');
      const hasNews = step.reply !== null && heard !== earlier[to] && known != null;
      if ((hasNews || step.timer === 'flush') && isIdle(step, to, link, now.nextIndex))
        fail(step, 'idles');
      links[to] = link.next === null ? { ...link, next: now.nextIndex } : link;
    }
    return links;
  },
});

function checkAudience(step: AuditedStep, fail: Failing): void {
  const { configuration, config } = step;
  const members = [...electorateOf(configuration), ...configuration.learners].filter(
    (id) => id !== config.id,
  );
  const recipients = step.emitted('send').map(({ to }) => to);
  if (recipients.length > members.length || !members.every((id) => recipients.includes(id)))
    fail(step, 'wrong-audience');
}

function afterSending(step: AuditedStep, to: PeerId, heard: Link, fail: Failing): Link {
  let link = heard;
  for (const effect of step.effects) {
    if (effect.type !== 'send' || effect.to !== to) continue;
    const { message } = effect;
    const isSnapshotDue =
      link.snapshot > 0
        ? link.heartbeats + 1 >= RESEND_AFTER_HEARTBEATS
        : (link.next ?? 0) <= step.after.log.snapshotIndex;
    if (message.type === 'InstallSnapshot') {
      if (!isSnapshotDue) fail(step, 'needless-snapshot');
      const { index } = message.snapshot;
      link = { ...PROBING, isProbing: false, snapshot: index, next: index + 1 };
    } else if (message.type === 'AppendEntries' && message.entries.length > 0) {
      link = afterEntries(step, to, link, message, fail);
    } else if (message.type === 'AppendEntries') {
      if (isSnapshotDue && step.options.checkQuorum !== true) fail(step, 'idles');
      if (message.prevLogIndex !== Math.max((link.next ?? 0) - 1, step.after.log.snapshotIndex))
        fail(step, 'wrong-place');
      if (link.snapshot > 0) link = { ...link, heartbeats: link.heartbeats + 1 };
    }
  }
  return link;
}

function afterEntries(
  step: AuditedStep,
  to: PeerId,
  link: Link,
  { prevLogIndex, entries }: AppendEntries,
  fail: Failing,
): Link {
  const first = prevLogIndex + 1;
  const end = first + entries.length;
  if (first !== (link.next ?? first)) fail(step, 'wrong-place');
  if (!hasRoom(step, to, link, first)) fail(step, 'overruns');
  if (entries.length > 1 && !fits(step, first, end)) fail(step, 'too-large');
  if (end <= step.before.log.lastIndex && fits(step, first, end + 1)) fail(step, 'too-small');
  return { ...link, inflight: link.inflight + 1, next: link.isProbing ? link.next : end };
}

function isIdle(step: AuditedStep, to: PeerId, link: Link, next: number): boolean {
  const { snapshotIndex, lastIndex } = step.before.log;
  const mayBeSilent = step.options.checkQuorum === true && step.from !== to;
  return (
    next <= lastIndex && !(next <= snapshotIndex && mayBeSilent) && hasRoom(step, to, link, next)
  );
}

function hasRoom(
  { config, options, after }: AuditedStep,
  to: PeerId,
  link: Link,
  next: number,
): boolean {
  if (link.snapshot > 0 || link.inflight >= (link.isProbing ? 1 : config.maxInflight)) return false;
  const { maxInflightBytes = 0 } = options;
  // The entries below a probe have not been sent.
  return (
    maxInflightBytes === 0 ||
    link.isProbing ||
    isWithin(maxInflightBytes - 1, after.log, after.progress![to]!.matchIndex + 1, next)
  );
}

function fits(
  { config, options: { maxBytesPerMessage = 0 }, after }: AuditedStep,
  first: number,
  end: number,
): boolean {
  return (
    end - first <= config.maxEntriesPerMessage &&
    (maxBytesPerMessage === 0 || isWithin(maxBytesPerMessage, after.log, first, end))
  );
}

/** Whether the commands from `first` up to `end` (exclusive) take at most `bytes` bytes. */
function isWithin(bytes: number, log: LogView, first: number, end: number): boolean {
  let left = bytes;
  for (let index = end - 1; index >= first && index > log.snapshotIndex && left >= 0; index--) {
    left -= JSON.stringify(log.entryAt(index)?.command)?.length ?? 0;
  }
  return left >= 0;
}

/**
 * Checks how a leader and a follower find where their logs match. Any hint converges, but a poor
 * one costs messages.
 */
export const backtracking = auditRule({
  name: 'Backtracking',
  breaches: {
    'needless-rejection': 'rejects entries that fit its log',
    'poor-hint': 'rejects entries with a hint that skips too much or too little',
    'hint-ignored': 'backs up to a different index than the hint indicates',
  },
  initial: null,
  check(step, _notes, fail) {
    const { message, reply, before, after, from } = step;
    if (message?.type === 'AppendEntries' && step.hearsLeader) {
      const answer = step.sent('AppendEntriesReply')[0];
      if (answer?.success !== false) return null;
      const { prevLogIndex, prevLogTerm } = message;
      if (
        prevLogIndex < before.log.snapshotIndex ||
        termAt(before.log, prevLogIndex) === prevLogTerm
      ) {
        fail(step, 'needless-rejection');
      }
      const [index, term] = hintFor(step, message);
      if (answer.conflictIndex !== index || answer.conflictTerm !== term) fail(step, 'poor-hint');
    } else if (reply?.type === 'AppendEntriesReply' && !reply.success) {
      const now = after.progress?.[from];
      if (now == null || now === before.progress?.[from]) return null;
      const best = Math.max(placeFor(step, reply), now.matchIndex + 1);
      const isGone = best <= before.log.snapshotIndex;
      const sendsSnapshot = step.sent('InstallSnapshot').length > 0;
      if (isGone !== sendsSnapshot || (!isGone && now.nextIndex !== best))
        fail(step, 'hint-ignored');
    }
    return null;
  },
});

function hintFor(
  { before: { log }, options }: AuditedStep,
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
  { before: { log }, options }: AuditedStep,
  { rejectedIndex, conflictIndex, conflictTerm }: AppendEntriesReply,
): number {
  const hinted = Math.min(conflictIndex, rejectedIndex);
  if (conflictTerm === 0) return hinted;
  if (options.fastBacktracking === true) return lastUpTo(log, hinted - 1, conflictTerm) + 1;
  const last = lastUpTo(log, rejectedIndex - 1, conflictTerm);
  return termAt(log, last) === conflictTerm ? last + 1 : hinted;
}

/**
 * Returns the highest index up to `start` whose term is at most `term`, stopping at the snapshot.
 */
function lastUpTo(log: LogView, start: number, term: number): number {
  let index = start;
  while (index > log.snapshotIndex && termAt(log, index) > term) index--;
  return index;
}
