package reproduce

import (
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

const three = "n1 n2 n3"

// at is the index and the term of an entry. The bootstrap configuration is at{1, 1}.
type at = [2]uint64

// A heartbeat raises the term on the fast path while the main goroutine is storing a lower one.
func TestHeartbeatRace(t *testing.T) {
	s := newServer(t, three, nil)
	s.store.onWrite.set(func(string) error {
		s.store.onWrite.set(nil)
		done := make(chan bool)
		go func() { s.heartbeat("n3", 3); close(done) }()
		select {
		case <-done:
		case <-time.After(time.Second):
		}
		return nil
	})
	s.expect(s.vote("n2", 2, at{1, 1}), "n1 votes in term 2, after it has followed the leader of term 3")
	s.expect(s.term() == 2, "the term has fallen")
}

// The second write of a vote is lost. The first then pairs the new term with the previous
// candidate, who gets the vote without a comparison of the logs.
func TestTornVote(t *testing.T) {
	s := newServer(t, "n1 n2 n3 n4 n5", nil)
	s.vote("n2", 2, at{1, 1})
	s.append("n3", 3, at{1, 1}, 2, command(3, "a"))
	s.restart()
	s.store.failOnce("LastVoteCand")
	s.vote("n4", 4, at{2, 3})
	s.restart()
	s.expect(s.vote("n2", 4, at{1, 1}), "a candidate without the committed entry gets the vote")
}

// A replication goroutine sleeps after failed calls. When it wakes, it sends the entries of a later
// leader in its old term.
func TestDeposedReplicator(t *testing.T) {
	s := newServer(t, three, nil)
	s.lead()
	term := s.term()
	var failures atomic.Int32
	var sentLater atomic.Bool
	s.network.onCall.set(func(to raft.ServerID, request, _ any) error {
		a, ok := request.(*appendRequest)
		if !ok || len(a.Entries) == 0 {
			return nil
		}
		if to == "n2" {
			failures.Add(1)
			sentLater.Store(sentLater.Load() || a.Entries[len(a.Entries)-1].Term > a.Term)
		}
		return errInjected
	})
	committed := s.LastIndex()
	// Each failure doubles the sleep, and the last command starts one of 640 ms.
	for i := int32(0); i <= 8; i++ {
		s.await(func() bool { return failures.Load() >= i }, "the call fails")
		s.Apply([]byte("x"), 0)
	}
	time.Sleep(100 * time.Millisecond)
	var later []*raft.Log
	for i := committed; i < s.LastIndex(); i++ {
		later = append(later, command(term+1, "a"))
	}
	s.append("n3", term+1, at{committed, term}, committed, later...)
	s.await(sentLater.Load, "n1 sends an entry of the next term")
}

// A transfer waits to hand a request to a replication goroutine, which ends first.
func TestStuckTransfer(t *testing.T) {
	s := newServer(t, three, func(s *server) { s.setTimeouts(300 * time.Millisecond) })
	s.lead()
	release := make(chan bool)
	s.network.onCall.set(func(to raft.ServerID, _, response any) error {
		if reply, ok := response.(*appendReply); ok && to == "n2" {
			<-release
			reply.Term++
		}
		return nil
	})
	must(s.Barrier(0).Error())
	for i := 0; i < 2; i++ {
		s.expect(s.LeadershipTransferToServer("n2", "n2").Error() != nil, "the transfer times out")
		time.Sleep(50 * time.Millisecond)
	}
	term := s.term()
	s.network.onCall.set(nil)
	close(release)
	s.await(func() bool { return s.term() > term && s.State() == raft.Leader }, "n1 leads again")
	time.Sleep(time.Second)
	s.expect(s.Barrier(0).Error() == raft.ErrLeadershipTransferInProgress, "n1 still refuses writes")
}

// A snapshot does not discard a log that conflicts with it, so the entry at its index stays.
func TestConflictSurvivesSnapshot(t *testing.T) {
	s := newServer(t, three, nil)
	s.append("n2", 2, at{1, 1}, 1, command(2, "x"), command(2, "y"))
	s.install("n3", 3, at{2, 3}, three, "a")
	s.expect(!s.append("n3", 3, at{2, 3}, 2, command(3, "b")), "the entry after the snapshot is rejected")
}

// Conflicting entries before a snapshot stay too. As leader, the server sends them as committed.
func TestStaleEntriesReplicated(t *testing.T) {
	s := newServer(t, three, func(s *server) { s.config.MaxAppendEntries = 1 })
	s.append("n2", 2, at{1, 1}, 1, command(2, "x"))
	s.install("n3", 3, at{3, 3}, three, "ab")
	var sentStale atomic.Bool
	s.network.onCall.set(func(to raft.ServerID, request, response any) error {
		// n2 holds only entry 1.
		if a, ok := request.(*appendRequest); ok && to == "n2" && !sentStale.Load() {
			*response.(*appendReply) = appendReply{Term: a.Term, LastLog: 1, Success: a.PrevLogEntry <= 1, NoRetryBackoff: true}
			sentStale.Store(len(a.Entries) == 1 && string(a.Entries[0].Data) == "x")
		}
		return nil
	})
	s.lead()
	s.await(sentStale.Load, "n1 sends x for index 2, where a is committed")
}

// The entry before an append is looked up in the log only, unless it is the last one.
func TestAppendAtSnapshot(t *testing.T) {
	s := newServer(t, three, func(s *server) { s.config.TrailingLogs = 0 })
	s.append("n2", 2, at{1, 1}, 2, command(2, "a"), command(2, "b"))
	s.awaitState("a")
	must(s.Snapshot().Error())
	s.expect(!s.append("n2", 2, at{2, 2}, 2, command(2, "b")), "an append that follows the snapshot is rejected")
}

// A leader accepts writes again as soon as it has sent TimeoutNow. The target then lacks them.
func TestWriteDuringTransfer(t *testing.T) {
	s := newServer(t, three, func(s *server) { s.config.ElectionTimeout = 2 * time.Hour })
	s.lead()
	sent := make(chan bool, 1)
	s.network.onCall.set(func(_ raft.ServerID, request, _ any) error {
		if _, ok := request.(*raft.TimeoutNowRequest); ok {
			sent <- true
		}
		return nil
	})
	s.LeadershipTransferToServer("n2", "n2")
	<-sent
	time.Sleep(50 * time.Millisecond)
	s.expect(s.Apply([]byte("a"), 0).Error() == nil, "n1 commits a write while n2 campaigns")
}

// A heartbeat of the old leader turns the target of a transfer back into a follower.
func TestHeartbeatCancelsTimeoutNow(t *testing.T) {
	s := newServer(t, three, nil)
	s.heartbeat("n2", 2)
	checked := make(chan raft.RaftState)
	s.store.onWrite.set(func(string) error {
		s.store.onWrite.set(nil)
		s.heartbeat("n2", 2)
		checked <- s.State()
		return nil
	})
	s.timeoutNow()
	s.expect(<-checked == raft.Follower, "n1 gives up its campaign")
}

// A voter elects a server that has no vote in its configuration.
func TestTransferToNonVoter(t *testing.T) {
	s := newServer(t, "n1 n2? n3", nil)
	s.expect(s.vote("n2", 2, at{1, 1}), "n1 votes for a non-voter")
}

// A leader sends TimeoutNow to a non-voter, which obeys. Voters that do not know its role elect it.
func TestNonVoterObeysTransfer(t *testing.T) {
	leader := newServer(t, "n1 n2? n3", nil)
	leader.lead()
	var isSent atomic.Bool
	leader.network.onCall.set(func(_ raft.ServerID, request, _ any) error {
		if _, ok := request.(*raft.TimeoutNowRequest); ok {
			isSent.Store(true)
		}
		return nil
	})
	leader.LeadershipTransferToServer("n2", "n2")
	leader.await(isSent.Load, "the leader sends TimeoutNow to a non-voter")
	target := newServer(t, three, nil)
	target.append("n2", 2, at{1, 1}, 2, change(2, "n1? n2 n3"))
	target.lead()
}

// VerifyLeader counts a reply to a request that was sent before it was called.
func TestVerifyLeaderCountsOldReply(t *testing.T) {
	s := newServer(t, three, nil)
	s.lead()
	time.Sleep(50 * time.Millisecond)
	var isCut atomic.Bool
	held, release := make(chan bool), make(chan bool)
	s.network.onCall.set(func(to raft.ServerID, _, _ any) error {
		if to != "n2" || isCut.Swap(true) {
			return errInjected
		}
		held <- true
		<-release
		return nil
	})
	s.Apply([]byte("a"), 0)
	<-held
	// From here on no request arrives, so the others may elect a leader and commit writes.
	future := s.VerifyLeader()
	time.Sleep(50 * time.Millisecond)
	close(release)
	s.expect(succeeds(future), "the leader is verified")
}

// VerifyLeader counts the replies of non-voters towards a majority of the voters.
func TestVerifyLeaderCountsNonVoter(t *testing.T) {
	s := newServer(t, "n1 n2 n3 n4?", nil)
	s.lead()
	time.Sleep(50 * time.Millisecond)
	s.network.onCall.set(func(to raft.ServerID, _, _ any) error {
		if to != "n4" {
			return errInjected
		}
		return nil
	})
	s.expect(succeeds(s.VerifyLeader()), "a leader that reaches no other voter is verified")
}

// VerifyLeader keeps waiting for a server that has been removed since, although n1 is now a quorum.
func TestVerifyLeaderAwaitsRemoved(t *testing.T) {
	s := newServer(t, "n1 n2", nil)
	s.lead()
	time.Sleep(50 * time.Millisecond)
	s.network.onCall.set(func(raft.ServerID, any, any) error { return errInjected })
	future, done := s.VerifyLeader(), make(chan error, 1)
	go func() { done <- future.Error() }()
	time.Sleep(50 * time.Millisecond)
	must(s.RemoveServer("n2", 0, 0).Error())
	time.Sleep(500 * time.Millisecond)
	s.network.onCall.set(nil)
	s.expect(succeeds(s.VerifyLeader()), "a later call succeeds")
	time.Sleep(2 * time.Second)
	s.expect(len(done) == 0, "the first call has not returned")
}

func succeeds(future raft.Future) bool {
	done := make(chan error, 1)
	go func() { done <- future.Error() }()
	select {
	case err := <-done:
		return err == nil
	case <-time.After(2 * time.Second):
		return false
	}
}

// A follower commits up to the end of its log, not only up to the last entry of the request.
func TestCommitBeyondRequest(t *testing.T) {
	s := newServer(t, three, nil)
	s.append("n2", 2, at{1, 1}, 1, command(2, "a"), command(2, "x"))
	// The leader of term 3 has committed another entry 3, and sends one entry at a time.
	s.append("n3", 3, at{1, 1}, 3, command(2, "a"))
	s.awaitState("ax")
}

// A delayed snapshot replaces a newer state.
func TestOldSnapshot(t *testing.T) {
	s := newServer(t, three, nil)
	s.append("n2", 2, at{1, 1}, 3, command(2, "a"), command(2, "b"))
	s.awaitState("ab")
	s.install("n2", 2, at{2, 2}, three, "a")
	s.awaitState("a")
}

// A server's own snapshot completes after a newer one was installed, and counts as the last.
func TestOvertakenSnapshot(t *testing.T) {
	s := newServer(t, three, nil)
	s.append("n2", 2, at{1, 1}, 2, command(2, "a"))
	s.awaitState("a")
	s.fsm.onPersist.set(func() { s.install("n2", 2, at{4, 2}, three, "abc") })
	must(s.Snapshot().Error())
	s.awaitState("abc")
	s.expect(s.Stats()["last_snapshot_index"] == "2", "the last snapshot has moved back")
}

// The configuration of a snapshot replaces a later one that stays in the log.
func TestSnapshotRevertsConfiguration(t *testing.T) {
	s := newServer(t, three, nil)
	s.append("n2", 2, at{1, 1}, 1, command(2, "a"), change(2, "n1 n2 n3 n4"))
	s.install("n2", 2, at{2, 2}, three, "a")
	s.append("n2", 2, at{2, 2}, 3, change(2, "n1 n2 n3 n4"))
	s.expect(s.uses(three), "n1 ignores a committed configuration in its log")
}

// A leader adopts a configuration although it has failed to store it.
func TestUnstoredConfiguration(t *testing.T) {
	s := newServer(t, three, nil)
	s.lead()
	s.store.failOnce("entries")
	s.expect(s.RemoveServer("n3", 0, 0).Error() != nil, "the change fails")
	s.await(func() bool { return s.uses("n1 n2") }, "n1 uses it")
}

// After a truncation and a failed append, the server still reports its old last entry.
func TestFailedAppendAfterTruncation(t *testing.T) {
	s := newServer(t, three, nil)
	s.append("n2", 2, at{1, 1}, 1, command(2, "x"))
	s.store.failOnce("entries")
	s.append("n3", 3, at{1, 1}, 1, command(3, "a"))
	s.expect(!s.append("n3", 3, at{1, 1}, 1, command(3, "a")), "the retry is rejected too")
}

// With a MonotonicLogStore, a snapshot also deletes the acknowledged entries after it.
func TestMonotonicStoreLosesEntries(t *testing.T) {
	s := newServer(t, three, func(s *server) { s.store.isMonotonic = true })
	s.append("n2", 2, at{1, 1}, 1, command(2, "a"), command(2, "b"))
	s.install("n2", 2, at{2, 2}, three, "a")
	s.expect(s.store.GetLog(3, &raft.Log{}) != nil && s.LastIndex() == 3, "entry 3 is gone, but still counted")
}

// With RestoreCommittedLogs, a restart skips the configurations among the committed entries.
func TestRestoreCommittedLogs(t *testing.T) {
	s := newServer(t, three, func(s *server) { s.enable("RestoreCommittedLogs") })
	s.append("n2", 2, at{1, 1}, 2, command(2, "a"))
	s.restart()
	s.expect(s.uses(""), "n1 has no configuration")
}

// A LogCache keeps entries that its store has rejected.
func TestCachedFailedWrite(t *testing.T) {
	backing := &store{InmemStore: raft.NewInmemStore()}
	cache, err := raft.NewLogCache(4, backing)
	must(err)
	backing.failOnce("entries")
	if cache.StoreLog(&raft.Log{Index: 1}) == nil || cache.GetLog(1, &raft.Log{}) != nil {
		t.Fatal("expected that the write fails, and that the entry is found")
	}
}

// A server that has lost its vote by an uncommitted entry neither campaigns nor votes for a server
// without that entry. With two voters, nobody can be elected.
func TestRemovedVoterBlocksElection(t *testing.T) {
	s := newServer(t, "n1 n2", nil)
	s.lead()
	time.Sleep(50 * time.Millisecond)
	s.network.onCall.set(func(raft.ServerID, any, any) error { return errInjected })
	last, term := s.LastIndex(), s.term()
	s.RemoveServer("n1", 0, 0)
	s.await(func() bool { return s.LastIndex() > last }, "n1 stores its removal")
	s.setTimeouts(20 * time.Millisecond)
	s.restart()
	time.Sleep(500 * time.Millisecond)
	s.expect(s.term() == term, "n1 does not campaign")
	s.expect(!s.vote("n2", term+1, at{last, term}), "n2 does not get its vote")
}

// A server that has missed a membership change refuses the new member, however new its log is.
func TestUnknownCandidateRefused(t *testing.T) {
	s := newServer(t, three, nil)
	s.expect(!s.vote("n4", 3, at{4, 2}), "the new voter n4 does not get the vote")
}

// withPipeline sends pipelines through a NetworkTransport to one address.
type withPipeline struct {
	*network
	real *raft.NetworkTransport
	to   raft.ServerAddress
}

func (w withPipeline) AppendEntriesPipeline(id raft.ServerID, _ raft.ServerAddress) (raft.AppendPipeline, error) {
	if id != "n2" {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	return w.real.AppendEntriesPipeline(id, w.to)
}

// After a rejection nobody reads the responses of a pipeline, so its next request waits for ever.
func TestStuckPipeline(t *testing.T) {
	var ends [2]*raft.NetworkTransport
	for i := range ends {
		end, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, time.Minute, io.Discard)
		must(err)
		t.Cleanup(func() { end.Close() })
		ends[i] = end
	}
	var requests atomic.Int64
	go func() {
		for each := range ends[1].Consumer() {
			requests.Add(1)
			time.Sleep(5 * time.Millisecond)
			each.Respond(&appendReply{}, nil)
		}
	}()
	s := newServer(t, three, func(s *server) { s.transport = withPipeline{s.network, ends[0], ends[1].LocalAddr()} })
	s.lead()
	seen, since := int64(0), time.Now()
	s.await(func() bool {
		must(s.Barrier(0).Error())
		if now := requests.Load(); now != seen {
			seen, since = now, time.Now()
		}
		return time.Since(since) > time.Second
	}, "n1 stops sending entries to n2")
}
