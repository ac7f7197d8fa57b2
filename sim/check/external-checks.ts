/**
 * Checks that are implemented outside the simulator. They are declared here so that they can be
 * listed, disabled and named in files without loading their code.
 */
import { effectConsistency } from './contract.ts';

/** The checks that the peer of a lab solution brings, implemented in lab/bridge/rules.ts. */
export const LAB_CHECKS = {
  startIndex: 'Start Index',
  wonTerm: 'Won Term',
  entryTerms: 'Entry Terms',
  trimmedLog: 'Trimmed Log',
  electionTimer: 'Election Timer',
} as const;

export const LAB_CHECK_NAMES: readonly string[] = Object.values(LAB_CHECKS);

type CheckName = string | null | undefined;

/** Whether `found` is the check that a file has recorded. Files of 0.15.0 call the lab's checks Effect Consistency. */
export function isRecordedCheck(found: CheckName, recorded: CheckName): boolean {
  return (
    (found ?? null) === (recorded ?? null) ||
    (recorded === effectConsistency.name && LAB_CHECK_NAMES.includes(found ?? ''))
  );
}

/** The audit of the built-in Raft, implemented in scenarios/audit/. */
export const AUDIT_CHECKS = {
  Backtracking: {
    statement:
      'After a rejected append, a leader skips a whole term; with `fastBacktracking`, it skips every term in which the logs cannot agree.',
    source: 'Raft §5.3; etcd-io/etcd#11964',
  },
  'Orderly Candidacy': {
    statement:
      'A voter starts an election exactly when its timer fires (with `preVote`, once a majority agrees) or its leader transfers leadership to it.',
    source: 'Raft §5.2; dissertation §3.10, §4.2.2, §9.6',
  },
  'Faithful Traces': {
    statement:
      'The digest of a message depends on every field, and its kind, claims and description match its content.',
    source: 'contract/peer.ts',
  },
  'Flow Control': {
    statement:
      'A leader sends each missing entry to a follower once, as fast as its limits allow and no faster.',
    source: 'dissertation §10.2.2; etcd/raft, tracker',
  },
  'Forwarded Reads': {
    statement:
      'With `followerReads`, a follower forwards a read to its leader and relays the answer; otherwise it rejects the read.',
    source: 'dissertation §6.4',
  },
  'Timely Reads': {
    statement:
      'A leader allows a read as soon as it holds a lease or a majority has confirmed its leadership, and no sooner.',
    source: 'dissertation §6.4',
  },
  'Inherited Lease': {
    statement:
      'With LeaseGuard, a leader timestamps its entries and commits as soon as the lease of its predecessor has expired.',
    source: 'arXiv 2512.15659',
  },
  'Requests Honoured': {
    statement:
      'A leader acts on a request at once, unless a leadership transfer or a membership change is in progress.',
    source: 'Raft §8; dissertation §3.10, §4.1, §4.3',
  },
  'Stepping Down': {
    statement:
      'A leader steps down when it sees a higher term, when its removal is committed, or when `checkQuorum` finds no majority.',
    source: 'dissertation §4.2.2, §6.2',
  },
  'Timer Discipline': {
    statement: 'A server runs only the timers of its role, with the configured durations.',
    source: 'Raft figure 2, §5.2; dissertation §4.2.3',
  },
  'Vote Counting': {
    statement:
      'A candidate becomes leader as soon as a majority has voted for it in its term, and no sooner.',
    source: 'Raft §5.2',
  },
  'Fair Voting': {
    statement:
      'A server grants its vote to every eligible candidate, unless it has a current leader or has granted a lease.',
    source: 'Raft §5.2; dissertation §4.2.3, §6.4.1, §9.6',
  },
  'Write Economy': {
    statement:
      'A server writes each change once, counts it only when it is durable, and compacts its log when it can.',
    source: 'Raft figure 2, §7; dissertation §10.2.1',
  },
} as const;
