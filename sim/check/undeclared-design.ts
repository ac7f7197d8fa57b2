/**
 * Notes for a violation that a correct Raft of another design would cause too. Each names the
 * declaration with which that design is checked by its own rules.
 */
import type { Configuration } from '../../contract/index.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { isSameConfiguration } from './quorum.ts';
import { sentenceOf, withNotes, type Violation } from './violation.ts';

export const APPLIED_CONFIGURATIONS: ReportNote = {
  code: 'applied-configurations',
  text: "If configurations take effect only when they are applied, declare `design: ['applied-configurations']`.",
};

export const UNSTABLE_LOG: ReportNote = {
  code: 'unstable-log',
  text: "If a leader counts its own entries before they are durable, and applies them only afterwards, declare `design: ['unstable-log']`.",
};

export const LEASE: ReportNote = {
  code: 'lease',
  text: "If a lease allows the read, give its timer the meaning 'lease', or show `tickLease` if it is counted in ticks.",
};

export const NO_LEARNERS: ReportNote = {
  code: 'no-learners',
  text: 'If your Raft has no learners, declare `learners: false`.',
};

export const LARGER_COMMIT_QUORUM: ReportNote = {
  code: 'larger-commit-quorum',
  text: 'If a commit needs more than a majority on purpose, declare `commitQuorum`.',
};

/** A Raft without learners differs only in that it omits them or lets them vote. */
export function adviseOnLearners(
  used: Configuration,
  { voters, learners }: Configuration,
): ReportNote | undefined {
  const others = used.voters.filter((id) => !learners.includes(id));
  const differsOnlyInThem = isSameConfiguration(
    { ...used, voters: others },
    { ...used, voters, learners: [] },
  );
  return learners.length > 0 && differsOnlyInThem ? NO_LEARNERS : undefined;
}

/** For a commit by `holders` of `voters`, who are no majority. */
export function smallerCommitQuorum(holders: number, voters: number): ReportNote {
  const example = 2 * holders === voters ? '(voters) => Math.ceil(voters / 2)' : `(voters) => …`;
  return {
    code: 'smaller-commit-quorum',
    text: `If ${holders} of ${voters} voters may commit because ${voters - holders + 1} must elect, declare \`commitQuorum: ${example}\`.`,
  };
}

/** For a run in which `server` got a reply that was meant for its earlier process. */
export function lateReply(server: number): ReportNote {
  return {
    code: 'late-reply',
    text: `In this run, n${server} got a reply to a request from before its restart. If your transport prevents that, declare \`lateReplies: false\`.`,
  };
}

export const ATOMIC_REWRITE: ReportNote = {
  code: 'atomic-rewrite',
  text: 'If your storage deletes and rewrites these entries in one atomic operation, pass --without "Rewritten Entries".',
};

/** For a cluster of `voters` that does not remove one of them. */
export function fewestVoters(voters: number): ReportNote {
  return {
    code: 'fewest-voters',
    text: `If it keeps at least ${voters} voters on purpose, declare \`minVoters: ${voters}\`.`,
  };
}

const DESIGN_CODES = new Set(
  [
    APPLIED_CONFIGURATIONS,
    UNSTABLE_LOG,
    LEASE,
    NO_LEARNERS,
    LARGER_COMMIT_QUORUM,
    smallerCommitQuorum(1, 2),
    lateReply(1),
    ATOMIC_REWRITE,
    fewestVoters(1),
  ].map(({ code }) => code),
);

/** Shrinking can make a run fit a design that its `original` refutes, so it must add no advice about one. */
export function withoutNewAdvice(shrunk: Violation, original: Violation): Violation {
  const { notes = [], sentence: _sentence, ...rest } = shrunk;
  const kept = notes.filter(
    ({ code }) => !DESIGN_CODES.has(code) || original.notes?.some((each) => each.code === code),
  );
  return kept.length === notes.length
    ? shrunk
    : withNotes({ ...rest, message: sentenceOf(shrunk) }, ...kept);
}
