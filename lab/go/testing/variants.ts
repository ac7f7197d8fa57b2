/** Changes to solution/raft.go that add no mistake, so that any violation is a false alarm. */
import { UNWRITTEN, type Change } from './solution.ts';

const SNAPSHOT_BODY = `rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.base {
		rf.compact(index, rf.termAt(index), snapshot)
	}`;

/**
 * A follower only offers the leader's snapshot to its service, and installs it when the service calls
 * back. raft-sim's service does so unless the folder holds a tester that does not (see ../stage.ts).
 */
const COND_INSTALL_SNAPSHOT: readonly Change[] = [
  ['hasLed bool', '$&\n\toffer *ApplyMsg\n\tawaitsService bool'],
  // The applier waits for the answer, because a command that it took meanwhile would follow the snapshot.
  [
    'for rf.lastApplied >= rf.commitIndex {',
    'for rf.awaitsService || rf.offer == nil && rf.lastApplied >= rf.commitIndex {',
  ],
  [
    `if rf.lastApplied < rf.base {
			rf.lastApplied = rf.base
			message = ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.base, SnapshotTerm: rf.log[0].Term}`,
    `if rf.offer != nil {
			message, rf.offer, rf.awaitsService = *rf.offer, nil, true`,
  ],
  // A crash would lose the offer, so only a repeated request is acknowledged, once it is installed.
  [
    `rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
		rf.commit(args.LastIncludedIndex)`,
    `rf.offer = &ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: args.LastIncludedIndex, SnapshotTerm: args.LastIncludedTerm}
		rf.changed.Signal()
		reply.Next = args.LastIncludedIndex + 1
		return`,
  ],
  [
    'func (rf *Raft) compact(',
    `func (rf *Raft) CondInstallSnapshot(term int, index int, snapshot []byte) bool {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.awaitsService = false
	rf.changed.Signal()
	if index <= rf.commitIndex {
		return false
	}
	rf.compact(index, term, snapshot)
	rf.commitIndex, rf.lastApplied = index, index
	return true
}

$&`,
  ],
];

/**
 * A new leader appends a no-op (Raft §8) that the service never sees. Each entry carries the number of
 * commands up to it, and that number is the index that the service knows.
 */
const HIDDEN_NO_OPS: readonly Change[] = [
  ['\tCommand interface{}\n}', '\tCommand interface{}\n\tCount int\n}'],
  [
    'func (rf *Raft) resetTimer() {',
    'func (rf *Raft) countAt(index int) int { return rf.log[index-rf.base].Count }\n\n$&',
  ],
  [
    'go rf.sendHeartbeats(rf.currentTerm)',
    `rf.log = append(rf.log, Entry{rf.currentTerm, nil, rf.countAt(rf.lastIndex())})
	rf.persist()
	$&`,
  ],
  [
    'Entry{rf.currentTerm, command}',
    'Entry{rf.currentTerm, command, rf.countAt(rf.lastIndex()) + 1}',
  ],
  ['return rf.lastIndex(), rf.currentTerm', 'return rf.countAt(rf.lastIndex()), rf.currentTerm'],
  [
    'rf.lastApplied++',
    `$&
			if rf.countAt(rf.lastApplied) == rf.countAt(rf.lastApplied-1) {
				rf.mu.Unlock()
				continue
			}`,
  ],
  ['CommandIndex: rf.lastApplied', 'CommandIndex: rf.countAt(rf.lastApplied)'],
  ['SnapshotIndex: rf.base', 'SnapshotIndex: rf.countAt(rf.base)'],
  [
    SNAPSHOT_BODY,
    `rf.mu.Lock()
	defer rf.mu.Unlock()
	at := rf.base
	for rf.countAt(at) < index {
		at++
	}
	if at > rf.base {
		rf.compact(at, rf.termAt(at), index, snapshot)
	}`,
  ],
  ['compact(index, term int,', 'compact(index, term, count int,'],
  ['[]Entry{{Term: term}}', '[]Entry{{Term: term, Count: count}}'],
  ['LastIncludedIndex, LastIncludedTerm int', 'LastIncludedIndex, LastIncludedTerm, Count int'],
  ['rf.log[0].Term, rf.snapshot}', 'rf.log[0].Term, rf.log[0].Count, rf.snapshot}'],
  ['args.LastIncludedTerm, args.Data', 'args.LastIncludedTerm, args.Count, args.Data'],
];

/** The log begins before the snapshot ends, so that a slow follower needs no snapshot. `cut` gives its new base. */
export const trailingEntries = (cut: string): readonly Change[] => [
  ['// log[0] stands for the snapshot, whose last index is base.', 'snapshotIndex int'],
  ['&rf.base, &rf.log}', '&rf.base, &rf.log, &rf.snapshotIndex}'],
  ['rf.base, rf.log}', 'rf.base, rf.log, rf.snapshotIndex}'],
  ['rf.lastApplied = rf.base, rf.base', 'rf.lastApplied = rf.snapshotIndex, rf.snapshotIndex'],
  [
    SNAPSHOT_BODY,
    `rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.snapshotIndex {
		rf.snapshotIndex = index
		base := max(rf.base, ${cut})
		rf.compact(base, rf.termAt(base), snapshot)
	}`,
  ],
  [
    '{term, rf.base, rf.log[0].Term, rf.snapshot}',
    '{term, rf.snapshotIndex, rf.termAt(rf.snapshotIndex), rf.snapshot}',
  ],
  // An installed snapshot has no trailing entries, so the applier can still announce it with base.
  ['rf.compact(args.LastIncludedIndex,', 'rf.snapshotIndex = args.LastIncludedIndex\n\t\t$&'],
];

/** A candidate skips each peer whose last call is still open, so it may be silent for a long time. */
const ONE_VOTE_REQUEST: readonly Change[] = [
  ['hasLed bool', '$&\n\tisAsking []bool'],
  ['rf.changed = sync.NewCond(&rf.mu)', '$&\n\trf.isAsking = make([]bool, len(peers))'],
  [
    'if server == rf.me {\n\t\t\tcontinue\n\t\t}',
    'if server == rf.me || rf.isAsking[server] {\n\t\t\tcontinue\n\t\t}\n\t\trf.isAsking[server] = true',
  ],
  [
    `if !rf.peers[server].Call("Raft.RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()`,
    `ok := rf.peers[server].Call("Raft.RequestVote", &args, &reply)
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if rf.isAsking[server] = false; !ok {
				return
			}`,
  ],
];

/**
 * A server raises its term only after a majority has said that it could win (dissertation §9.6). These changes
 * follow {@link ONE_VOTE_REQUEST}, whose limit covers both kinds of request.
 */
const PRE_VOTE: readonly Change[] = [
  ['hasLed bool', '$&\n\theardAt time.Time'],
  ['\t\trf.role = follower\n', '$&\t\trf.heardAt = time.Now()\n'],
  ['rf.campaign()', 'rf.canvass()'],
  [
    'func (rf *Raft) campaign() {',
    `func (rf *Raft) PreVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	lastTerm := rf.termAt(rf.lastIndex())
	isFit := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= rf.lastIndex()
	hasLeader := rf.role == leader || time.Since(rf.heardAt) < 2*heartbeat
	reply.Term, reply.VoteGranted = rf.currentTerm, args.Term > rf.currentTerm && isFit && !hasLeader
}

func (rf *Raft) canvass() {
	rf.role = follower
	rf.resetTimer()
	args := RequestVoteArgs{rf.currentTerm + 1, rf.me, rf.lastIndex(), rf.termAt(rf.lastIndex())}
	votes, deadline := 1, rf.deadline
	for server := range rf.peers {
		if server == rf.me || rf.isAsking[server] {
			continue
		}
		rf.isAsking[server] = true
		go func() {
			var reply RequestVoteReply
			ok := rf.peers[server].Call("Raft.PreVote", &args, &reply)
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if rf.isAsking[server] = false; !ok {
				return
			}
			rf.observe(reply.Term)
			// Whatever resets the timer also ends this round.
			if reply.VoteGranted && rf.currentTerm+1 == args.Term && rf.deadline.Equal(deadline) {
				if votes++; 2*votes > len(rf.peers) {
					rf.campaign()
				}
			}
		}()
	}
}

$&`,
  ],
];

/** A leader that no majority has answered for a second becomes a follower in its own term (dissertation §6.2). */
const CHECK_QUORUM: readonly Change[] = [
  ['hasLed bool', '$&\n\tansweredAt []time.Time'],
  ['rf.changed = sync.NewCond(&rf.mu)', '$&\n\trf.answeredAt = make([]time.Time, len(peers))'],
  ['rf.matchIndex[server] = 0', '$&\n\t\trf.answeredAt[server] = time.Now()'],
  ['if rf.currentTerm != term {', 'if rf.currentTerm != term || rf.role != leader {'],
  [
    'rf.observe(reply.Term); rf.currentTerm != term {\n\t\treturn\n\t}',
    `rf.observe(reply.Term); rf.currentTerm != term || rf.role != leader {
		return
	}
	rf.answeredAt[server] = time.Now()`,
  ],
  [
    'if rf.role == leader {',
    `$&
			active := 1
			for server, at := range rf.answeredAt {
				if server != rf.me && time.Since(at) < time.Second {
					active++
				}
			}
			if 2*active <= len(rf.peers) {
				rf.role = follower
			}`,
  ],
];

/** Each of these is a complete and correct solution. */
export const LEGAL_VARIANTS = {
  'cond-install-snapshot': COND_INSTALL_SNAPSHOT,
  'hidden-no-ops': HIDDEN_NO_OPS,
  'trims-in-goroutine': [[SNAPSHOT_BODY, 'go func() {\n\t$&\n\t}()']],
  'trims-after-sleep': [
    [SNAPSHOT_BODY, 'go func() {\n\ttime.Sleep(50 * time.Millisecond)\n\t$&\n\t}()'],
  ],
  'keeps-trailing-entries': trailingEntries('index-20'),
  'keeps-many-entries': trailingEntries('index-200'),
  'one-vote-request-per-peer': ONE_VOTE_REQUEST,
  'one-pre-vote-per-peer': [...ONE_VOTE_REQUEST, ...PRE_VOTE],
  'steps-down-without-quorum': CHECK_QUORUM,
} as const satisfies Readonly<Record<string, readonly Change[]>>;

const EMPTY_SNAPSHOT: Change = [SNAPSHOT_BODY, ''];

/** Each of these is correct as far as it goes, and must not be accused of what it lacks. */
export const UNFINISHED = {
  'only-part-a': [UNWRITTEN.replication, UNWRITTEN.persistence, EMPTY_SNAPSHOT],
  'parts-a-and-b': [UNWRITTEN.persistence, EMPTY_SNAPSHOT],
  'parts-a-to-c': [EMPTY_SNAPSHOT],
} as const satisfies Readonly<Record<string, readonly Change[]>>;
