/**
 * The mistakes of the blind trial in docs/benchmarks.md, for replicators/raft.go. A language model wrote both without
 * sight of lab-3, so their harm is model-labelled. The comment above each gives an execution in which it does harm.
 */
export const BLIND_MISTAKES = {
  // S0 campaigns in term 1, and S1's granted vote is delayed. S0 times out into term 2, in which
  // S1 elects S2. The old vote arrives before S2's heartbeat, and S0 also leads term 2.
  'late-vote-wins-later-election': {
    part: 'A',
    harm: 'A delayed vote from an earlier election makes the candidate the leader of its present term, in which another server has already won.',
    changes: [
      [
        'reply.VoteGranted && rf.role == candidate && rf.currentTerm == term {',
        'reply.VoteGranted && rf.role == candidate {',
      ],
    ],
  },

  // S0 and S1 campaign in term 1. S2 votes for S0, gets its heartbeat and forgets the vote. S1 has
  // missed the heartbeat, its delayed request reaches S2, and it also wins term 1.
  'heartbeat-clears-vote': {
    part: 'A',
    harm: 'A heartbeat erases the vote of the same term, so a rival whose request was delayed gets a second vote and the term has two leaders.',
    changes: [
      [
        '\tif term > rf.currentTerm {\n\t\trf.currentTerm = term\n\t\trf.votedFor = nobody\n\t\trf.persist()\n\t}\n',
        '\trf.currentTerm = term\n\trf.votedFor = nobody\n\trf.persist()\n',
      ],
    ],
  },

  // S0 leads and commits an entry with S2 while S1 is cut off. S2 goes down and S1 returns with a
  // higher term. S0 steps down, refuses S1's shorter log for ever, and never campaigns itself.
  'deposed-leader-timer-stays-stopped': {
    part: 'A',
    harm: 'A leader that is deposed by a reply or a refused vote request never campaigns again, so a majority in which only it can win stays without a leader.',
    changes: [
      [
        "\tif rf.role == leader {\n\t\t// A leader's election timer is stopped, so it has to be started again.\n\t\trf.resetElectionTimer()\n\t}\n",
        '',
      ],
    ],
  },

  // All three servers are cut off from each other for a second, so each campaigns once in the same
  // term and its requests fail. After the network heals, no timer is running anywhere.
  'candidate-does-not-rearm-timer': {
    part: 'A',
    harm: 'A candidate never times out again, so after a split vote or an election whose messages are lost the healed cluster may never elect a leader.',
    changes: [['\trf.resetElectionTimer()\n\tif rf.isMajority(1) {', '\tif rf.isMajority(1) {']],
  },

  // The old leader of term 1 rejoins. GetState reads that it leads, a heartbeat of term 2 is
  // handled, and GetState then reads term 2. The tester sees two leaders of term 2.
  'getstate-locks-twice': {
    part: 'A',
    harm: 'A leader that is deposed between the two reads of GetState claims to lead the new term, so the tester sees two leaders in that term.',
    changes: [
      [
        'func (rf *Raft) GetState() (int, bool) {\n\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\treturn rf.currentTerm, rf.role == leader\n}',
        'func (rf *Raft) GetState() (int, bool) {\n\tisLeader := rf.isLeader()\n\treturn rf.term(), isLeader\n}\n\nfunc (rf *Raft) isLeader() bool {\n\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\treturn rf.role == leader\n}\n\nfunc (rf *Raft) term() int {\n\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\treturn rf.currentTerm\n}',
      ],
    ],
  },

  // A request with entry 1 is overtaken by one with entries 1 and 2. S1 acknowledges both, and S0
  // commits 2. The first request then cuts entry 2 from S1, S0 crashes, and S1 is elected without it.
  'append-always-truncates': {
    part: 'B',
    harm: 'An overtaken AppendEntries cuts off entries that the follower has acknowledged, so a committed entry is lost or the applier indexes past the log.',
    changes: [
      [
        '\t// The log is cut only at a real conflict, because this request may be an old one.\n',
        "\t// The leader's entries replace the rest of the log.\n",
      ],
      [
        '\t\tif entry.Index > rf.lastIndex() || rf.termAt(entry.Index) != entry.Term {\n\t\t\trf.log = append(rf.log[:entry.Index-rf.baseIndex()], args.Entries[i:]...)\n\t\t\trf.persist()\n\t\t\tbreak\n\t\t}\n',
        '\t\trf.log = append(rf.log[:entry.Index-rf.baseIndex()], args.Entries[i:]...)\n\t\trf.persist()\n\t\tbreak\n',
      ],
    ],
  },

  // Of five servers, S0 leads term 1 and copies entries 2 to 5 to S1 only. S2 leads term 2 and
  // replaces them on S0 with one entry. S0 wins term 3 with matchIndex[1] still 5, starts entry 3,
  // and commits it once S3 alone has it. S1, S2 and S4 then elect S2, which writes another entry 3.
  'matchindex-survives-reelection': {
    part: 'B',
    harm: 'A re-elected leader counts acknowledgements from its earlier term for entries that have since been replaced, and commits an entry that only a minority holds.',
    changes: [['\t\trf.matchIndex[peer] = 0\n', '']],
  },

  // Start sees that S0 leads term 1. A heartbeat of term 2 is handled before it takes the lock, and
  // it appends X at index 2 with term 2. The real leader's Y has the same index and term, so S0
  // keeps X and applies it while the others apply Y.
  'start-checks-leadership-before-lock': {
    part: 'B',
    harm: 'A server that is deposed between the check and the append in Start writes its own entry with the term of the new leader, and applies a different command at that index.',
    changes: [
      [
        '\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\tif rf.role != leader {\n\t\treturn -1, rf.currentTerm, false\n\t}\n',
        '\tif term, isLeader := rf.GetState(); !isLeader {\n\t\treturn -1, term, false\n\t}\n\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n',
      ],
    ],
  },

  // S0 leads term 1 with an uncommitted entry 2, and has a wake-up queued for S2's replicator. A
  // reply moves S0 to term 2, in which S1 has committed another entry 2 with S2. The replicator
  // sends S0's entry under term 2, and S2 overwrites the committed one.
  'replicator-trusts-its-wakeup': {
    part: 'B',
    harm: 'A replicator that runs just after its server was deposed sends the old log under the new term, and a follower overwrites a committed entry with it.',
    changes: [
      [
        'what it needs next. It returns nil if this\n// server is no longer the leader.\n',
        'what it needs next. Only a leader wakes its\n// replicators.\n',
      ],
      ['\tif rf.role != leader {\n\t\treturn nil\n\t}\n', ''],
      ['\t\tif send == nil {\n\t\t\tcontinue\n\t\t}\n', ''],
    ],
  },

  // The applier is handing entry 1 to a slow service when entry 2 commits, so the signal is dropped.
  // No further command arrives, and entry 2 is never applied on that server.
  'applier-wakeup-unbuffered': {
    part: 'B',
    harm: 'A commit that happens while the applier is busy does not wake it, so the last committed entries are never applied if no further command arrives.',
    changes: [
      ['commitCh:    make(chan struct{}, 1),', 'commitCh:    make(chan struct{}),'],
      [
        '\t// Each wake-up channel has room for one signal, so a signal to a busy goroutine is kept.\n',
        '\t// These channels wake the replicators and the applier.\n',
      ],
    ],
  },

  // S2 stores term 1 with no vote, grants its vote to S0 and crashes. After the restart it grants
  // S1's request of term 1 too, and both S0 and S1 lead term 1.
  'granted-vote-not-persisted': {
    part: 'C',
    harm: 'A voter that restarts just after granting its vote can vote again in the same term, which gives that term two leaders.',
    changes: [
      [
        '\t\trf.votedFor = args.CandidateId\n\t\trf.persist()\n',
        '\t\trf.votedFor = args.CandidateId\n',
      ],
    ],
  },

  // This is figure 8. S0 leads term 4, copies its entry of term 2 to a majority, applies it and
  // crashes. S4 wins with its entry of term 3 at the same index, and overwrites the applied entry.
  'commits-entry-of-earlier-term': {
    part: 'C',
    harm: 'A leader commits an entry of an earlier term by counting replicas, and a later leader overwrites it as in figure 8.',
    changes: [
      [
        'index > rf.commitIndex && rf.termAt(index) == rf.currentTerm; index--',
        'index > rf.commitIndex; index--',
      ],
      [
        'commits the last entry of the current term that a majority holds.',
        'commits the last entry that a majority holds.',
      ],
    ],
  },

  // S1's acknowledgement of entries 2 to 5 of term 1 is delayed for two seconds. Meanwhile S0 loses
  // those entries to the leader of term 2, wins term 3 and starts a new entry 3. The old reply sets
  // matchIndex[1] to 5, so S0 commits entry 3 without a majority, and a later leader replaces it.
  'reply-from-earlier-leadership-accepted': {
    part: 'C',
    harm: 'A re-elected leader accepts a delayed success from its earlier term, and so commits entries that the follower does not hold or indexes past its own log.',
    changes: [
      [
        '\treturn rf.role == leader && rf.currentTerm == sentTerm\n',
        '\treturn rf.role == leader\n',
      ],
      [
        '// the leader of the term in which it sent the request. The caller',
        '// the leader. The caller',
      ],
    ],
  },

  // S1 holds a stale entry 2. The new leader S0 replaces it with its own entry 2, and commits on
  // S1's acknowledgement. S1 restarts with the stale entry, S0 goes down, and S1 and S2 commit
  // something else at index 2.
  'overwrite-persisted-only-if-length-changes': {
    part: 'C',
    harm: 'A follower that replaces conflicting entries with equally many new ones acknowledges them without storing them, so its restart can lose a committed entry.',
    changes: [
      [
        '\t\t\trf.log = append(rf.log[:entry.Index-rf.baseIndex()], args.Entries[i:]...)\n\t\t\trf.persist()\n',
        '\t\t\tbefore := len(rf.log)\n\t\t\trf.log = append(rf.log[:entry.Index-rf.baseIndex()], args.Entries[i:]...)\n\t\t\tif len(rf.log) != before {\n\t\t\t\trf.persist()\n\t\t\t}\n',
      ],
    ],
  },

  // In the unreliable figure 8 test, two thirds of the replies take 0.2 to 2.2 seconds. Each such
  // reply silences the leader towards one follower, which times out and deposes it. No leader lasts
  // long enough to repair the logs, and the final agreement misses its ten seconds.
  'replicator-waits-for-slow-call': {
    part: 'C',
    harm: 'One slow or failing call stops all heartbeats to that follower for seconds, so under long delays leaders keep being deposed and the reconnected cluster misses the deadline for agreement.',
    changes: [
      [
        ' It waits briefly for the reply,\n// so that commands are batched, but a slow call never holds up the next heartbeat.\n',
        ' It waits for the reply, so that\n// commands are batched.\n',
      ],
      [
        '\t\tfinished := make(chan struct{})\n\t\tgo func() {\n\t\t\tsend()\n\t\t\tclose(finished)\n\t\t}()\n\t\tpatience := time.NewTimer(replyPatience)\n\t\tselect {\n\t\tcase <-finished:\n\t\tcase <-patience.C:\n\t\t}\n\t\tpatience.Stop()\n',
        '\t\tsend()\n',
      ],
      [
        '\t// A replicator waits this long for a reply before it is willing to send again.\n\treplyPatience = 40 * time.Millisecond\n\n',
        '',
      ],
    ],
  },

  // The applier is part-way through entries 5 to 8 when a snapshot of index 19 arrives. The new
  // goroutine delivers the snapshot first, and the applier then delivers entry 6.
  'snapshot-delivered-by-own-goroutine': {
    part: 'D',
    harm: 'The snapshot races with the applier on applyCh, so the service gets older commands after the snapshot or newer commands before it.',
    changes: [
      [
        '\trf.commitIndex = args.LastIncludedIndex\n\tsignal(rf.commitCh)\n',
        '\trf.commitIndex = args.LastIncludedIndex\n\trf.lastApplied = args.LastIncludedIndex\n\tgo func() {\n\t\trf.applyCh <- ApplyMsg{\n\t\t\tSnapshotValid: true,\n\t\t\tSnapshot:      args.Data,\n\t\t\tSnapshotTerm:  args.LastIncludedTerm,\n\t\t\tSnapshotIndex: args.LastIncludedIndex,\n\t\t}\n\t}()\n',
      ],
      [
        "a leader's snapshot. The applier passes it on to the service.",
        "a leader's snapshot, and passes it on to the service.",
      ],
      [
        '// applier is the only goroutine that sends on applyCh, and it does so without the lock.',
        '// applier sends committed commands on applyCh, and it does so without the lock.',
      ],
    ],
  },

  // A server with a snapshot of index 9 restarts, and its next persist stores an empty snapshot.
  // After a second restart its service is empty, and the first command that it gets is number 10.
  'snapshot-not-reloaded-after-restart': {
    part: 'D',
    harm: 'After a restart the next persist erases the stored snapshot, so a second restart or a lagging follower loses all the compacted state.',
    changes: [['\trf.snapshot = persister.ReadSnapshot()\n', '']],
  },

  // The service is slowly working through a batch that ends at 9 when the leader's snapshot of
  // index 19 is installed. The service then calls Snapshot(9), and termAt indexes the log at -10.
  'service-snapshot-older-than-installed': {
    part: 'D',
    harm: 'A service that calls Snapshot just after a newer snapshot was installed by the leader makes the server panic with a negative log index.',
    changes: [
      [
        '\t// A newer snapshot from the leader may have overtaken the service.\n\tif index <= rf.baseIndex() || index > rf.commitIndex {',
        '\tif index > rf.commitIndex {',
      ],
    ],
  },

  // S0 sends S1 entries up to 12 with LeaderCommit 5, and the request is slow. S0 commits 9 with S2,
  // compacts, and sends S1 that snapshot. S1 acknowledges 12, which S0 commits, and then drops 10 to
  // 12 for the snapshot. S0 crashes, and S1 and S2 commit other commands at those indexes.
  'installsnapshot-discards-matching-suffix': {
    part: 'D',
    harm: 'A snapshot that covers only a prefix of the log makes the follower drop later entries that it has acknowledged, so a committed entry can be lost.',
    changes: [
      [
        '\trf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)\n',
        '\trf.log = []Entry{{Index: args.LastIncludedIndex, Term: args.LastIncludedTerm}}\n\trf.snapshot = bytes.Clone(args.Data)\n\trf.persist()\n',
      ],
    ],
  },

  // S0 sends S1 the snapshot of index 9, and compacts to 19 before the reply arrives. It records 19
  // as S1's match, and never backs up below it. If S2 now goes down, S0 and S1 commit nothing more.
  'snapshot-reply-uses-current-base': {
    part: 'D',
    harm: 'A leader that compacts again while InstallSnapshot is in flight credits the follower with the newer snapshot, so that follower refuses every AppendEntries and stays behind.',
    changes: [
      ['rf.recordMatch(peer, args.LastIncludedIndex)', 'rf.recordMatch(peer, rf.baseIndex())'],
    ],
  },
} as const;
