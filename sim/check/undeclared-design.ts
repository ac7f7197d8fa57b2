/**
 * Sentences for a violation that a correct Raft of another design would cause too. Each names the
 * declaration with which that design is checked by its own rules.
 */
import type { Configuration } from '../../contract/index.ts';
import { isSameConfiguration } from './quorum.ts';

export const APPLIED_CONFIGURATIONS =
  "If configurations take effect only when they are applied, declare `design: ['applied-configurations']`.";

export const UNSTABLE_LOG =
  "If a leader counts its own entries before they are durable, and applies them only afterwards, declare `design: ['unstable-log']`.";

export const LEASE =
  "If a lease allows the read, give its timer the meaning 'lease', or show `tickLease` if it is counted in ticks.";

export const NO_LEARNERS = 'If your Raft has no learners, declare `learners: false`.';

export const LARGER_COMMIT_QUORUM =
  'If a commit needs more than a majority on purpose, declare `commitQuorum`.';

/** A Raft without learners differs only in that it omits them or lets them vote. */
export function adviseOnLearners(
  used: Configuration,
  { voters, learners }: Configuration,
): string | undefined {
  const others = used.voters.filter((id) => !learners.includes(id));
  const differsOnlyInThem = isSameConfiguration(
    { ...used, voters: others },
    { ...used, voters, learners: [] },
  );
  return learners.length > 0 && differsOnlyInThem ? NO_LEARNERS : undefined;
}

/** For a commit by `holders` of `voters`, who are no majority. */
export function smallerCommitQuorum(holders: number, voters: number): string {
  const example = 2 * holders === voters ? '(voters) => Math.ceil(voters / 2)' : `(voters) => …`;
  return `If ${holders} of ${voters} voters may commit because ${voters - holders + 1} must elect, declare \`commitQuorum: ${example}\`.`;
}

/** For a run in which `server` got a reply that was meant for its earlier process. */
export function lateReply(server: number): string {
  return `In this run, n${server} got a reply to a request from before its restart. If your transport prevents that, declare \`lateReplies: false\`.`;
}

/** For a cluster of `voters` that does not remove one of them. */
export function fewestVoters(voters: number): string {
  return `If it keeps at least ${voters} voters on purpose, declare \`minVoters: ${voters}\`.`;
}

const ADVICE =
  / (?:In this run, n\d+ got a reply [^.]*\. )?If [^.]*, (?:declare|or show) `[^`]*`[^.]*\./g;

/** Separates these sentences from a violation's message. A report prints them last. */
export function splitAdvice(message: string): [finding: string, advice: string] {
  return [message.replaceAll(ADVICE, ''), (message.match(ADVICE) ?? []).join('').trimStart()];
}
