/**
 * The classic mistakes of students, as changes to a correct solution. bench/lab-mistakes.ts measures
 * how soon `fuzz` and `lab` find each of them.
 */
import { fileURLToPath } from 'node:url';
import { BLIND_MISTAKES } from './blind-mistakes.ts';
import { CRASH_MISTAKES } from './crash-mistakes.ts';
import { MISTAKES, SOLUTION, TESTED_MISTAKES, type Change } from './solution.ts';
import { WRAPPER_MISTAKES } from './wrapper-mistakes.ts';

export interface Mistake {
  /** The part of the lab whose tests are the most likely to notice it. */
  readonly part: 'A' | 'B' | 'C' | 'D';
  /** One sentence that says what goes wrong. */
  readonly harm: string;
  readonly changes: readonly Change[];
}

/** Makes the handler of InstallSnapshot run `code` to deliver `message`, in place of the applier. */
function handlerDelivers(code: string): Change {
  return [
    'rf.commit(args.LastIncludedIndex)',
    `rf.commitIndex, rf.lastApplied = rf.base, rf.base
		message := ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: rf.base, SnapshotTerm: args.LastIncludedTerm}
		${code}`,
  ];
}

export const CLASSIC_MISTAKES = {
  'vote-of-earlier-term': {
    part: 'A',
    harm: 'A candidate counts a vote from an earlier election, and leads a term that it has not won.',
    changes: MISTAKES['vote of an earlier term counted'],
  },
  'vote-checked-then-set': {
    part: 'A',
    harm: 'The lock is released between checking and setting the vote, so two candidates can both get it.',
    changes: MISTAKES['lock released before the vote is set'],
  },
  'heartbeat-clears-vote': {
    part: 'A',
    harm: 'A follower forgets its vote at each heartbeat, so a second candidate can win the same term.',
    changes: [['\t\trf.role = follower\n', '\t\trf.role, rf.votedFor = follower, nobody\n']],
  },
  'majority-rounded-down': {
    part: 'A',
    harm: 'Two votes out of five elect a candidate, so one term can have two leaders.',
    changes: [['2*votes > len(rf.peers)', 'votes >= len(rf.peers)/2']],
  },
  'no-heartbeats-after-re-election': {
    part: 'A',
    harm: 'A server that leads for the second time sends no heartbeats, so it cannot keep its followers.',
    changes: MISTAKES['no heartbeats after re-election'],
  },
  'waits-for-all-votes': {
    part: 'A',
    harm: 'A candidate waits for every reply, so one unreachable server delays its next election by seconds.',
    changes: [
      ['\tvotes := 1\n', '$&\tvar calls sync.WaitGroup\n'],
      ['\t\tgo func() {\n', '\t\tcalls.Add(1)\n$&\t\t\tdefer calls.Done()\n'],
      ['\t\t}()\n\t}\n', '$&\trf.mu.Unlock()\n\tcalls.Wait()\n\trf.mu.Lock()\n'],
    ],
  },
  'timer-drained-under-lock': {
    part: 'A',
    harm: 'A handler holds the lock and waits for a tick that the ticker has already taken, so the server hangs.',
    changes: [
      ['deadline    time.Time', 'timer *time.Timer\n\thasFired bool'],
      ['rf.changed = sync.NewCond(&rf.mu)', '$&\n\trf.timer = time.NewTimer(time.Hour)'],
      [
        'rf.deadline = time.Now().Add(',
        `if !rf.timer.Stop() && !rf.hasFired {
		<-rf.timer.C
	}
	rf.hasFired = false
	rf.timer.Reset(`,
      ],
      [
        'time.Sleep(25 * time.Millisecond)\n\t\trf.mu.Lock()',
        '<-rf.timer.C\n\t\trf.mu.Lock()\n\t\trf.hasFired = true',
      ],
      ['else if time.Now().After(rf.deadline) {', 'else {'],
    ],
  },

  'vote-for-longer-log': {
    part: 'B',
    harm: 'A voter compares only the lengths of logs, so it can elect a leader that lacks committed entries.',
    changes: MISTAKES['vote for a longer log'],
  },
  'old-leader-obeyed': {
    part: 'B',
    harm: 'A follower accepts entries from the leader of an earlier term, which can overwrite committed ones.',
    changes: [['\treturn isCurrent\n', '\treturn true\n']],
  },
  'deposed-leader-sends': {
    part: 'B',
    harm: 'A goroutine builds its request without checking that it still leads, and sends it in the term of another leader.',
    changes: [
      [
        'if server != rf.me {\n\t\t\trf.replicate(server)',
        `if server != rf.me {
			go func() {
				rf.mu.Lock()
				defer rf.mu.Unlock()
				rf.replicate(server)
			}()`,
      ],
    ],
  },
  'start-checks-then-locks': {
    part: 'B',
    harm: 'Start checks the role before it takes the lock, so a deposed leader can append an entry in the new term.',
    changes: [
      [
        `rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != leader {
		return -1, rf.currentTerm, false
	}`,
        `if term, isLeader := rf.GetState(); !isLeader {
		return -1, term, false
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()`,
      ],
    ],
  },
  'index-read-after-unlock': {
    part: 'B',
    harm: 'Start reads its index after it has released the lock, so it can return that of another command.',
    changes: [
      ['return rf.lastIndex(), rf.currentTerm, true', 'rf.mu.Unlock()\n\trf.mu.Lock()\n\t$&'],
    ],
  },
  'next-index-not-reset': {
    part: 'B',
    harm: 'A re-elected leader keeps its old nextIndex, which can lie beyond the end of its log.',
    changes: MISTAKES['nextIndex not reset'],
  },
  'match-index-not-reset': {
    part: 'B',
    harm: 'A re-elected leader keeps its old matchIndex, and counts copies of entries that have been replaced.',
    changes: [['\t\trf.matchIndex[server] = 0\n', '']],
  },
  'reply-credits-whole-log': {
    part: 'B',
    harm: 'A reply is credited with entries that were appended after its request, which then commit without a majority.',
    changes: [['max(rf.matchIndex[server], reply.Next-1)', 'rf.lastIndex()']],
  },
  'commits-unchecked-entries': {
    part: 'B',
    harm: 'A follower commits up to the end of its log, so it applies stale entries that no request has confirmed.',
    changes: [
      ['min(args.LeaderCommit, reply.Next-1)', 'min(args.LeaderCommit, rf.lastIndex())'],
      // The mistake is harmless if every request reaches to the end of the leader's log.
      [
        'entries := append([]Entry(nil), rf.log[previous-rf.base+1:]...)',
        '$&\n\tentries = entries[:min(len(entries), 10)]',
      ],
    ],
  },
  'applies-from-goroutines': {
    part: 'B',
    harm: 'Each command is sent from its own goroutine, so the service can get them out of order.',
    changes: MISTAKES['applies from separate goroutines'],
  },

  'vote-not-persisted': {
    part: 'C',
    harm: 'A server forgets its vote in a crash, and can then vote for another candidate of the same term.',
    changes: MISTAKES['vote not persisted'],
  },
  'own-vote-not-persisted': {
    part: 'C',
    harm: 'A candidate forgets in a crash that it voted for itself, and can then help a second leader of its term.',
    changes: MISTAKES['own vote not persisted'],
  },
  'entries-not-persisted': {
    part: 'C',
    harm: 'A follower acknowledges entries without saving them, so a crash can lose committed ones.',
    changes: [['args.Entries[i:]...)\n\t\t\trf.persist()', 'args.Entries[i:]...)']],
  },
  'command-not-persisted': {
    part: 'C',
    harm: 'A leader counts its own copy of an entry without saving it, so a crash can lose a committed entry.',
    changes: [['command})\n\trf.persist()', 'command})']],
  },
  'commits-earlier-term': {
    part: 'C',
    harm: 'A leader commits an entry of an earlier term by counting copies, although it can still be replaced (figure 8).',
    changes: MISTAKES['figure 8'],
  },
  'backs-up-by-one': {
    part: 'C',
    harm: 'A leader backs up by one entry for each heartbeat, so it repairs a long log too slowly.',
    changes: [
      ['max(reply.Next, rf', 'max(args.(*AppendEntriesArgs).PrevLogIndex, rf'],
      ['rf.nextIndex[server] = next\n\t\t\trf.replicate(server)', 'rf.nextIndex[server] = next'],
    ],
  },
  'late-request-truncates': {
    part: 'C',
    harm: 'A follower cuts its log after every request, so a late one removes entries that it has acknowledged.',
    changes: [
      [
        '\tfor i, entry := range args.Entries {',
        `	if end := previous + len(args.Entries); end >= rf.base && end < rf.lastIndex() {
		rf.log = rf.log[:end-rf.base+1]
		rf.persist()
	}
$&`,
      ],
    ],
  },
  'reply-of-earlier-term': {
    part: 'C',
    harm: 'A re-elected leader believes a reply from its earlier term, and counts copies of entries that have been replaced.',
    changes: [
      [
        'rf.observe(reply.Term); rf.currentTerm != term',
        'rf.observe(reply.Term); rf.role != leader',
      ],
      // The term of the request and the current term can now differ, and students use the latter.
      ['rf.termAt(index) == term; index--', 'rf.termAt(index) == rf.currentTerm; index--'],
    ],
  },
  'entries-share-the-log': {
    part: 'C',
    harm: 'A request shares its entries with the log, so those of a later leader can replace them before it is sent.',
    changes: [
      ['append([]Entry(nil), rf.log[previous-rf.base+1:]...)', 'rf.log[previous-rf.base+1:]'],
    ],
  },

  'applies-under-lock': {
    part: 'D',
    harm: 'The applier sends under the lock, so the server hangs when the service calls Snapshot.',
    changes: TESTED_MISTAKES['sends under the lock'],
  },
  'snapshot-sent-under-lock': {
    part: 'D',
    harm: 'InstallSnapshot sends on applyCh under the lock, so the server hangs if the service is calling Snapshot.',
    changes: [handlerDelivers('rf.applyCh <- message')],
  },
  'snapshot-overtakes-command': {
    part: 'D',
    harm: 'InstallSnapshot sends on applyCh itself, so an older command from the applier can arrive after the snapshot.',
    changes: [handlerDelivers('rf.mu.Unlock()\n\t\trf.applyCh <- message\n\t\trf.mu.Lock()')],
  },
  'outdated-own-snapshot': {
    part: 'D',
    harm: "Snapshot does not expect an index that the leader's snapshot has already replaced, and panics.",
    changes: [
      [
        'if index > rf.base {\n\t\trf.compact(index, rf.termAt(index), snapshot)\n\t}',
        'rf.compact(index, rf.termAt(index), snapshot)',
      ],
    ],
  },
  'outdated-leader-snapshot': {
    part: 'D',
    harm: 'InstallSnapshot does not expect a snapshot that is older than its own, and panics.',
    changes: [['if args.LastIncludedIndex > rf.commitIndex {', 'if true {']],
  },
  'reply-credits-newer-snapshot': {
    part: 'D',
    harm: 'A reply is credited with the current snapshot instead of the one that was sent, so the follower never catches up.',
    changes: [
      [
        'rf.matchIndex[server] = max(',
        'if method == "Raft.InstallSnapshot" {\n\t\treply.Next = rf.base + 1\n\t}\n\t$&',
      ],
    ],
  },
  'snapshot-not-restored': {
    part: 'D',
    harm: 'A restarted server does not read its snapshot, so its next save erases it.',
    changes: [['\t\trf.snapshot = persister.ReadSnapshot()\n', '']],
  },
  'index-without-offset': {
    part: 'D',
    harm: 'Start returns a position in the trimmed log, so the service waits for the wrong index after a snapshot.',
    changes: [['return rf.lastIndex(), rf.currentTerm', 'return len(rf.log) - 1, rf.currentTerm']],
  },
  'follower-never-trims': {
    part: 'D',
    harm: "Only a leader obeys Snapshot, so a follower's log grows without limit.",
    changes: [['if index > rf.base {', 'if index > rf.base && rf.role == leader {']],
  },
} as const satisfies Readonly<Record<string, Mistake>>;

/** A correct solution, and the mistakes that were written for it. */
export interface MistakeTable {
  /** The absolute path of the solution's raft.go. */
  readonly file: string;
  readonly mistakes: Readonly<Record<string, Mistake>>;
}

/** The benchmark and the test of the tables cover every solution that is named here. */
export const MISTAKE_TABLES: Readonly<Record<string, MistakeTable>> = {
  classic: { file: SOLUTION, mistakes: CLASSIC_MISTAKES },
  crashes: { file: SOLUTION, mistakes: CRASH_MISTAKES },
  blind: {
    file: fileURLToPath(new URL('replicators/raft.go', import.meta.url)),
    mistakes: BLIND_MISTAKES,
  },
  wrappers: {
    file: fileURLToPath(new URL('wrappers/raft.go', import.meta.url)),
    mistakes: WRAPPER_MISTAKES,
  },
};
