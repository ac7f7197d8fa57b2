/**
 * The mistakes of the blind trial of reports in docs/benchmarks.md, for wrappers/raft.go, which locks only through helpers.
 * A language model wrote both without sight of raft-sim, so their harm is model-labelled. The comment above each gives
 * an execution in which it does harm, and `at` is the function that a report should name.
 */
export const WRAPPER_MISTAKES = {
  // Of three servers with equal logs, A and B both campaign in term 1, and C votes for A, which wins. A's
  // heartbeat reaches C but not B, and clears C's vote. B's delayed request then reaches C and is granted, so A
  // and B both lead term 1.
  'heartbeat-clears-vote': {
    part: 'A',
    at: 'acceptLeader',
    harm: 'Every accepted message from a leader clears the vote, even when the term has not changed.',
    changes: [
      [
        '\trf.observeTerm(term)\n\trf.standing = following\n',
        '\trf.observeTerm(term)\n\trf.standing = following\n\trf.ballot = nobody\n',
      ],
    ],
  },

  // Of three servers, C grants A its vote in term 1, but the reply is delayed until A campaigns in term 2 with its
  // new requests lost. B has meanwhile won term 2 with C's vote, unheard by A. The old reply completes A's old
  // count, so A also leads term 2.
  'old-vote-wins-new-election': {
    part: 'A',
    at: 'solicit',
    harm: 'A vote is counted without checking that the candidate is still in the term in which it asked.',
    changes: [
      [
        'rf.standing != campaigning || rf.term != args.Term || !reply.Granted',
        'rf.standing != campaigning || !reply.Granted',
      ],
    ],
  },

  // A leads term 1 and is cut off while B wins term 2 with C's vote. After the network heals, A's heartbeat is
  // refused with term 2 before any request from B reaches A. A moves to term 2 and keeps leading, so term 2 has
  // two leaders.
  'leader-adopts-term-from-reply': {
    part: 'A',
    at: 'stillLeads',
    harm: 'On a reply with a newer term the server adopts that term but does not become a follower.',
    changes: [
      [
        '\trf.observeTerm(replyTerm)\n',
        '\tif replyTerm > rf.term {\n\t\trf.term = replyTerm\n\t\trf.ballot = nobody\n\t\trf.persist()\n\t}\n',
      ],
    ],
  },

  // A and B time out at nearly the same moment, and each calls the other while holding its own mutex. Both
  // RequestVote handlers wait for those mutexes, so neither call returns. Two of the three servers are deadlocked
  // and no leader is ever elected.
  'lock-held-across-vote-call': {
    part: 'A',
    at: 'solicit',
    harm: 'The mutex is taken before the RequestVote call instead of after it.',
    changes: [
      [
        '\tif !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {\n\t\treturn\n\t}\n\trf.lock()\n\tdefer rf.unlock()\n',
        '\trf.lock()\n\tdefer rf.unlock()\n\tif !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {\n\t\treturn\n\t}\n',
      ],
    ],
  },

  // A, cut off as leader of term 1, appends entries 1 to 3, while B and C commit and apply a different entry 1 in
  // term 2. A rejoins as B is cut off, campaigns in term 3, and gets C's vote for its longer log. A overwrites C's
  // committed entry 1 and later applies its own.
  'longer-log-wins-vote': {
    part: 'B',
    at: 'isUpToDate',
    harm: 'A log that is at least as long counts as up to date even when its last term is older.',
    changes: [
      [
        'term > ownTerm || (term == ownTerm && index >= rf.lastIndex())',
        'term > ownTerm || index >= rf.lastIndex()',
      ],
    ],
  },

  // Leader A sends C entry 1 and then entries 1 and 2; the second request arrives first, so A commits and applies
  // entry 2 while B has nothing. The first request then arrives and cuts entry 2 from C's log. A fails, C wins
  // with B's vote, and a different command is committed at index 2.
  'truncate-without-conflict': {
    part: 'B',
    at: 'merge',
    harm: 'The follower cuts its log at the first entry of a request and appends the request, without looking for a conflict.',
    changes: [
      [
        '\t\tif index > rf.lastIndex() || rf.termAt(index) != record.Term {\n\t\t\trf.records = append(rf.records[:index-rf.floor], records[i:]...)\n\t\t\trf.persist()\n\t\t\treturn\n\t\t}\n',
        '\t\trf.records = append(rf.records[:index-rf.floor], records[i:]...)\n\t\trf.persist()\n\t\treturn\n',
      ],
      ['for i, record := range records {', 'for i := range records {'],
    ],
  },

  // A appends x at index 1 in term 1, and B, elected in term 2 by C, appends y at index 1; neither is replicated.
  // A wins term 3 with C's vote, copies x to C, and commits and applies it. A fails, B wins term 4 with C's vote
  // because its last term is 2, and y replaces x and is applied at index 1.
  'commits-earlier-term-by-count': {
    part: 'B',
    at: 'advanceCommit',
    harm: 'The leader commits any entry that a majority holds, whatever its term.',
    changes: [['rf.isMajority(holders) && rf.termAt(index) == rf.term', 'rf.isMajority(holders)']],
  },

  // A, cut off as leader of term 1, holds an uncommitted x at index 1, while B and C commit y there in term 2. C
  // wins term 3 knowing that index 1 is committed, and sends the rejoined A an empty heartbeat with PrevIndex 1. A
  // accepts it, commits index 1 and applies x.
  'heartbeat-skips-term-check': {
    part: 'B',
    at: 'AppendEntries',
    harm: 'The term at PrevIndex is compared only when the request carries entries.',
    changes: [
      [
        '(args.PrevIndex > rf.floor && rf.termAt',
        '(len(args.Records) > 0 && args.PrevIndex > rf.floor && rf.termAt',
      ],
    ],
  },

  // Leader A sends an empty heartbeat, and Start then appends x at index 1, whose requests are all lost. The
  // heartbeat's reply arrives, so A counts that follower as holding x, and commits and applies it. A fails, and
  // the other two commit a different command at index 1.
  'success-confirms-whole-log': {
    part: 'B',
    at: 'shipRecords',
    harm: "A successful reply is taken to confirm the leader's log as it is now, instead of what the request carried.",
    changes: [
      ['rf.confirm(peer, args.PrevIndex+len(args.Records))', 'rf.confirm(peer, rf.lastIndex())'],
    ],
  },

  // Of five servers, A leads term 1 and copies entries 1 to 3 to B alone, whose reply is delayed; C leads term 2
  // and replaces A's log with one entry, and A wins term 3 with D and E. A appends x at index 2 and copies it to D
  // alone, and B's old reply now makes a false majority, so A applies x. C wins term 4 with B and E and commits
  // another command at index 2.
  'reply-from-earlier-reign': {
    part: 'B',
    at: 'stillLeads',
    harm: 'A reply is used whenever the server is leader, even if the request was sent in an earlier term.',
    changes: [
      ['return rf.standing == leading && rf.term == sentIn', 'return rf.standing == leading'],
    ],
  },

  // Of five servers, A leads term 1, only B shares its entry 1, and the goroutine that is to send B entry 2 pauses
  // before Call. C, leader of term 2, commits its own entries 1 and 2 with A and D, overwriting A's in place, so
  // the term-1 request now carries C's entry 2, which B, still in term 1, appends after its stale entry 1. D then
  // wins term 3 and probes B with PrevIndex 2, which matches, so B commits and applies the stale entry 1.
  'request-shares-log-memory': {
    part: 'B',
    at: 'replicate',
    harm: "The request refers to the log's own array instead of a copy, and is encoded after the mutex is released.",
    changes: [
      [
        'records := append([]Record(nil), rf.records[prev+1-rf.floor:]...)',
        'records := rf.records[prev+1-rf.floor:]',
      ],
    ],
  },

  // A passes the check as leader of term 1, and before it locks again it handles a heartbeat of B, the leader of
  // term 2. A then appends x at index 1 with term 2, while B appends y at index 1 in term 2. A takes B's entry for
  // one that it already has, and applies x where the others apply y.
  'start-checks-then-locks': {
    part: 'B',
    at: 'Start',
    harm: 'Start checks leadership with GetState and only then takes the mutex to append.',
    changes: [
      [
        '\trf.lock()\n\tdefer rf.unlock()\n\tif rf.standing != leading {\n\t\treturn -1, rf.term, false\n\t}\n',
        '\tif term, isLeader := rf.GetState(); !isLeader {\n\t\treturn -1, term, false\n\t}\n\trf.lock()\n\tdefer rf.unlock()\n',
      ],
    ],
  },

  // Entries 1 and 2 are committed together, and the applier starts a goroutine for each. The second goroutine runs
  // first, so the service gets index 2 before index 1.
  'apply-in-own-goroutine': {
    part: 'B',
    at: 'applier',
    harm: 'Each message is sent on applyCh from a goroutine of its own.',
    changes: [['\t\t\trf.deliver(msg)\n', '\t\t\tgo rf.deliver(msg)\n']],
  },

  // A and B both campaign in term 1; C saves the new term with no vote, and then votes for A, which wins. C
  // crashes before any other write and restarts in term 1 without a vote. It grants B's delayed request, so A and
  // B both lead term 1.
  'granted-vote-not-saved': {
    part: 'C',
    at: 'RequestVote',
    harm: 'The vote is granted without being written to disk.',
    changes: [
      ['\t\trf.ballot = args.Candidate\n\t\trf.persist()\n', '\t\trf.ballot = args.Candidate\n'],
    ],
  },

  // Leader A appends x, copies it to B alone, counts itself as a holder, and commits and applies x. A crashes and
  // restarts without x. A and C elect one of themselves and commit a different command at the same index.
  'leader-append-not-saved': {
    part: 'C',
    at: 'Start',
    harm: 'The leader does not write a new entry to its own disk.',
    changes: [['Command: command})\n\trf.persist()\n', 'Command: command})\n']],
  },

  // A server takes a snapshot at index 10, crashes, and restarts with floor 10 and an empty image. It hands the
  // service an empty snapshot for index 10, and its next persist erases the real one from disk. The committed
  // commands up to index 10 are lost to it, and to any follower to which it later ships its snapshot.
  'snapshot-not-reloaded': {
    part: 'D',
    at: 'restore',
    harm: 'The stored snapshot is not read back after a crash.',
    changes: [['\trf.image = rf.persister.ReadSnapshot()\n', '']],
  },

  // Entries 10 and 11 are committed, and the service takes entry 10 and decides to call Snapshot from the
  // goroutine that reads applyCh. The applier has already taken the mutex and is blocked sending entry 11.
  // Snapshot waits for the mutex and the applier waits for the service, forever.
  'lock-held-while-applying': {
    part: 'D',
    at: 'deliver',
    harm: 'The mutex is held during the send on applyCh.',
    changes: [
      [
        'func (rf *Raft) deliver(msg ApplyMsg) {\n',
        'func (rf *Raft) deliver(msg ApplyMsg) {\n\trf.lock()\n\tdefer rf.unlock()\n',
      ],
    ],
  },

  // Leader A's request with entries 1 to 10 and commit index 0 is delayed on its way to C; A commits 1 to 5 with
  // B, takes a snapshot at 5 and sends it to C. C first acknowledges the entries, so A commits and applies up to
  // 10, and then the snapshot makes C drop 6 to 10. A fails, and B and C commit different commands from index 6
  // on.
  'install-drops-matching-tail': {
    part: 'D',
    at: 'InstallSnapshot',
    harm: 'The follower always discards its whole log, even the entries that follow a matching snapshot.',
    changes: [
      [
        '\tvar tail []Record\n\tif args.LastIndex < rf.lastIndex() && rf.termAt(args.LastIndex) == args.LastTerm {\n\t\ttail = rf.records[args.LastIndex+1-rf.floor:]\n\t}\n\trf.compact(args.LastIndex, args.LastTerm, tail, args.Image)\n',
        '\trf.compact(args.LastIndex, args.LastTerm, nil, args.Image)\n',
      ],
    ],
  },

  // A follower's service applies entry 10, and before it calls Snapshot(10) the leader installs a snapshot at
  // index 30. The late call looks up the term at position 10 - 30 of the log and panics.
  'late-snapshot-not-ignored': {
    part: 'D',
    at: 'Snapshot',
    harm: 'Snapshot does not ignore an index that the current snapshot already covers.',
    changes: [
      [
        'rf.stopped || index <= rf.floor || index > rf.committed',
        'rf.stopped || index > rf.committed',
      ],
    ],
  },

  // The applier is blocked in deliver with a committed entry while the service is busy. Kill closes applyCh before
  // quit, so the pending send panics on a closed channel.
  'kill-closes-apply-channel': {
    part: 'D',
    at: 'Kill',
    harm: 'Kill closes applyCh to release the service, although the applier may still be sending on it.',
    changes: [['\tclose(rf.quit)\n', '\tclose(rf.applyCh)\n\tclose(rf.quit)\n']],
  },
} as const;
