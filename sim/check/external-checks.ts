/**
 * Checks whose code lives outside the simulator. They are declared here, so that they can be listed,
 * disabled and named in files without loading that code.
 */

/** The audit of our own Raft, in scenarios/audit/. */
export const AUDIT_CHECKS = {
  Backtracking: {
    statement:
      'A rejection skips a whole term; with `fastBacktracking`, all terms in which the logs cannot agree.',
    source: 'Raft §5.3; etcd-io/etcd#11964',
  },
  'Orderly Candidacy': {
    statement:
      'A voter stands when its time is up and, with `preVote`, a majority agrees; or when its leader tells it to.',
    source: 'Raft §5.2; dissertation §3.10, §4.2.2, §9.6',
  },
  'Faithful Traces': {
    statement:
      'The digest of a message depends on all of it, and its kind, claims and description show what it says.',
    source: 'the contract of peers',
  },
  'Flow Control': {
    statement:
      'A leader sends what a follower lacks once, as fast as its limits allow and no faster.',
    source: 'dissertation §10.2.2; etcd/raft, tracker',
  },
  'Forwarded Reads': {
    statement:
      'With `followerReads`, a follower asks its leader about a read, and passes on the answer. Other reads it refuses.',
    source: 'dissertation §6.4',
  },
  'Timely Reads': {
    statement:
      'A leader allows a read as soon as it holds a lease or a majority has confirmed it, and no sooner.',
    source: 'dissertation §6.4',
  },
  'Inherited Lease': {
    statement:
      'With LeaseGuard, a leader dates its entries, and commits as soon as the lease of its predecessor is over.',
    source: 'arXiv 2512.15659',
  },
  'Requests Honoured': {
    statement:
      'A leader does what it is asked for at once, unless a transfer or a change is under way.',
    source: 'Raft §8; dissertation §3.10, §4.1, §4.3',
  },
  'Stepping Down': {
    statement:
      'A leader steps down for a newer term, when its removal is committed, or when `checkQuorum` finds no majority.',
    source: 'dissertation §4.2.2, §6.2',
  },
  'Timer Discipline': {
    statement:
      'A server runs the timers of its role and no others, for as long as its configuration says.',
    source: 'Raft figure 2, §5.2; dissertation §4.2.3',
  },
  'Vote Counting': {
    statement:
      'A candidate leads as soon as a majority has voted for it in its term, and no sooner.',
    source: 'Raft §5.2',
  },
  'Fair Voting': {
    statement:
      'A server supports every candidate that may lead, unless it has a leader or has promised not to.',
    source: 'Raft §5.2; dissertation §4.2.3, §6.4.1, §9.6',
  },
  'Write Economy': {
    statement:
      'A server writes each change once, counts it when it is durable, and compacts its log when it can.',
    source: 'Raft figure 2, §7; dissertation §10.2.1',
  },
} as const;

/** Checks of servers in the lab's own style, in lab/rules/. */
export const LAB_CHECKS = {
  'Commit Own Term': {
    statement: 'A leader commits entries of earlier terms only together with one of its own term.',
    source: 'Raft §5.4.2',
  },
} as const;
