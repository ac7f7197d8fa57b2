/**
 * The kinds of finding that a diagnosis can make about a step. The kind decides which line of the
 * step a report names and which runs show the same failure, so the wording of a report decides neither.
 */
import type { SourceAction } from '../../contract/peer.ts';

type Actions = readonly SourceAction[];

const ANSWER: Actions = ['answer'];
const APPLY: Actions = ['apply'];
const COMMIT: Actions = ['commitIndex', 'apply'];
const HANDLE: Actions = ['handle'];
const LOG: Actions = ['log', 'write'];
const PROGRESS: Actions = ['progress'];
const RECEIVE: Actions = ['progress', 'handle'];
const ROLE: Actions = ['role'];
const SEND: Actions = ['send'];
const TERM: Actions = ['term', 'role'];
const VOTE: Actions = ['votedFor', 'send'];
const WRITE: Actions = ['write', 'log'];

/**
 * Each kind with the actions that it is about, most relevant first. With null, they are those of the
 * violated check. Baselines and journals store digests of these names, so renaming one makes its
 * known failures new.
 */
const KINDS = {
  'accepted-other-entry': ANSWER,
  act: null,
  'accepted-without-change': ANSWER,
  'acknowledged-other-entries': SEND,
  'acknowledged-uncommitted': ANSWER,
  'allowed-read': ANSWER,
  'answered-from-wrong-state': ANSWER,
  'answered-unconfirmed': ANSWER,
  'answered-while-behind': ANSWER,
  'answered-without-entry': ['log', 'send'],
  'appended-as-follower': LOG,
  'appended-retry': LOG,
  'applied-differently': APPLY,
  'applied-retry': APPLY,
  'broke-promise': VOTE,
  'call-never-returned': RECEIVE,
  campaigned: TERM,
  'campaigned-without-vote': TERM,
  'carried-vote': ['term'],
  'changed-progress': PROGRESS,
  'changed-state': null,
  'changed-vote': VOTE,
  'committed-by-counting': COMMIT,
  'committed-during-lease': COMMIT,
  'committed-other-entries': COMMIT,
  'committed-without-majority': COMMIT,
  compared: null,
  'counted-older-reply': RECEIVE,
  'deposed-with-call': ROLE,
  'differs-from-leader': LOG,
  'dropped-leaders-entries': LOG,
  'dropped-matching': LOG,
  'elected-successor': SEND,
  'entry-not-kept': LOG,
  'forgot-promise': null,
  'forgot-vote': VOTE,
  'lost-file-call': WRITE,
  'handled-failed-write': null,
  'handled-input': null,
  'heeded-old-snapshot': null,
  'idle-timer': null,
  'ignored-newer-term': HANDLE,
  'installed-old-snapshot': APPLY,
  'invented-match': PROGRESS,
  'kept-conflicting-suffix': LOG,
  'kept-lease': RECEIVE,
  'kept-old-state': ROLE,
  'kept-progress': PROGRESS,
  'known-defect': null,
  'last-promise': SEND,
  'last-request': ANSWER,
  'last-snapshot': LOG,
  'last-write': WRITE,
  'led-in-adopted-term': TERM,
  'led-without-majority': ROLE,
  'left-leader': null,
  'left-work-undone': null,
  'lost-forwarded-request': null,
  'lost-in-restart': null,
  'lost-request': null,
  'lowered-commit': COMMIT,
  'lowered-match': PROGRESS,
  'lowered-term': TERM,
  'needless-snapshot': RECEIVE,
  noticed: null,
  'obeyed-older-term': ['log', 'write', 'votedFor'],
  offence: null,
  'read-as-follower': ANSWER,
  'read-before-own-commit': ANSWER,
  'read-below-commit': ANSWER,
  'read-on-lease': ANSWER,
  'read-without-leader': ANSWER,
  'rebuilt-state': null,
  'received-read': RECEIVE,
  'received-stale-read': RECEIVE,
  'refused-possible-write': ANSWER,
  'refused-request': null,
  'relayed-read': ANSWER,
  'replicated-inefficiently': null,
  'restart-decided': null,
  'restored-at-restart': null,
  'restored-differently': APPLY,
  'restored-from-snapshot': LOG,
  'rests-on-snapshot': WRITE,
  'rewrote-entries': LOG,
  'sent-as-leader': SEND,
  'sent-input': SEND,
  'sent-misleading': SEND,
  'sent-snapshot': SEND,
  'skipped-pre-vote': TERM,
  'snapshot-beyond-state': WRITE,
  'snapshot-of-wrong-configuration': WRITE,
  'snapshot-of-wrong-term': WRITE,
  'snapshot-with-call': LOG,
  'started-lease': null,
  'stepped-down': ROLE,
  'stored-incomplete': WRITE,
  'stored-other-entries': LOG,
  'took-snapshot': WRITE,
  'unconfirmed-read': ANSWER,
  'unlogged-configuration': null,
  'unsaved-term': TERM,
  'unsaved-vote': ['votedFor', 'term'],
  'vote-not-kept': VOTE,
  'voted-for-older-log': VOTE,
  'wrong-snapshot': APPLY,
} satisfies Record<string, Actions | null>;

export type FindingKind = keyof typeof KINDS;

export const FINDING_KINDS: readonly string[] = Object.keys(KINDS);

export function actionsOfKind(kind: FindingKind): Actions | null {
  return KINDS[kind];
}

/** These steps only precede the violation, or show it. Nothing suggests that they are wrong. */
const WITHOUT_EVIDENCE: ReadonlySet<FindingKind> = new Set<FindingKind>([
  'compared',
  'last-promise',
  'last-request',
  'last-write',
  'noticed',
  'offence',
  'rebuilt-state',
  'received-read',
  'sent-input',
]);

/** Whether a finding of this kind gives a reason to suspect its step. */
export function hasEvidence(kind: FindingKind | undefined): boolean {
  return kind === undefined || !WITHOUT_EVIDENCE.has(kind);
}
